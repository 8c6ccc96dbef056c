using Akka.Event;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Spaces;

/// <summary>Logs and counts the spaces whose seals contradict each other, once per space while the node runs.</summary>
internal sealed class ContradictionReporter(ILoggingAdapter log)
{
    private readonly HashSet<ContentHash> _reported = [];

    /// <summary>Logs a warning and increments the metric, if the space is new and the limit has not been reached.</summary>
    public void Report(ContentHash space, string sealAuthority, IReadOnlyList<ContentHash> seals)
    {
        if (_reported.Count >= ReportedMax || !_reported.Add(space)) return;
        SpaceMetrics.Contradicted();
        log.Warning("Space {0}: {1}", space, SpaceText.Contradiction(sealAuthority, seals));
    }

    // Untrusted peers can create any number of such spaces, and must not flood the log.
    private const int ReportedMax = 256;
}

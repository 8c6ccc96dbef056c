using Akka.Event;
using Hhs.Actors.Spaces;

namespace Hhs.Actors;

/// <summary>
/// Logs and counts each space that has contradicting seals.
/// A seal is a signed entry that makes the order of earlier transactions final. Each space is reported once while the node runs.
/// </summary>
internal sealed class ContradictionReporter(ILoggingAdapter log)
{
    private readonly HashSet<ContentHash> _reported = [];

    /// <summary>
    /// Logs a warning and increments the metric for a space with conflicting final transaction orders.
    /// Does nothing if the space was already reported, or if the maximum number of spaces has been reported.
    /// </summary>
    public void Report(ContentHash space, string sealAuthority, IReadOnlyList<ContentHash> seals)
    {
        if (_reported.Count >= ReportedMax || !_reported.Add(space)) return;
        SpaceMetrics.Contradicted();
        log.Warning("Space {0}: {1}", space, SpaceText.Contradiction(sealAuthority, seals));
    }

    // The maximum number of spaces that are reported.
    // An untrusted peer can create any number of spaces with contradictions, and must not be able to flood the log.
    private const int ReportedMax = 256;
}

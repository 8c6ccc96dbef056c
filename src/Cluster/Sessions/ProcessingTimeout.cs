using Hhs.Model.Hashing;

namespace Hhs.Cluster.Sessions;

/// <summary>Per-object timeout for messages that a remote object's channel has not processed yet.</summary>
/// <remarks>
/// Rejoining adds load to a channel that is merely slow. So the timeout doubles after each expiry, up to a limit, until the channel processes a message.
/// </remarks>
/// <param name="first">The initial timeout.</param>
internal sealed class ProcessingTimeout(TimeSpan first)
{
    private readonly Dictionary<ContentHash, TimeSpan> _longer = [];

    public TimeSpan With(ContentHash topic) => _longer.GetValueOrDefault(topic, first);

    public void Lost(ContentHash topic)
    {
        if (With(topic) is var last && last < first * TimesMax) _longer[topic] = last * 2;
    }

    public void Answered(ContentHash topic) => _longer.Remove(topic);

    private const int TimesMax = 16;
}

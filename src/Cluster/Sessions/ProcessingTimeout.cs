using Hhs.Model.Hashing;

namespace Hhs.Cluster.Sessions;

/// <summary>Per-object timeout for messages that a remote object's channel has not processed yet.</summary>
/// <remarks>
/// Rejoining adds load to a channel that is merely slow. So the timeout doubles after each expiry, up to a limit, until the channel processes a message.
/// </remarks>
/// <param name="initial">The initial timeout.</param>
internal sealed class ProcessingTimeout(TimeSpan initial)
{
    private readonly Dictionary<ContentHash, TimeSpan> _extended = [];

    public TimeSpan For(ContentHash topic) => _extended.GetValueOrDefault(topic, initial);

    public void OnExpired(ContentHash topic)
    {
        if (For(topic) is var last && last < initial * FactorMax) _extended[topic] = last * 2;
    }

    public void OnProcessed(ContentHash topic) => _extended.Remove(topic);

    private const int FactorMax = 16;
}

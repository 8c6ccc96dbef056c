namespace Hhs.Cluster;

/// <summary>
/// Tracks, for each object on another cluster node, how long a peer's message may stay unprocessed.
/// After that time the message counts as lost, and the peers subscribe to the object again.
/// </summary>
/// <remarks>
/// Subscribing again adds load to an object that is merely slow. So the timeout doubles after each expiry, up to a limit.
/// It is reset when the object processes a message.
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

using System.Runtime.InteropServices;

namespace Hhs.Cluster;

/// <summary>
/// Groups identical messages for several peer sessions on another cluster node into bundles, so that each message crosses the network only once.
/// </summary>
/// <remarks>
/// Each session's messages stay in order. A session is added to an existing bundle only if that bundle is sent after the session's previous
/// message. Otherwise a new bundle is started.
/// </remarks>
internal sealed class MessageBundles
{
    private readonly List<(ReadOnlyMemory<byte> Message, List<Receiver> To)> _bundles = [];
    private readonly Dictionary<ReadOnlyMemory<byte>, int> _latestByMessage = new(SameBytes.Instance);
    private readonly Dictionary<long, int> _lastByRoute = [];

    /// <summary>The bundles, in the order in which they must be sent.</summary>
    public IEnumerable<ToPeers> All => _bundles.Select(b => new ToPeers(b.Message, b.To));

    /// <summary>Adds a message for a session, after all messages that were added for that session before.</summary>
    public void Add(Receiver to, ReadOnlyMemory<byte> message)
    {
        if (!_latestByMessage.TryGetValue(message, out int bundle) || (_lastByRoute.TryGetValue(to.Route, out int last) && last >= bundle))
        {
            bundle = _bundles.Count;
            _bundles.Add((message, []));
            _latestByMessage[message] = bundle;
        }
        _bundles[bundle].To.Add(to);
        _lastByRoute[to.Route] = bundle;
    }

    internal sealed class SameBytes : IEqualityComparer<ReadOnlyMemory<byte>>
    {
        public static readonly SameBytes Instance = new();

        public bool Equals(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) => one.Span.SequenceEqual(other.Span);

        // Peers control the content, and could craft messages whose hashes collide.
        // So the bytes are read as characters and hashed with .NET's randomized string hash.
        // If the length is odd, the last byte is not hashed.
        public int GetHashCode(ReadOnlyMemory<byte> message) => string.GetHashCode(MemoryMarshal.Cast<byte, char>(message.Span));
    }
}

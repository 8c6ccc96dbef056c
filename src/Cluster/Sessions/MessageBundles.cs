using System.Runtime.InteropServices;
using Hhs.Cluster.Wire;

namespace Hhs.Cluster.Sessions;

/// <summary>Groups identical messages for several sessions, so that each is sent to the other node only once.</summary>
/// <remarks>Each session's messages stay in order, because a session is added only to a bundle that follows the session's previous bundle.</remarks>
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

        // Peers control the content, so the whole message is hashed with .NET's randomized string hash to resist collision attacks.
        // An odd last byte is ignored.
        public int GetHashCode(ReadOnlyMemory<byte> message) => string.GetHashCode(MemoryMarshal.Cast<byte, char>(message.Span));
    }
}

using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>The unsent messages from this node's peer sessions to the objects on one other node.</summary>
/// <remarks>A peer's messages precede the end of their subscription, and that precedes the end of the session. So three lists keep a session's order.</remarks>
internal sealed class SessionBatch(BatchTimer timer)
{
    private readonly List<(IActorRef Proxy, PeerId Peer, FromPeer Message)> _messages = [];
    private readonly List<(IActorRef Proxy, PeerId Peer, Leave Leave)> _leaves = [];
    private readonly List<(IActorRef Proxy, PeerId Peer)> _ended = [];
    private readonly Dictionary<(IActorRef Outbox, long Route, int Channel), int> _drained = [];
    private int _messageBytes;

    public BatchTimer Timer => timer;

    public bool IsFull => _messageBytes + (BatchLimits.ItemBytes * (_messages.Count + _leaves.Count + _ended.Count + _drained.Count)) >= BatchLimits.Bytes;

    public void Add(IActorRef proxy, PeerId peer, FromPeer message)
    {
        _messages.Add((proxy, peer, message));
        _messageBytes += message.Message.Length;
    }

    public void Add(IActorRef proxy, PeerId peer, Leave leave) => _leaves.Add((proxy, peer, leave));

    public void AddEnded(IActorRef proxy, PeerId peer) => _ended.Add((proxy, peer));

    /// <summary>Adds a report of sent bytes. Returns all the bytes that the batch reports for the subscription.</summary>
    public int AddDrained(IActorRef outbox, long route, int channel, int bytes) =>
        _drained[(outbox, route, channel)] = _drained.GetValueOrDefault((outbox, route, channel)) + bytes;

    public FromSessions ToMessage() => new(
        [.. _messages.Select(item => (item.Peer, item.Message))],
        [.. _leaves.Select(item => (item.Peer, item.Leave))],
        [.. _ended.Select(item => item.Peer)],
        new([.. _drained.Select(item => (item.Key.Route, item.Key.Channel, item.Value))]));

    /// <summary>Sends each message to its own receiver, for a node whose reader of batches is not known.</summary>
    public void SendSeparately(IActorRef sender)
    {
        foreach (var (proxy, _, message) in _messages) proxy.Tell(message, sender);
        foreach (var (proxy, _, leave) in _leaves) proxy.Tell(leave, sender);
        foreach (var (proxy, _) in _ended) proxy.Tell(Ended.Instance, sender);
        foreach (var ofOutbox in _drained.GroupBy(item => item.Key.Outbox))
            ofOutbox.Key.Tell(new Drained([.. ofOutbox.Select(item => (item.Key.Route, item.Key.Channel, item.Value))]), sender);
    }
}

using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>Numbers an object's messages to one session of another node, and counts their bytes for flow control.</summary>
/// <remarks>
/// A sync actor stops sending while too many of its bytes are in flight, also after the peer has joined again.
/// So each byte is reported to its sender exactly once: when the session has sent it, or when no such report can come any more.
/// Only <see cref="RemoteNodeActor"/> calls this class.
/// </remarks>
internal sealed class OutgoingRoute(long number, string topic, PeerId peer, IActorRef proxy)
{
    private IActorRef? _channel;
    private int _generation;
    private int _channelBytes;   // The bytes that the current sync actor counts as in flight.
    private long _sentBytes, _drainedBytes, _sentBytesAtLastCheck;

    public long Number => number;

    public (string Topic, PeerId Peer) Key => (topic, peer);

    public long MessageCount { get; private set; }

    public bool IsDrained => _drainedBytes >= _sentBytes;

    public void SetChannel(IActorRef? channel, int generation)
    {
        Release(_channelBytes);
        (_channel, _generation) = (channel, generation);
    }

    /// <summary>Counts a message, and returns its address.</summary>
    public Receiver Add(IActorRef sender, int bytes)
    {
        _sentBytes += bytes;
        bool isCurrent = sender.Equals(_channel);
        if (isCurrent) _channelBytes += bytes;
        else sender.Tell(new MeshProtocol.TopicDrained(peer, bytes));
        return new(number, ++MessageCount, isCurrent ? _generation : 0);
    }

    public void OnDrained(int generation, int bytes)
    {
        _drainedBytes += bytes;
        if (generation == _generation) Release(bytes);
    }

    /// <summary>Takes the session's total of sent bytes, which includes those of lost reports.</summary>
    public void OnTotal(long drainedBytes)
    {
        _drainedBytes = drainedBytes;
        long unsent = Math.Max(0, _sentBytes - drainedBytes);
        if (unsent < _channelBytes) Release(_channelBytes - (int)unsent);
    }

    /// <summary>Ends the subscription in place of the session, whose own request was lost.</summary>
    public void Leave() => proxy.Tell(new Leave(ContentHash.Parse(topic), number));

    /// <summary>Returns true if bytes that were sent before the previous call are still not reported.</summary>
    public bool CheckOverdue()
    {
        bool isOverdue = _drainedBytes < _sentBytesAtLastCheck;
        _sentBytesAtLastCheck = _sentBytes;
        return isOverdue;
    }

    private void Release(int bytes)
    {
        if (bytes == 0) return;
        _channelBytes -= bytes;
        _channel?.Tell(new MeshProtocol.TopicDrained(peer, bytes));
    }
}

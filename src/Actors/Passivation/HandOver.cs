using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors.Passivation;

/// <summary>Keeps a peer's messages in order while a topic moves between a gossip actor and the passivation actor.</summary>
/// <remarks>
/// The session sends PeerLeft to the old actor, and PeerJoined to the new actor. The old actor then passes its unprocessed messages on in
/// <see cref="PassivationProtocol.HandedOver"/>, which can arrive before or after anything from the session. So the peer's newer messages are held until
/// both PeerJoined and the hand-over have arrived. Held messages are not released, so the connection's receive window limits their size.
/// </remarks>
internal sealed class HandOver
{
    private readonly Dictionary<(string Topic, PeerId Peer), PendingHandOver> _pending = [];

    private sealed class PendingHandOver(TimeSpan since)
    {
        public TimeSpan Since { get; } = since;
        public bool Joined { get; set; }
        public IReadOnlyList<ReadOnlyMemory<byte>>? Earlier { get; set; }
        public List<MeshProtocol.TopicMessage> Later { get; } = [];
    }

    /// <summary>Whether any hand-over is incomplete.</summary>
    public bool HasPending => _pending.Count > 0;

    /// <summary>
    /// Records that a peer has joined from the old actor. Returns the messages to process now, which is none until the hand-over has arrived.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Joined(string topic, PeerId peer, TimeSpan now)
    {
        GetOrAdd(topic, peer, now).Joined = true;
        return TakeIfComplete(topic, peer);
    }

    /// <summary>Records the old actor's hand-over. Returns the messages to process now, which is none until the peer has joined.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> OnHandedOver(PassivationProtocol.HandedOver handed, TimeSpan now)
    {
        var pending = GetOrAdd(handed.Topic, handed.Peer, now);
        pending.Earlier = [.. pending.Earlier ?? [], .. handed.Messages];
        return TakeIfComplete(handed.Topic, handed.Peer);
    }

    /// <summary>Holds the message and returns true if the peer's hand-over is incomplete.</summary>
    public bool TryHold(MeshProtocol.TopicMessage message)
    {
        if (!_pending.TryGetValue((message.Topic, message.Peer), out var pending)) return false;
        pending.Later.Add(message);
        return true;
    }

    /// <summary>Removes a peer, and returns its held messages in order.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> TakeMessages(string topic, PeerId peer) =>
        _pending.Remove((topic, peer), out var pending) ? ReleaseMessages(pending) : [];

    /// <summary>Removes and returns the hand-overs that have timed out. That happens if the old actor has failed.</summary>
    public IReadOnlyList<(string Topic, PeerId Peer, IReadOnlyList<ReadOnlyMemory<byte>> Messages)> TakeOverdue(TimeSpan now) =>
        [.. _pending.Where(w => now - w.Value.Since >= HandOverTimeout).ToArray().Select(w =>
            (w.Key.Topic, w.Key.Peer, TakeMessages(w.Key.Topic, w.Key.Peer)))];

    private PendingHandOver GetOrAdd(string topic, PeerId peer, TimeSpan now)
    {
        if (!_pending.TryGetValue((topic, peer), out var pending)) _pending.Add((topic, peer), pending = new(now));
        return pending;
    }

    private IReadOnlyList<ReadOnlyMemory<byte>> TakeIfComplete(string topic, PeerId peer) =>
        _pending[(topic, peer)] is { Joined: true, Earlier: not null } ? TakeMessages(topic, peer) : [];

    private static List<ReadOnlyMemory<byte>> ReleaseMessages(PendingHandOver pending)
    {
        List<ReadOnlyMemory<byte>> messages = [.. pending.Earlier ?? []];
        foreach (var message in pending.Later)
        {
            messages.Add(message.Message);
            message.Release();
        }
        return messages;
    }

    internal static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(5);
}

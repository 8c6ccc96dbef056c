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
    private readonly Dictionary<(string Topic, PeerId Peer), Waiting> _waiting = [];

    private sealed class Waiting(TimeSpan since)
    {
        public TimeSpan Since { get; } = since;
        public bool Joined { get; set; }
        public IReadOnlyList<ReadOnlyMemory<byte>>? Earlier { get; set; }
        public List<MeshProtocol.TopicMessage> Later { get; } = [];
    }

    /// <summary>Whether any hand-over is incomplete.</summary>
    public bool IsAwaiting => _waiting.Count > 0;

    /// <summary>
    /// Records that a peer has joined from the old actor. Returns the messages to process now, which is none until the hand-over has arrived.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Joined(string topic, PeerId peer, TimeSpan now)
    {
        Of(topic, peer, now).Joined = true;
        return Complete(topic, peer);
    }

    /// <summary>Records the old actor's hand-over. Returns the messages to process now, which is none until the peer has joined.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Handed(PassivationProtocol.HandedOver handed, TimeSpan now)
    {
        var waiting = Of(handed.Topic, handed.Peer, now);
        waiting.Earlier = [.. waiting.Earlier ?? [], .. handed.Messages];
        return Complete(handed.Topic, handed.Peer);
    }

    /// <summary>Holds the message and returns true if the peer's hand-over is incomplete.</summary>
    public bool TryHold(MeshProtocol.TopicMessage message)
    {
        if (!_waiting.TryGetValue((message.Topic, message.Peer), out var waiting)) return false;
        waiting.Later.Add(message);
        return true;
    }

    /// <summary>Removes a peer, and returns its held messages in order.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Left(string topic, PeerId peer) => _waiting.Remove((topic, peer), out var waiting) ? Taken(waiting) : [];

    /// <summary>Removes and returns the hand-overs that have timed out. That happens if the old actor has failed.</summary>
    public IReadOnlyList<(string Topic, PeerId Peer, IReadOnlyList<ReadOnlyMemory<byte>> Messages)> Overdue(TimeSpan now) =>
        [.. _waiting.Where(w => now - w.Value.Since >= Patience).ToArray().Select(w => (w.Key.Topic, w.Key.Peer, Left(w.Key.Topic, w.Key.Peer)))];

    private Waiting Of(string topic, PeerId peer, TimeSpan now)
    {
        if (!_waiting.TryGetValue((topic, peer), out var waiting)) _waiting.Add((topic, peer), waiting = new(now));
        return waiting;
    }

    private IReadOnlyList<ReadOnlyMemory<byte>> Complete(string topic, PeerId peer) =>
        _waiting[(topic, peer)] is { Joined: true, Earlier: not null } ? Left(topic, peer) : [];

    private static List<ReadOnlyMemory<byte>> Taken(Waiting waiting)
    {
        List<ReadOnlyMemory<byte>> messages = [.. waiting.Earlier ?? []];
        foreach (var message in waiting.Later)
        {
            messages.Add(message.Message);
            message.Release();
        }
        return messages;
    }

    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
}

using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Keeps a peer's sync messages in order while responsibility for an object passes from one actor to another, on passivation or activation.
/// </summary>
/// <remarks>
/// The peer's session sends PeerLeft to the old actor, and PeerJoined to the new actor.
/// The old actor then sends its unprocessed messages to the new actor in <see cref="PassivationProtocol.HandedOver"/>.
/// Newer messages from the session can overtake those older ones.
/// So the new actor holds the newer messages until both PeerJoined and HandedOver have arrived.
/// Held messages are not reported as processed, so the connection stops reading before too many pile up.
/// </remarks>
internal sealed class HandOver
{
    private readonly Dictionary<(string Topic, PeerId Peer), PendingHandOver> _pending = [];

    private sealed class PendingHandOver(TimeSpan since)
    {
        public TimeSpan Since { get; } = since;
        public bool Joined { get; set; }
        public bool IsGreeted { get; set; }
        public IReadOnlyList<ReadOnlyMemory<byte>>? Earlier { get; set; }
        public List<MeshProtocol.TopicMessage> Later { get; } = [];
    }

    /// <summary>Whether any hand-over between two actors is unfinished. A peer's messages are held back until its hand-over is complete.</summary>
    public bool HasPending => _pending.Count > 0;

    public bool IsPending(string topic, PeerId peer) => _pending.ContainsKey((topic, peer));

    /// <summary>Returns true if the previous actor of an unfinished hand-over has reported that it sent the peer its frontier.</summary>
    public bool IsGreeted(string topic, PeerId peer) => _pending.GetValueOrDefault((topic, peer)) is { IsGreeted: true };

    /// <summary>
    /// Records one half of a hand-over: the peer's session now sends to this actor.
    /// If the other half (<c>HandedOver</c>) has already arrived, returns the peer's held messages. Otherwise returns none.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Joined(string topic, PeerId peer, TimeSpan now)
    {
        GetOrAdd(topic, peer, now).Joined = true;
        return TakeIfComplete(topic, peer);
    }

    /// <summary>
    /// Records one half of a hand-over: the previous actor has passed on the peer's unprocessed messages.
    /// If the other half (<c>PeerJoined</c>) has already arrived, returns the peer's held messages. Otherwise returns none.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> OnHandedOver(PassivationProtocol.HandedOver handed, TimeSpan now)
    {
        var pending = GetOrAdd(handed.Topic, handed.Peer, now);
        pending.Earlier = [.. pending.Earlier ?? [], .. handed.Messages];
        pending.IsGreeted = handed.IsGreeted;
        return TakeIfComplete(handed.Topic, handed.Peer);
    }

    /// <summary>
    /// Holds the message back and returns true if the hand-over for its peer is unfinished. Otherwise returns false, and the caller can process the message.
    /// </summary>
    public bool TryHold(MeshProtocol.TopicMessage message)
    {
        if (!_pending.TryGetValue((message.Topic, message.Peer), out var pending)) return false;
        pending.Later.Add(message);
        return true;
    }

    /// <summary>Removes a peer, and returns its held messages in order.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> TakeMessages(string topic, PeerId peer) =>
        _pending.Remove((topic, peer), out var pending) ? ReleaseMessages(pending) : [];

    /// <summary>
    /// Ends the hand-overs that have timed out, and returns each with its held messages. A hand-over times out if the object's previous actor has failed.
    /// </summary>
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

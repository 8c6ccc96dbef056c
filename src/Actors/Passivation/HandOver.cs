using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors.Passivation;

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
        public IReadOnlyList<ReadOnlyMemory<byte>>? Earlier { get; set; }
        public List<MeshProtocol.TopicMessage> Later { get; } = [];
    }

    /// <summary>Whether any peer is still being transferred from an object's previous actor, so that its messages are being held back.</summary>
    public bool HasPending => _pending.Count > 0;

    /// <summary>
    /// Records that a peer's session has switched to this actor from the object's previous actor.
    /// Returns the peer's messages that can be processed now. There are none until the previous actor's <c>HandedOver</c> message has arrived too.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Joined(string topic, PeerId peer, TimeSpan now)
    {
        GetOrAdd(topic, peer, now).Joined = true;
        return TakeIfComplete(topic, peer);
    }

    /// <summary>
    /// Records the unprocessed messages that an object's previous actor has passed on.
    /// Returns the peer's messages that can be processed now. There are none until the peer's session has switched to this actor too.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> OnHandedOver(PassivationProtocol.HandedOver handed, TimeSpan now)
    {
        var pending = GetOrAdd(handed.Topic, handed.Peer, now);
        pending.Earlier = [.. pending.Earlier ?? [], .. handed.Messages];
        return TakeIfComplete(handed.Topic, handed.Peer);
    }

    /// <summary>
    /// Holds the message and returns true if its peer is still being transferred from the object's previous actor.
    /// Otherwise returns false, and the caller can process the message.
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
    /// Removes and returns the transfers of peers that have not completed in time, each with its held messages.
    /// A transfer times out if the object's previous actor has failed.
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

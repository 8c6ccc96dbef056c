using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>The logged-in devices that are being handed over to an activated object. Each joins the sync only when its hand-over is complete.</summary>
/// <remarks>The hand-over tells which devices had the whole log. Those need no announcement, and get the next write as a push.</remarks>
internal sealed class DeferredJoins
{
    private readonly Dictionary<PeerId, SyncInput.PeerJoined> _joins = [];
    private readonly Dictionary<PeerId, Position> _agreedHeads = [];

    public void Add(SyncInput.PeerJoined join) => _joins[join.Peer] = join;

    /// <summary>Notes the heads that a peer and the passivated object both had. It can be called before or after <see cref="Add"/>.</summary>
    public void SetAgreedHeads(PeerId peer, Position heads) => _agreedHeads[peer] = heads;

    /// <summary>Removes a peer. Returns its join, or null if that was not deferred.</summary>
    public SyncInput.PeerJoined? Take(PeerId peer, TimeSpan now)
    {
        _agreedHeads.Remove(peer, out var heads);
        return _joins.Remove(peer, out var join) ? join with { Now = now, AgreedHeads = heads } : null;
    }
}

using Hhs.Loop;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>The rule of the last copy: a peer deletes a named file only while another one exists that something keeps.</summary>
/// <remarks>It looks at a peer's store after each step that has changed the disk. So it sees a deletion at once, and needs no word of the keeper.</remarks>
internal sealed class CopyCheck
{
    private readonly PeerWorld _world;
    private readonly Album _album;
    private readonly Dictionary<HonestPeer, (LoopPeer Life, long Changes)> _seen = [];
    private readonly Dictionary<(HonestPeer Peer, Photo Photo), TimeSpan> _heldUntil = [];
    private readonly Dictionary<(HonestPeer Peer, ContentHash Object, Photo Photo), TimeSpan> _namedSince = [];
    private readonly Dictionary<HonestPeer, TimeSpan> _droppedAt = [], _diedInWrite = [];

    public CopyCheck(PeerWorld world, Album album)
    {
        (_world, _album) = (world, album);
        world.Stepped = Look;
    }

    /// <summary>Whether a peer has had the whole file at some time since then.</summary>
    public bool HasHeld(HonestPeer peer, Photo photo, TimeSpan since) =>
        Holds(peer, photo) || (_heldUntil.TryGetValue((peer, photo), out var until) && until >= since);

    /// <summary>Whether an object has named a photo at a peer all the time since then.</summary>
    public bool HasNamed(HonestPeer peer, ContentHash id, Photo photo, TimeSpan since) =>
        _namedSince.TryGetValue((peer, id, photo), out var from) && from <= since;

    /// <summary>Whether another peer has the file, and reads the object: that copy stays for as long as the object names it.</summary>
    public bool IsKeptBeside(HonestPeer peer, ContentHash id, Photo photo) =>
        Others(peer).Any(other => Holds(other, photo) && other.Has(id) && _album.KeptBy(other).Contains(id));

    /// <summary>A peer is about to lose its disk. Nobody is to blame for the files that go with it.</summary>
    public void Loses(HonestPeer peer)
    {
        foreach (var photo in _album.Photos.Where(photo => photo.IsWholeAt(peer)))
        {
            var namers = _world.Honest.SelectMany(one => NamersOf(one, photo)).Distinct();
            if (namers.Any(id => !Others(peer).Any(other => Holds(other, photo) && NamersOf(other, photo).Contains(id)))) Forfeit(photo);
            _heldUntil[(peer, photo)] = Now;
        }
    }

    /// <summary>A peer is about to drop the open album.</summary>
    public void Drops(HonestPeer peer) => _droppedAt[peer] = Now;

    private TimeSpan Now => _world.World.Now;

    // The store of a dead peer still shows what a lost disk has taken.
    private bool Holds(HonestPeer peer, Photo photo) => peer.IsUp ? photo.IsWholeAt(peer) : _heldUntil.GetValueOrDefault((peer, photo)) == StillHeld;

    private IEnumerable<HonestPeer> Others(HonestPeer peer) => _world.Honest.Where(other => other != peer);

    private IEnumerable<ContentHash> NamersOf(HonestPeer peer, Photo photo) => _album.KeptBy(peer).Where(id => _namedSince.ContainsKey((peer, id, photo)));

    private void Look(HonestPeer peer)
    {
        var state = (peer.Tab, peer.Disks.Sum(disk => disk.Changes));
        if (!peer.IsUp) _diedInWrite[peer] = Now;
        if (!peer.IsUp || _seen.GetValueOrDefault(peer) == state) return;
        _seen[peer] = state;
        foreach (var id in _album.KeptBy(peer))
        {
            var named = _album.NamedAt(peer, id);
            foreach (var photo in named) _namedSince.TryAdd((peer, id, photo), Now);
            foreach (var photo in _album.Photos.Except(named)) _namedSince.Remove((peer, id, photo));
        }
        foreach (var photo in _album.Photos)
        {
            if (photo.IsWholeAt(peer)) _heldUntil[(peer, photo)] = StillHeld;
            else if (_heldUntil.GetValueOrDefault((peer, photo)) == StillHeld) OnDeleted(peer, photo);
        }
        _diedInWrite.Remove(peer);
    }

    private void OnDeleted(HonestPeer peer, Photo photo)
    {
        _heldUntil[(peer, photo)] = Now;
        _world.World.Trace($"{peer.Name} has deleted {photo}");
        foreach (var id in NamersOf(peer, photo).Where(id => !IsKeptBeside(peer, id, photo)))
        {
            if (CouldNotKnow(peer, id, photo) || WasKeptAtCrash(peer, photo)) Forfeit(photo);
            else _world.Found(new("last copy", $"{peer.Name} has deleted {photo}, which {_album.NameOf(id)} names, and no reader of that object has it"));
        }
    }

    // The name has come between the keeper's last look and the deletion, or the other peer has dropped the album while its yes was on the way.
    private bool CouldNotKnow(HonestPeer peer, ContentHash id, Photo photo) => !HasNamed(peer, id, photo, Now - LookTakes)
        || (id == _album.Open && _droppedAt.Any(drop => drop.Key != peer && Now - drop.Value < AnswerTakes && HasHeld(drop.Key, photo, drop.Value)));

    // A deletion in which the peer has died shows only at its next start. The other copy may have been lost since.
    private bool WasKeptAtCrash(HonestPeer peer, Photo photo) =>
        peer.WasFull && _diedInWrite.TryGetValue(peer, out var then) && Others(peer).Any(other => HasHeld(other, photo, then));

    private void Forfeit(Photo photo)
    {
        if (_album.Forfeited.Add(photo)) _world.World.Trace($"{photo} is forfeited");
    }

    private static readonly TimeSpan StillHeld = TimeSpan.MaxValue;
    private static readonly TimeSpan LookTakes = TimeSpan.FromMilliseconds(10);

    /// <summary>Longest time for which a peer's yes is on its way.</summary>
    public static readonly TimeSpan AnswerTakes = TimeSpan.FromMilliseconds(100);
}

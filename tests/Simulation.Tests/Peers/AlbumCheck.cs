using Hhs.Actors.Collections;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>The end of a run with photos: named ones are at all who want them, byte for byte, and after 40 days the others are gone.</summary>
/// <remarks>Devices are offline but for a short time each day. Pings would take most of a run otherwise.</remarks>
internal sealed class AlbumCheck(PeerWorld world, Team team, Plan plan)
{
    private readonly Random _random = new(plan.Seed);
    private readonly Album _album = team.Album!;

    private IReadOnlyList<Photo> Named => _album.NamedIn(_album.Objects);

    /// <summary>After the storm, beside hostile peers: a new photo gets to all.</summary>
    public Violation? NewOneArrives()
    {
        if (AddAndName(world.Honest[^1], _album.Open, "new", (int)Math.Min(SmallBytes, _album.FetchMax)) is not { } photo) return NotAdded;
        world.Until(ArrivalSeconds, () => world.Honest.All(photo.IsWholeAt));
        return world.Unfair ?? world.Honest.Where(peer => !photo.IsWholeAt(peer))
            .Select(peer => new Violation("new photo", $"{photo} has not come to {peer.Name} in {ArrivalSeconds} s")).FirstOrDefault();
    }

    /// <summary>After hostile peers have left, and all agree on the objects.</summary>
    public Violation? AtEnd()
    {
        foreach (string key in _album.Litter) _album.Founder.Write(_album.Open, new MapMessages.Remove(key));
        world.Pass(OnlineSeconds);
        if (plan.HasHub) return BehindHub();
        // An attachment that gave way is fetched again after the next daily look.
        if (_album.Litter.Count > 0 || plan.HasFullDisk) PassDay();
        HonestPeer[] readers = [_album.Founder, world.Honest[^1]];
        return Arrived() ?? Quiet() ?? (plan.Has(AlbumDeeds.Days) ? FortyDays() : null) ?? Readable(readers) ?? _album.Wrong ?? world.Unfair;
    }

    // Freeing does at once what 30 days do. The hub reads last, so it has large files only if it has fetched them for others.
    private Violation? BehindHub()
    {
        var deeds = new CopyDeeds(world, team, _random);
        foreach (string deed in (string[])[CopyDeeds.Freed, CopyDeeds.Asked, CopyDeeds.UntilSynced])
        {
            foreach (var peer in world.Honest) deeds.Do(deed, peer);
            world.Pass(OnlineSeconds);
        }
        if (world.Honest.Any(peer => peer.WasFull)) PassDay();
        return world.Unfair ?? Arrived() ?? Readable([.. world.Honest.Reverse()]) ?? Quiet() ?? _album.Wrong ?? world.Unfair;
    }

    private Violation? Arrived()
    {
        var owed = world.Honest.SelectMany(peer => _album.NamedIn(_album.ReadBy(peer)).Select(photo => (Peer: peer, Photo: photo)))
            .Where(one => one.Photo.Bytes.Length <= _album.FetchMax).ToList();
        if (Lost() is { } lost) return lost;
        world.Until(PauseMaxSeconds, () => owed.TrueForAll(one => one.Photo.IsWholeAt(one.Peer)));
        return world.Unfair ?? owed.Where(one => !one.Photo.IsWholeAt(one.Peer))
            .Select(one => new Violation("photos", $"{one.Photo} has not come to {one.Peer.Name}")).FirstOrDefault();
    }

    private Violation? Lost() => Named.Where(photo => !world.Honest.Any(photo.IsWholeAt))
        .Select(photo => new Violation("lost photo", $"{photo} is named, and nobody has it")).FirstOrDefault();

    // Offers and their answers have a minute to end.
    private Violation? Quiet()
    {
        world.Pass(60);
        long[] before = [.. world.Honest.Select(peer => peer.Traffic)];
        world.Pass(60);
        return world.Honest.Select((peer, i) => (peer, Bytes: peer.Traffic - before[i]))
            .Where(one => one.Bytes > HostileRun.QuietBytesMax * world.ConnectionsOf(one.peer))
            .Select(one => new Violation("idle", $"{one.peer.Name} still talks, {one.Bytes} bytes a minute, though all have their photos")).FirstOrDefault();
    }

    private Violation? Readable(HonestPeer[] readers)
    {
        foreach (var peer in readers)
        {
            var unread = _album.NamedAt(peer, _album.KeptBy(peer)).Except(_album.Forfeited).ToList();
            foreach (var photo in unread.ToArray()) _album.Read(peer, photo, () => unread.Remove(photo));
            if (!world.Until(OnlineSeconds, () => unread.Count == 0))
                return _album.Wrong ?? world.Unfair ?? new("reading", $"{peer.Name} cannot read {unread[0]}");
        }
        return null;
    }

    private Violation? FortyDays()
    {
        var lockedOut = plan.Has(AlbumDeeds.LockedOut) ? _album.Members[^1] : null;
        if (lockedOut is not null && !TryLockOut(lockedOut)) return NotAdded;
        var held = world.Honest.SelectMany(peer => _album.Photos.Where(photo => photo.IsWholeAt(peer)).Select(photo => (Peer: peer, Photo: photo))).ToList();
        for (int day = 1; day <= 40 && world.Unfair is null; day++)
        {
            PassDay();
            if (day == 20) Undo();
            if (day == 25 && held.Find(one => !one.Photo.IsWholeAt(one.Peer)) is ({ } peer, var photo))
                return new("early", $"{peer.Name} has deleted {photo} within {day} days");
        }
        var sure = world.Honest.Where(peer => peer != lockedOut && !HasDamagedAlbum(peer));   // the others keep all in doubt
        if ((world.Unfair ?? sure.Select(LeftOver).FirstOrDefault(found => found is not null)) is { } wrong) return wrong;
        var named = world.Honest.ToDictionary(peer => peer, peer => _album.NamedIn(_album.ReadBy(peer)));
        if (held.Find(one => named[one.Peer].Contains(one.Photo) && !one.Photo.IsWholeAt(one.Peer)) is ({ } loser, var deleted))
            return new("lost photo", $"{loser.Name} has deleted {deleted}, which is named");
        if (lockedOut is not null) _album.LetIn(lockedOut);
        world.Pass(OnlineSeconds);
        return Arrived();
    }

    // The member sees its photo replaced. It cannot read that the photo comes back.
    private bool TryLockOut(HonestPeer member)
    {
        if (AddAndName(member, _album.Private, "only", (int)_album.FetchMax + 1) is not { } photo) return false;
        foreach (var step in (Action[])[() => Name(null), _album.RemoveLastMember, () => Name(photo)])
        {
            world.Pass(5);
            step();
        }
        world.Pass(5);
        return true;

        void Name(Photo? given) => _album.Name(_album.Founder, _album.Private, "only", given);
    }

    private void Undo()
    {
        var replaced = _album.Photos.Except(Named).Where(photo => photo.Reference.Preview is null && world.Honest.Any(photo.IsWholeAt)).ToList();
        if (replaced.Count > 0) _album.Name(_album.Founder, _album.Open, "undone", replaced[_random.Next(replaced.Count)]);
        world.Pass(OnlineSeconds);
    }

    // Also beginnings of files, hostile peers' first entries, and the keeper's notes.
    private Violation? LeftOver(HonestPeer peer)
    {
        string[] kept = [.. team.All.Concat(_album.MayBeKeptFor(_album.ReadBy(peer)).Select(photo => photo.Id)).Select(id => id.ToString())];
        var noted = peer.Tab.Journal.Settings(StoreKeys.Attachment).Select(note => note.Key[StoreKeys.Attachment.Length..]);
        if (peer.Tab.Journal.Objects.Select(stored => stored.ObjectId.ToString()).Concat(noted).Except(kept).FirstOrDefault() is not { } left) return null;
        return new("left over", $"{peer.Name} still has {_album.Photos.Find(photo => photo.Id.ToString() == left)?.ToString() ?? left}, which nothing names");
    }

    private bool HasDamagedAlbum(HonestPeer peer) =>
        peer.Tab.Journal.Quarantine.Any(damage => damage.ObjectId == _album.Open || damage.ObjectId == _album.Private);

    private void PassDay()
    {
        foreach (var peer in world.Honest) peer.Tab.SetOnline(false);
        world.Pump();
        world.Pass(TimeSpan.FromDays(1).TotalSeconds - OnlineSeconds);
        if (_random.Next(10) == 0) world.Honest[_random.Next(world.Honest.Count)].Die();
        foreach (var peer in world.Honest)
        {
            peer.Restart(team);
            peer.Tab.SetOnline(true);
        }
        world.Pump();
        world.Pass(OnlineSeconds);
    }

    private Photo? AddAndName(HonestPeer peer, ContentHash id, string key, int size)
    {
        Photo? added = null;
        _album.Add(peer, size, _random, null, photo => _album.Name(peer, id, key, added = photo));
        world.Until(OnlineSeconds, () => added is not null);
        return added;
    }

    private Violation NotAdded => world.Unfair ?? _album.Wrong ?? new("adding", "a photo was not added, though the disk has room");

    private const int SmallBytes = 70_000;
    private const double OnlineSeconds = 20;
    private const double ArrivalSeconds = 300;   // a full disk pauses fetching for a minute, and each silent peer costs half of one
    private const double PauseMaxSeconds = 2 * 660;   // two hops, each after the longest pause
}

using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Deeds of honest peers with photos, and the faults of their disks.</summary>
internal sealed class AlbumDeeds(PeerWorld world, Team team, Random random)
{
    /// <summary>A plan with this step goes on for 40 days.</summary>
    public const string Days = "forty-days";

    /// <summary>During those days, a member who has the only copy of a photo gets no keys.</summary>
    public const string LockedOut = "locked-out";

    /// <summary>A disk has little room until the storm ends.</summary>
    public const string TightDisk = "tight-disk";

    public static readonly string[] All = ["photo", "photo-conflict", "photo-copied", "photo-crash", "photo-read", "photo-removed", TightDisk, Days, LockedOut];

    private Album Album => team.Album!;

    public void Do(string what, HonestPeer peer)
    {
        var (id, key) = (Any(Album.ReadBy(peer)), $"item{random.Next(Items)}");
        switch (what)
        {
            case "photo":
                bool isNamed = random.Next(8) > 0;
                Add(peer, photo => { if (isNamed) Album.Name(peer, id, key, photo); });
                break;
            case "photo-conflict": Conflict(peer, Any([.. world.Honest.Where(other => other != peer && Album.ReadBy(other).Contains(id))]), id, key); break;
            case "photo-copied": if (Here(peer) is [_, ..] here) Album.Name(peer, id, key, Any(here)); break;
            case "photo-crash": Crash(peer, id, key); break;
            case "photo-read": if (Album.Photos.Count > 0) Album.Read(peer, Any(Album.Photos)); break;
            case "photo-removed": Album.Name(peer, id, key, null); break;
            case TightDisk:
                peer.PieceDisk.Room = peer.PieceDisk.Length + random.Next(5 * PieceCodec.Bytes);
                Add(peer, photo => Album.Name(peer, id, key, photo));
                break;
        }
    }

    /// <summary>Adds a file of any size, now and then with a preview.</summary>
    public void Add(HonestPeer peer, Action<Photo> then)
    {
        int size = random.Next(10) switch
        {
            < 4 when world.HasHub => (int)Album.FetchMax + random.Next(1, random.Next(4) == 0 ? 2 * PieceCodec.Bytes : 3_000),
            _ when world.HasHub => random.Next(1, 3_000),
            0 => random.Next(1, 4) * PieceCodec.Bytes,
            1 or 2 => (int)Album.FetchMax + random.Next(1, PieceCodec.Bytes),
            3 or 4 or 5 => random.Next(PieceCodec.Bytes, 2 * PieceCodec.Bytes),
            _ => random.Next(1, 3_000),
        };
        if (size > PieceCodec.Bytes && random.Next(3) == 0)
            Album.Add(peer, random.Next(1, 3_000), random, null, preview => Album.Add(peer, size, random, preview, then));
        else Album.Add(peer, size, random, null, then);
    }

    private void Conflict(HonestPeer one, HonestPeer other, ContentHash id, string key) => Add(one, first => Add(other, second =>
    {
        Album.Name(one, id, key, first);
        Album.Name(other, id, key, second);
    }));

    // The write that it dies in is one of the next few, while it adds a file or fetches one.
    private void Crash(HonestPeer peer, ContentHash id, string key)
    {
        var adder = random.Next(2) == 0 ? peer : Album.Founder;
        var disk = random.Next(2) == 0 ? peer.PieceDisk : peer.Disk;
        disk.WritesBeforeCrash = random.Next(6);
        Add(adder, photo => Album.Name(adder, id, key, photo));
        world.World.After(TimeSpan.FromSeconds(1), () => disk.WritesBeforeCrash = null);
        world.World.After(TimeSpan.FromSeconds(1 + random.Next(5)), () => peer.Restart(team));
    }

    private Photo[] Here(HonestPeer peer) => [.. Album.Photos.Where(photo => peer.IsUp && photo.IsWholeAt(peer))];

    private T Any<T>(IReadOnlyList<T> some) => some[random.Next(some.Count)];

    public const int Items = 3;
}

using Hhs.Model;
using Hhs.Model.Types.Record;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Deeds that put the last copy of a file at risk, and questions about it. <see cref="CopyCheck"/> and <see cref="AnswerCheck"/> judge them.</summary>
internal sealed class CopyDeeds(PeerWorld world, Team team, Random random)
{
    public const string Asked = "asked", Freed = "freed", UntilSynced = "until-synced";

    public static readonly string[] All = [Asked, "drop", "filed", Freed, "lost-disk", "lost-video", "no-room", "shortcut", UntilSynced];

    private readonly Album _album = team.Album!;
    private readonly CopyCheck _copies = team.Copies!;

    public void Do(string what, HonestPeer peer)
    {
        if (!peer.IsUp) return;
        switch (what)
        {
            case Asked: Ask(peer); break;
            case "drop": AfterPhoto(peer, () => Drop(peer)); break;
            case "filed": File(peer); break;
            case Freed: Free(peer); break;
            case "lost-disk": LoseDisk(random.Next(2) == 0 ? _album.Founder : peer, asker: null); break;
            case "lost-video": LoseVideo(AnyBut(_album.Founder)); break;
            case "no-room": Fill(peer); break;
            case "shortcut": if (AnyBut(peer) is var other && !peer.Dials(other)) peer.Dial(other); break;
            case UntilSynced: AfterPhoto(peer, () => Sync(peer, tries: 100)); break;
        }
    }

    private void Ask(HonestPeer peer)
    {
        if (random.Next(2) == 0) new AnswerCheck(world, team, peer).List();
        else foreach (var photo in _album.NamedAt(peer, _album.KeptBy(peer))) new AnswerCheck(world, team, peer).Status(photo);
    }

    // The command waits for the entries first.
    private void Sync(HonestPeer peer, int tries)
    {
        if (!peer.IsUp || !peer.Has(_album.Open)) return;
        var entries = peer.Tab.Journal.ReadIndex(_album.Open).Select(entry => entry.Header.Hash).ToList();
        bool isTaken = world.Honest.Where(peer.Dials)
            .All(other => !other.Disk.IsReplaced && entries.TrueForAll(entry => other.Tab.Journal.Contains(_album.Open, entry)));
        if (isTaken) new AnswerCheck(world, team, peer).UntilSynced();
        else if (tries > 1) world.World.After(TimeSpan.FromMilliseconds(50), () => Sync(peer, tries - 1));
    }

    // Half of the time there is a new photo, which may be at no other peer yet.
    private void AfterPhoto(HonestPeer peer, Action then)
    {
        if (world.IsCalm || random.Next(2) == 0) then();
        else AddToAlbum(peer, (_, _) => Within(0.3, then));
    }

    private void AddToAlbum(HonestPeer peer, Action<string, Photo> then) => new AlbumDeeds(world, team, random).Add(peer, photo =>
    {
        string key = $"item{random.Next(AlbumDeeds.Items)}";
        _album.Name(peer, _album.Open, key, photo);
        then(key, photo);
    });

    // A photo of the album is copied or moved to an object that nobody else has. The disk may fill up at about that moment.
    private void File(HonestPeer peer) => AddToAlbum(peer, (key, photo) => Within(2, () =>
    {
        if (random.Next(2) == 0) Within(0.4, () => Fill(peer));
        Within(0.4, () =>
        {
            // Only files that are here are filed: no peer keeps one for an object that it does not have.
            if (!peer.IsUp || !photo.IsWholeAt(peer) || _album.Photos.Exists(one => one.Id == photo.Reference.Preview?.Id && !one.IsWholeAt(peer))) return;
            peer.Papers = peer.Create(RecordPayloads.Create($"papers of {peer.Name}"));
            _album.Name(peer, peer.Papers.Value, photo.Reference.Name, photo);
            if (random.Next(2) == 0) _album.Name(peer, _album.Open, key, null);
        });
    }));

    // The keeper makes room when a file is added. In a browser the disk has to refuse the file first.
    private void Fill(HonestPeer peer)
    {
        if (world.IsCalm) return;
        peer.WasFull = true;
        world.World.Trace($"the disk of {peer.Name} is full");
        peer.PieceDisk.Room = peer.PieceDisk.Length + random.Next(2 * PieceCodec.Bytes);
        _album.Add(peer, random.Next(2) == 0 ? 1 : 2 * PieceCodec.Bytes, random, null, _ => { });
        Within(8, () => peer.PieceDisk.Room = long.MaxValue);
    }

    private void Free(HonestPeer peer) => _album.Call(peer, RejectCode.NotStored, () => peer.Tab.Attachments.FreeAsync());

    // The command's check of the entries is a node's, so the world does that part.
    private void Drop(HonestPeer peer)
    {
        if (!peer.IsUp || !peer.Has(_album.Open)) return;
        new AnswerCheck(world, team, peer).MayDrop(() =>
        {
            if (world.IsCalm || !world.IsElsewhere(peer, [_album.Open])) return;
            world.World.Trace($"{peer.Name} drops the open album");
            _copies.Drops(peer);
            _album.Call(peer, RejectCode.NotStored, () => peer.Tab.DropAsync(_album.Open));
            Free(peer);
            Within(5, () => { if (peer.IsUp) peer.Follow(_album.Open); });
        });
    }

    // The hub has shown a large file, and does not fetch it again by itself.
    private void LoseVideo(HonestPeer owner) => _album.Add(owner, (int)_album.FetchMax + 1, random, null, video =>
    {
        _album.Name(owner, _album.Open, "video", video);
        Within(1, () => _album.Read(_album.Founder, video, () => Within(0.2, () =>
        {
            new AnswerCheck(world, team, owner).Status(video);
            Within(2, () => LoseDisk(_album.Founder, owner));
        })));
    });

    // Only the key is left. Another peer asks about its files as soon as the two are connected again.
    private void LoseDisk(HonestPeer peer, HonestPeer? asker)
    {
        if (world.IsCalm || !peer.IsUp || !world.IsElsewhere(peer, team.All)) return;
        world.World.Trace($"{peer.Name} loses its disk");
        _copies.Loses(peer);
        peer.Die();
        peer.Disk.PutBack(peer.FirstDisk);
        if (peer.PieceDisk != peer.Disk) peer.PieceDisk.PutBack([]);
        Within(2, () =>
        {
            var other = asker ?? AnyBut(peer);
            peer.Restart(team);
            if (other.IsUp) world.Dials.DialNow(other);
            Within(1, () => Do(Any([Asked, UntilSynced, "drop", "no-room"]), other));
        });
    }

    private void Within(double seconds, Action action) => world.World.After(TimeSpan.FromSeconds(seconds * random.NextDouble()), action);

    private HonestPeer AnyBut(HonestPeer peer) => Any([.. world.Honest.Where(other => other != peer)]);

    private T Any<T>(T[] some) => some[random.Next(some.Length)];
}

using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>The team's photos, and the two objects that name them: an open map, and a private map or register.</summary>
/// <remarks>It knows from the order of the writes which photos are named, and reads no state for that.</remarks>
internal sealed class Album
{
    private readonly PeerWorld _world;
    private readonly Dictionary<HonestPeer, Card> _cards = [];
    private readonly List<Naming> _namings = [];
    private readonly bool _isRegister;
    private readonly string _lastPerson;
    private int _added;

    /// <summary>A write to an item, and the earlier ones that it replaces. Without a photo it is a removal.</summary>
    private sealed record Naming(ContentHash Object, string Key, ContentHash Entry, Photo? Photo, ContentHash[] Replaced);

    /// <summary>Has the first peer make both objects, and let others into the private one.</summary>
    public Album(PeerWorld world, int seed)
    {
        var random = new Random(seed);
        (_world, _isRegister) = (world, random.Next(3) == 0);
        Members = [.. world.Honest.Where((_, i) => i < 2 || random.Next(2) == 0)];
        var people = Members.Select(_ => Household.NewSecret(random)).ToArray();
        foreach (var (peer, person) in Members.Zip(people)) _cards.Add(peer, Card.Create(person, Household.KeysOf(peer)[0]));
        _lastPerson = people[^1].Id;
        byte[] salt = new byte[32];
        random.NextBytes(salt);
        Open = Founder.Create(RecordPayloads.Create("album"));
        var inner = _isRegister ? RegisterPayloads.Create("album") : RecordPayloads.Create("album");
        Private = Founder.Create(PrivateWriter.Create(inner, Household.KeysOf(Founder)[0], [Owner.Create(people[0])], _cards[Founder], salt));
        foreach (var peer in Members.Skip(1)) LetIn(peer);
    }

    /// <summary>Rules of all peers; null for a plan without photos.</summary>
    public static AttachmentSettings? RulesOf(Plan plan) =>
        plan.HasAlbum ? new() { FetchMax = plan.HasHub ? 4_000 : 3 * PieceCodec.Bytes, FreeMin = 4 * PieceCodec.Bytes } : null;

    /// <summary>Larger files come only when they are opened.</summary>
    public long FetchMax => _world.Attachments!.FetchMax;

    public ContentHash Open { get; }

    public ContentHash Private { get; }

    public ContentHash[] Objects => [Open, Private];

    /// <summary>The peer that all others dial.</summary>
    public HonestPeer Founder => _world.Honest[0];

    /// <summary>The peers that read the private object.</summary>
    public IReadOnlyList<HonestPeer> Members { get; }

    public List<Photo> Photos { get; } = [];

    /// <summary>Photos whose last kept copy went by no fault of a peer, as with a lost disk. Nobody has to have them in the end.</summary>
    public HashSet<Photo> Forfeited { get; } = [];

    /// <summary>Keys of the items that hostile peers have put into the open map.</summary>
    public List<string> Litter { get; } = [];

    /// <summary>The first wrong thing that a caller was told; null if there was none.</summary>
    public Violation? Wrong { get; private set; }

    /// <summary>The objects that a peer can read.</summary>
    public ContentHash[] ReadBy(HonestPeer peer) => Members.Contains(peer) ? Objects : [Open];

    /// <summary>These, and the peer's own papers.</summary>
    public ContentHash[] KeptBy(HonestPeer peer) => peer.Papers is { } papers ? [.. ReadBy(peer), papers] : ReadBy(peer);

    public void LetIn(HonestPeer member) => Founder.Write(Private, new MemberMessages.LetIn(_cards[member], Right.Write));

    public void RemoveLastMember() => Founder.Write(Private, new MemberMessages.Decide(new AccessChange.Takes(_lastPerson, Right.Read)));

    /// <summary>Adds a file of random bytes. The callback is left out if the disk is full, or the peer dies.</summary>
    public void Add(HonestPeer peer, int size, Random random, Photo? preview, Action<Photo> then)
    {
        if (!peer.IsUp) return;
        byte[] bytes = new byte[size];
        random.NextBytes(bytes);
        var tab = peer.Tab;
        Call(peer, RejectCode.NotStored, async () =>
        {
            using var file = new MemoryStream(bytes);
            var reference = await tab.AttachmentWriter.AddAsync(
                file, $"{_added++}.jpg", type: null, preview: preview?.Reference, progress: null, cancel: default).ConfigureAwait(false);
            if (!peer.IsUp || peer.Tab != tab) return;
            var photo = new Photo(reference, bytes);
            Photos.Add(photo);
            _world.World.Trace($"{peer.Name} has added {photo}, {size} bytes");
            _world.World.After(TimeSpan.Zero, () => then(photo));
        });
    }

    /// <summary>Gives an item a photo, or removes the item.</summary>
    public void Name(HonestPeer peer, ContentHash id, string key, Photo? photo)
    {
        if (!peer.IsUp || !peer.Has(id)) return;
        bool isRegister = _isRegister && id == Private;
        var item = photo is null ? null : Literal.Map.Of(("photo", photo.Reference.ToLiteral()));
        IObjectCommand command = (isRegister, item) switch
        {
            (true, null) => new RegisterMessages.Clear(),
            (true, _) => new RegisterMessages.Set(item),
            (false, null) => new MapMessages.Remove(key),
            (false, _) => new MapMessages.Put([new(key, true, item)]) { OnlyIfDifferent = true },
        };
        peer.Write(id, command, entry =>
        {
            var (log, place) = (peer.Find(id)!.Replica.Log, isRegister ? "" : key);
            var earlier = _namings.Where(one => one.Object == id && one.Key == place && one.Entry != entry && Precedes(log, one.Entry, entry));
            _namings.Add(new(id, place, entry, photo, [.. earlier.Select(one => one.Entry)]));
            _world.World.Trace($"{peer.Name} gives {key} of {NameOf(id)} {photo?.ToString() ?? "no photo"}");
        });
    }

    public string NameOf(ContentHash id) => id == Open ? "the open album" : id == Private ? "the private album" : "its papers";

    /// <summary>Reads a whole file as an app does, and compares it. The callback is left out if no peer sends it in time.</summary>
    public void Read(HonestPeer peer, Photo photo, Action? then = null)
    {
        if (!peer.IsUp) return;
        var tab = peer.Tab;
        Call(peer, RejectCode.TimedOut, async () =>
        {
            byte[] read = await ReadAsync(tab, photo).ConfigureAwait(false);
            if (!read.AsSpan().SequenceEqual(photo.Bytes)) Wrong ??= new("bytes", $"{peer.Name} has read other bytes of {photo} than were added");
            then?.Invoke();
        });
    }

    /// <summary>The photos of those writes that no later one has replaced, with their previews. So a value that lost a conflict counts.</summary>
    public IReadOnlyList<Photo> NamedIn(params ContentHash[] objects) => [.. NamedAt(Founder, objects).Except(Forfeited)];

    /// <summary>The same by the writes that one peer has stored, and whether forfeited or not.</summary>
    public IReadOnlyList<Photo> NamedAt(HonestPeer peer, params ContentHash[] objects) =>
        WithPreviews(objects.SelectMany(id => Latest(peer, id)).Select(one => one.Photo));

    /// <summary>These, and the earlier photos of items with a conflict. A map's state has both first values of an item that two have added.</summary>
    public IReadOnlyList<Photo> MayBeKeptFor(params ContentHash[] objects)
    {
        var disputed = objects.SelectMany(id => Latest(Founder, id))
            .CountBy(one => (one.Object, one.Key)).Where(item => item.Value > 1).Select(item => item.Key).ToList();
        return [.. NamedIn(objects).Union(WithPreviews(_namings.Where(one => disputed.Contains((one.Object, one.Key))).Select(one => one.Photo)))];
    }

    /// <summary>Calls a peer as an app does. Any failure but one is wrong.</summary>
    public void Call(HonestPeer peer, RejectCode allowed, Func<Task> call)
    {
        var tab = peer.Tab;
        _ = CallAsync();
        _world.Pump();

        async Task CallAsync()
        {
            try
            {
                await call().ConfigureAwait(false);
            }
            catch (Exception failure)   // the callers of a dead process hear nothing
            {
                _world.World.Trace($"a caller at {peer.Name} hears: {failure.Message}");
                if (peer.IsUp && peer.Tab == tab && (failure as HhsException)?.Why.Code != allowed) Wrong ??= new("caller", $"at {peer.Name}: {failure}");
            }
        }
    }

    // As a page does: it opens the file again when the store has cut off a damaged piece.
    private static async Task<byte[]> ReadAsync(LoopPeer tab, Photo photo)
    {
        for (int damages = 0; ; damages++)
        {
            try
            {
                using var stream = await tab.AttachmentReader.OpenAsync(photo.Reference, default).ConfigureAwait(false);
                byte[] read = new byte[photo.Bytes.Length + 1];
                return read[..await stream.ReadAtLeastAsync(read, read.Length, throwOnEndOfStream: false).ConfigureAwait(false)];
            }
            catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord && damages < photo.Entries.Count)
            {
                // Each piece may be damaged once.
            }
        }
    }

    private IEnumerable<Naming> Latest(HonestPeer peer, ContentHash id)
    {
        var stored = _namings.Where(one => one.Object == id && peer.Tab.Journal.Contains(id, one.Entry)).ToList();
        return stored.Where(one => !stored.Exists(later => later.Replaced.Contains(one.Entry)));
    }

    private static bool Precedes(DagLog log, ContentHash one, ContentHash other) =>
        log.TryIndex(one, out int first) && log.TryIndex(other, out int second) && log.Precedes(first, second);

    private List<Photo> WithPreviews(IEnumerable<Photo?> photos)
    {
        var ids = photos.OfType<Photo>().SelectMany(photo => Attachment.FindIn(photo.Reference.ToLiteral())).Select(one => one.Id).ToHashSet();
        return [.. Photos.Where(photo => ids.Contains(photo.Id))];
    }
}

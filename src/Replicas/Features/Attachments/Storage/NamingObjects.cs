using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Knowledge of which objects name which attachments. It is in memory alone, and each start reads it from the marked objects.</summary>
/// <param name="setup">The surroundings.</param>
/// <param name="turns">The keeper's thread.</param>
/// <param name="records">The notes of attachments that are here.</param>
/// <param name="wants">Told what is named, and what is named no more.</param>
internal sealed class NamingObjects(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants)
{
    private readonly Dictionary<ContentHash, NamingObject> _objects = [];
    private Task _looking = Task.CompletedTask;

    /// <summary>This device's own objects that were looked into.</summary>
    public IReadOnlyCollection<NamingObject> All => _objects.Values;

    /// <summary>This device's own objects that may name attachments.</summary>
    public IReadOnlyList<ContentHash> OwnMarked => [.. NamingMarks.In(setup.Journal).Union(_objects.Keys).Where(id => !setup.IsOfOthers(id))];

    /// <summary>Told of attachments that are here, and have got a new name.</summary>
    public required Action<IReadOnlyList<ContentHash>> Named { get; init; }

    public NamingObject? Find(ContentHash id) => _objects.GetValueOrDefault(id);

    public bool IsNamed(ContentHash attachment) => _objects.Values.Any(obj => obj.Named.ContainsKey(attachment));

    /// <summary>The objects that name an attachment. One that could not be read whole counts if it has ever done so.</summary>
    public HashSet<ContentHash> NamersOf(KeptRecord record) =>
        [.. _objects.Values.Where(obj => obj.Named.ContainsKey(record.Id) || (!obj.IsWhole && record.By.Contains(obj.Id))).Select(obj => obj.Id)];

    /// <summary>Those of an object's peers that keep its attachments. A peer that only carries a private object sees no reference in it.</summary>
    /// <remarks>A relay counts all the same: devices remind it of the files.</remarks>
    public async Task<List<NearPeer>> KeepersAsync(ContentHash id, IEnumerable<NearPeer> peers)
    {
        List<NearPeer> all = [.. peers];
        if (all.TrueForAll(peer => peer.IsRelay) || !PrivateObjects.Is(setup.Journal, id)) return all;
        var readers = (await turns.Back(new ObjectHandle(setup.Objects, id).AllPeopleAsync(turns.Ended))).Keys();
        return all.FindAll(peer => peer.IsRelay || readers.Contains(peer.Key));
    }

    /// <summary>Looks at the own objects that have changed. It does not throw: a full store refuses notes, and the names are read all the same.</summary>
    public Task TryLookAtOwnAsync() => Task.WhenAny(LookAtChangedAsync(OwnMarked, new(turns, isAwaited: true)));

    /// <summary>Looks at what is new in an object.</summary>
    public Task<NamingMessages.Naming> LookAtNewsAsync(ContentHash id) => InOrderAsync(id, obj => new(obj.Version, [], InFull: false));

    /// <summary>Looks at all of an object.</summary>
    public Task<NamingMessages.Naming> LookAtAsync(ContentHash id, IReadOnlyList<ContentHash> sought, bool inFull = false) =>
        InOrderAsync(id, _ => new(null, sought, inFull));

    /// <summary>Looks at all of some objects, unless they are as they were.</summary>
    public async Task LookAtChangedAsync(IReadOnlyList<ContentHash> ids, LookPace pace)
    {
        var counts = setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
        var failed = Task.CompletedTask;
        foreach (var id in ids)
        {
            if (counts.TryGetValue(id, out long count) && Find(id)?.Entries == count) continue;
            var look = LookAtAsync(id, []);
            await turns.Back(Task.WhenAny(look));
            if (!look.IsCompletedSuccessfully)
            {
                failed = look;   // after the others
                continue;
            }
            var naming = await turns.Back(look);
            if (naming.IsWhole && Find(id) is { } obj) obj.Entries = count;
            await pace.After(naming.Work);
        }
        await turns.Back(failed);
    }

    /// <summary>The rules have changed, or attachments have gone: the next look takes up all again.</summary>
    public void ForgetVersions()
    {
        foreach (var obj in _objects.Values) (obj.Version, obj.Entries) = (null, null);
    }

    /// <summary>Reads an object that is not this device's own. Nothing is fetched for it.</summary>
    public Task<NamingMessages.Naming> ReadOnlyAsync(ContentHash id, IReadOnlyList<ContentHash> sought) => ReadAsync(id, new(null, sought, InFull: false));

    // An earlier answer must not take the place of a later one.
    private Task<NamingMessages.Naming> InOrderAsync(ContentHash id, Func<NamingObject, NamingMessages.GetNamed> question)
    {
        var look = LookAsync(_looking);
        _looking = look;
        return look;

        async Task<NamingMessages.Naming> LookAsync(Task before)
        {
            await turns.Back(Task.WhenAny(before));
            if (!_objects.TryGetValue(id, out var obj)) _objects.Add(id, obj = new(id));
            (obj.IsWhole, obj.Entries) = (false, null);   // also where reading fails
            var naming = await turns.Back(ReadAsync(id, question(obj)));
            Take(obj, naming);
            if (obj.Named.Count > 0) NamingMarks.Set(setup.Journal, id);
            else if (!NamingMarks.Has(setup.Journal, id)) _objects.Remove(id);
            return naming;
        }
    }

    private void Take(NamingObject obj, NamingMessages.Naming naming)
    {
        var (before, found) = (obj.Named, SizesIn(naming));
        if (naming.IsAll)
        {
            foreach (var id in before.Keys.Where(id => !found.ContainsKey(id))) wants.Unname(obj, id);
            obj.Named = [];
        }
        var batch = new WantBatch();
        var named = new List<KeptRecord>();
        foreach (var (id, size) in found)
        {
            if (obj.Named.TryGetValue(id, out long known) && Believed(known, size) == known) continue;
            obj.Named[id] = size;
            var record = records.Find(id);
            if (record is not null && (record.Looks > 0 || !record.By.Contains(obj.Id))) named.Add(record);
            if (record is { IsWhole: true } or { Pieces: null }) continue;
            wants.Name(obj, id, size, batch);
        }
        // Last, since a full store refuses them. Then all is read again the next time.
        obj.Version = null;
        foreach (var record in named) records.Put(record with { Looks = 0, By = [.. record.By.Union([obj.Id])] });
        (obj.Version, obj.IsWhole) = (naming.Version, naming.IsWhole);
        if (named.Count > 0) Named(named.ConvertAll(record => record.Id));
    }

    private Dictionary<ContentHash, long> SizesIn(NamingMessages.Naming naming)
    {
        var sizes = new Dictionary<ContentHash, long>();
        foreach (var (id, size) in naming.Ids.Zip(naming.Sizes)) sizes[id] = sizes.TryGetValue(id, out long other) ? Believed(other, size) : size;
        return sizes;
    }

    // A second reference that claims another size must not keep the file away.
    private long Believed(long one, long other) => Math.Max(one, other) <= setup.Settings.FetchMax ? Math.Max(one, other) : Math.Min(one, other);

    private async Task<NamingMessages.Naming> ReadAsync(ContentHash id, NamingMessages.GetNamed get)
    {
        var (part, finder) = (new StoredPart(setup.Journal, id), new ReferenceFinder(get.Sought));
        bool isWhole = false;
        if (part.Terms is not null) InPart(part, finder);
        else if (!setup.Journal.Contains(id, id)) isWhole = true;   // it was dropped
        else
        {
            try
            {
                var answer = await turns.Back(setup.Objects.AskAsync<ObjectProtocol.Answered>(id, new ObjectProtocol.Ask(get), turns.Ended));
                return (NamingMessages.Naming)answer.Value;
            }
            catch (HhsException unknown) when (unknown.Why.Code == RejectCode.Unsupported)
            {
                await turns.Back(StoreSearch.InLogAsync(setup.Journal, id, finder, new(turns, isAwaited: true)));
                isWhole = !PrivateObjects.Is(setup.Journal, id);
            }
            catch (HhsException shut) when (shut.Why == LocalObject.NotForUs || !IsReadable(id))
            {
                // It names nothing that can be seen, and may name anything.
            }
        }
        return NamingMessages.Naming.Of(finder, isWhole, get.InFull);
    }

    // A pending invitation explains the refusal in its own words.
    private bool IsReadable(ContentHash id) => !setup.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out _);

    private static void InPart(StoredPart part, ReferenceFinder finder)
    {
        if (part.Read() is not var (state, since)) return;
        foreach (var range in state.Ranges) finder.InItems(new(range.Collection, IsKeyed: false, () => range.Items), range.Items);
        foreach (var (entry, _) in since) finder.InPayload(JsonText.Write(entry.Payload));
    }
}

using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>In-memory index of the attachments that each object refers to. It is rebuilt from the marked objects at each start.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="turns">The manager's serial queue.</param>
/// <param name="records">The stored attachment records.</param>
/// <param name="wants">The download queue, which is notified of added and removed references.</param>
internal sealed class NamingObjects(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants)
{
    private readonly Dictionary<ContentHash, NamingObject> _objects = [];
    private Task _looking = Task.CompletedTask;

    /// <summary>This device's own objects that have been scanned.</summary>
    public IReadOnlyCollection<NamingObject> All => _objects.Values;

    /// <summary>This device's own objects that may refer to attachments. Objects that it only hosts as a relay are excluded.</summary>
    public IReadOnlyList<ContentHash> OwnMarked => [.. NamingMarks.In(setup.Journal).Union(_objects.Keys).Where(id => !setup.IsOfOthers(id))];

    /// <summary>Called with the stored attachments that have gained a reference.</summary>
    public required Action<IReadOnlyList<ContentHash>> Named { get; init; }

    public NamingObject? Find(ContentHash id) => _objects.GetValueOrDefault(id);

    public bool IsNamed(ContentHash attachment) => _objects.Values.Any(obj => obj.Named.ContainsKey(attachment));

    /// <summary>
    /// Returns the objects that refer to an attachment. An object that could not be read in full counts if it has ever referred to the attachment.
    /// </summary>
    public HashSet<ContentHash> NamersOf(KeptRecord record) =>
        [.. _objects.Values.Where(obj => obj.Named.ContainsKey(record.Id) || (!obj.IsWhole && record.By.Contains(obj.Id))).Select(obj => obj.Id)];

    /// <summary>
    /// Filters an object's peers to those that retain its attachments. A peer that stores a private object without its key sees no references.
    /// </summary>
    /// <remarks>A relay always counts, because devices remind it of the files.</remarks>
    public async Task<List<NearPeer>> KeepersAsync(ContentHash id, IEnumerable<NearPeer> peers)
    {
        List<NearPeer> all = [.. peers];
        if (all.TrueForAll(peer => peer.IsRelay) || !PrivateObjects.Is(setup.Journal, id)) return all;
        var readers = (await turns.Back(new ObjectHandle(setup.Objects, id).AllPeopleAsync(turns.Ended))).Keys();
        return all.FindAll(peer => peer.IsRelay || readers.Contains(peer.Key));
    }

    /// <summary>
    /// Scans this device's changed objects, and ignores failures. A full store refuses to update records, but the references are still read.
    /// </summary>
    public Task TryLookAtOwnAsync() => Task.WhenAny(LookAtChangedAsync(OwnMarked, new(turns, isAwaited: true)));

    /// <summary>Scans an object's changes since its last scan.</summary>
    public Task<NamingMessages.Naming> LookAtNewsAsync(ContentHash id) => InOrderAsync(id, obj => new(obj.Version, [], InFull: false));

    /// <summary>Scans a whole object.</summary>
    public Task<NamingMessages.Naming> LookAtAsync(ContentHash id, IReadOnlyList<ContentHash> sought, bool inFull = false) =>
        InOrderAsync(id, _ => new(null, sought, inFull));

    /// <summary>Scans each of the given objects in full, unless its entry count is the same as at its last complete scan.</summary>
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
                failed = look;   // The failure is thrown after the other objects were scanned.
                continue;
            }
            var naming = await turns.Back(look);
            if (naming.IsWhole && Find(id) is { } obj) obj.Entries = count;
            await pace.After(naming.Work);
        }
        await turns.Back(failed);
    }

    /// <summary>Makes the next scan read every object in full. Call it when the settings have changed, or attachments were deleted.</summary>
    public void ForgetVersions()
    {
        foreach (var obj in _objects.Values) (obj.Version, obj.Entries) = (null, null);
    }

    /// <summary>Scans an object without updating the index, so that nothing is downloaded for it.</summary>
    public Task<NamingMessages.Naming> ReadOnlyAsync(ContentHash id, IReadOnlyList<ContentHash> sought) => ReadAsync(id, new(null, sought, InFull: false));

    // Runs scans one after another, so that an earlier result cannot overwrite a later one.
    private Task<NamingMessages.Naming> InOrderAsync(ContentHash id, Func<NamingObject, NamingMessages.GetNamed> question)
    {
        var look = LookAsync(_looking);
        _looking = look;
        return look;

        async Task<NamingMessages.Naming> LookAsync(Task before)
        {
            await turns.Back(Task.WhenAny(before));
            if (!_objects.TryGetValue(id, out var obj)) _objects.Add(id, obj = new(id));
            (obj.IsWhole, obj.Entries) = (false, null);   // Reset these first, so that they stay reset if the scan fails.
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
        // Write the records last, because a full store refuses them. The version then stays null, and the next scan reads the whole object.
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

    // Chooses between two claimed sizes, so that a second reference with a wrong size cannot prevent the automatic download.
    private long Believed(long one, long other) => Math.Max(one, other) <= setup.Settings.FetchMax ? Math.Max(one, other) : Math.Min(one, other);

    private async Task<NamingMessages.Naming> ReadAsync(ContentHash id, NamingMessages.GetNamed get)
    {
        var (part, finder) = (new StoredPart(setup.Journal, id), new ReferenceFinder(get.Sought));
        bool isWhole = false;
        if (part.Terms is not null) InPart(part, finder);
        else if (!setup.Journal.Contains(id, id)) isWhole = true;   // The object was deleted.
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
                // The object cannot be decrypted, so the result is empty and marked as incomplete.
            }
        }
        return NamingMessages.Naming.Of(finder, isWhole, get.InFull);
    }

    // A private object whose invitation was refused throws a different error, so check for that stored refusal too.
    private bool IsReadable(ContentHash id) => !setup.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out _);

    private static void InPart(StoredPart part, ReferenceFinder finder)
    {
        if (part.Read() is not var (state, since)) return;
        foreach (var range in state.Ranges) finder.InItems(new(range.Collection, IsKeyed: false, () => range.Items), range.Items);
        foreach (var (entry, _) in since) finder.InPayload(JsonText.Write(entry.Payload));
    }
}

using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// In-memory index of the attachments that each object refers to.
/// At each start, it is rebuilt by scanning the objects that the store flags as possibly containing references.
/// </summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="queue">The manager's serial queue.</param>
/// <param name="records">The stored attachment records.</param>
/// <param name="downloads">The download queue, which is notified of added and removed references.</param>
internal sealed class ReferenceIndex(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records, DownloadQueue downloads)
{
    private readonly Dictionary<ContentHash, ScannedObject> _objects = [];
    private Task _lastScan = Task.CompletedTask;

    /// <summary>The objects that have been scanned for attachment references. Objects that this device only hosts as a relay are not included.</summary>
    public IReadOnlyCollection<ScannedObject> All => _objects.Values;

    /// <summary>This device's own objects that may refer to attachments. Objects that it only hosts as a relay are excluded.</summary>
    public IReadOnlyList<ContentHash> OwnMarked => [.. ReferenceMarkers.MarkedObjects(setup.Journal).Union(_objects.Keys).Where(id => !setup.IsOnlyHosted(id))];

    /// <summary>Called with the stored attachments that have gained a reference.</summary>
    public required Action<IReadOnlyList<ContentHash>> OnReferenced { get; init; }

    public ScannedObject? Find(ContentHash id) => _objects.GetValueOrDefault(id);

    public bool IsReferenced(ContentHash attachment) => _objects.Values.Any(obj => obj.References.ContainsKey(attachment));

    /// <summary>
    /// Returns the objects that refer to an attachment. An object that could not be read in full counts if it has ever referred to the attachment.
    /// </summary>
    public HashSet<ContentHash> ReferrersOf(AttachmentRecord record) =>
        [.. _objects.Values.Where(obj =>
            obj.References.ContainsKey(record.Id) || (!obj.IsFullyRead && record.Referrers.Contains(obj.Id))).Select(obj => obj.Id)];

    /// <summary>
    /// Returns those of the given peers that will keep the object's attachments.
    /// A peer that stores an encrypted object without its key is left out, because it cannot see the references.
    /// </summary>
    /// <remarks>A relay is included even without the key, because devices tell it regularly which files to keep.</remarks>
    public async Task<List<NearPeer>> RetainingPeersAsync(ContentHash id, IEnumerable<NearPeer> peers)
    {
        List<NearPeer> all = [.. peers];
        if (all.TrueForAll(peer => peer.IsRelay) || !PrivateObjects.HasMembers(setup.Journal, id)) return all;
        var readers = (await queue.Resume(new ObjectHandle(setup.Objects, id).AllPeopleAsync(queue.Stopping))).Keys();
        return all.FindAll(peer => peer.IsRelay || readers.Contains(peer.Key));
    }

    /// <summary>
    /// Scans this device's changed objects for attachment references, and ignores failures.
    /// If the disk is full, the results cannot be saved, but the in-memory index is still updated.
    /// </summary>
    public Task TryScanOwnAsync() => Task.WhenAny(ScanIfChangedAsync(OwnMarked, new(queue, isAwaited: true)));

    /// <summary>Scans an object's changes since its last scan.</summary>
    public Task<NamingMessages.Naming> ScanChangesAsync(ContentHash id) => QueueScanAsync(id, obj => new(obj.Version, [], InFull: false));

    /// <summary>Removes the references that an object no longer has. That takes a full scan, so it is skipped until some time after a change.</summary>
    public Task DropRemovedAsync(ContentHash id) => queue.Now >= Find(id)?.FullScanDue ? ScanAsync(id, []) : Task.CompletedTask;

    /// <summary>Scans a whole object.</summary>
    public Task<NamingMessages.Naming> ScanAsync(ContentHash id, IReadOnlyList<ContentHash> searchedIds, bool inFull = false) =>
        QueueScanAsync(id, _ => new(null, searchedIds, inFull));

    /// <summary>Scans each of the given objects in full, unless its entry count is the same as at its last complete scan.</summary>
    public async Task ScanIfChangedAsync(IReadOnlyList<ContentHash> ids, ScanThrottle throttle)
    {
        var counts = StoredGroups.EntryCountsOf(setup.Journal, ids);
        var failed = Task.CompletedTask;
        foreach (var id in ids)
        {
            if (counts.TryGetValue(id, out long count) && Find(id)?.EntryCount == count) continue;
            var scan = ScanAsync(id, []);
            await queue.Resume(Task.WhenAny(scan));
            if (!scan.IsCompletedSuccessfully)
            {
                failed = scan;   // Remember the failure, and throw it after the remaining objects have been scanned.
                continue;
            }
            var scanResult = await queue.Resume(scan);
            if (scanResult.IsWhole && Find(id) is { } obj) obj.EntryCount = count;
            await throttle.AfterWork(scanResult.Work);
        }
        await queue.Resume(failed);
    }

    /// <summary>Makes the next scan read every object in full. Call it when the settings have changed, or attachments were deleted.</summary>
    public void Invalidate()
    {
        foreach (var obj in _objects.Values) (obj.Version, obj.EntryCount) = (null, null);
    }

    /// <summary>
    /// Scans an object for attachment references without updating the index. The attachments that it finds are therefore not queued for download.
    /// </summary>
    public Task<NamingMessages.Naming> ScanWithoutIndexingAsync(ContentHash id, IReadOnlyList<ContentHash> searchedIds) =>
        ReadAsync(id, new(null, searchedIds, InFull: false));

    // Runs scans one after another, so that an earlier result cannot overwrite a later one.
    private Task<NamingMessages.Naming> QueueScanAsync(ContentHash id, Func<ScannedObject, NamingMessages.GetNamed> query)
    {
        var scan = RunScanAsync(_lastScan);
        _lastScan = scan;
        return scan;

        async Task<NamingMessages.Naming> RunScanAsync(Task before)
        {
            await queue.Resume(Task.WhenAny(before));
            if (!_objects.TryGetValue(id, out var obj)) _objects.Add(id, obj = new(id));
            // Mark the object as not scanned before starting, so that a failed scan does not leave it marked as up to date.
            (obj.IsFullyRead, obj.EntryCount) = (false, null);
            var scanResult = await queue.Resume(ReadAsync(id, query(obj)));
            ApplyResult(obj, scanResult);
            if (obj.References.Count > 0) ReferenceMarkers.Set(setup.Journal, id);
            else if (!ReferenceMarkers.Has(setup.Journal, id)) _objects.Remove(id);
            return scanResult;
        }
    }

    private void ApplyResult(ScannedObject obj, NamingMessages.Naming scanResult)
    {
        var (before, found) = (obj.References, SizesIn(scanResult));
        if (scanResult.IsAll)
        {
            foreach (var id in before.Keys.Where(id => !found.ContainsKey(id))) downloads.RemoveReference(obj, id);
            (obj.References, obj.FullScanDue, obj.FullScanWork) = ([], null, scanResult.Work);
        }
        else if (!Equals(scanResult.Version, obj.Version))
        {
            obj.FullScanDue ??= queue.Now + FullScanDelay + obj.FullScanWork * ScanScheduler.PausePerItem;
        }
        var batch = new DownloadBatch();
        var referenced = new List<AttachmentRecord>();
        foreach (var (id, size) in found)
        {
            if (obj.References.TryGetValue(id, out long known) && ChooseSize(known, size) == known) continue;
            obj.References[id] = size;
            var record = records.Find(id);
            if (record is not null && (record.UnreferencedScans > 0 || !record.Referrers.Contains(obj.Id))) referenced.Add(record);
            if (record is { IsComplete: true } or { Pieces: null }) continue;
            downloads.AddReference(obj, id, size, batch);
        }
        // Saving the records throws if the disk is full, so it comes after the update of the in-memory index.
        // The version is null during the save, so that a failure makes the next scan read the whole object.
        obj.Version = null;
        foreach (var record in referenced) records.Put(record with { UnreferencedScans = 0, Referrers = [.. record.Referrers.Union([obj.Id])] });
        (obj.Version, obj.IsFullyRead) = (scanResult.Version, scanResult.IsWhole);
        if (referenced.Count > 0) OnReferenced(referenced.ConvertAll(record => record.Id));
    }

    private Dictionary<ContentHash, long> SizesIn(NamingMessages.Naming scanResult)
    {
        var sizes = new Dictionary<ContentHash, long>();
        foreach (var (id, size) in scanResult.Ids.Zip(scanResult.Sizes)) sizes[id] = sizes.TryGetValue(id, out long other) ? ChooseSize(other, size) : size;
        return sizes;
    }

    // Two references to one file can claim different sizes, and a false size must not prevent the download.
    // So pick the larger size if it still allows an automatic download, and otherwise the smaller.
    private long ChooseSize(long one, long other) => Math.Max(one, other) <= setup.Settings.FetchMax ? Math.Max(one, other) : Math.Min(one, other);

    private async Task<NamingMessages.Naming> ReadAsync(ContentHash id, NamingMessages.GetNamed get)
    {
        var (part, finder) = (new StoredPart(setup.Journal, id), new ReferenceFinder(get.Sought));
        bool isWhole = false;
        if (part.Terms is not null) SearchPartialCopy(part, finder);
        else if (!setup.Journal.Contains(id, id)) isWhole = true;   // The object was deleted, so the empty result is complete.
        else
        {
            try
            {
                var answer = await queue.Resume(setup.Objects.AskAsync<ObjectProtocol.Answered>(id, new ObjectProtocol.Ask(get), queue.Stopping));
                return (NamingMessages.Naming)answer.Value;
            }
            catch (HhsException unknown) when (unknown.Why.Code == RejectCode.Unsupported)
            {
                await queue.Resume(StoreSearch.SearchLogAsync(setup.Journal, id, finder, new(queue, isAwaited: true)));
                isWhole = !PrivateObjects.HasMembers(setup.Journal, id);
            }
            catch (HhsException denied) when (AccessErrors.IsUnreadable(denied.Why) || !IsReadable(id))
            {
                // The object cannot be decrypted, so the result is empty and marked as incomplete.
            }
        }
        return NamingMessages.Naming.Of(finder, isWhole, get.InFull);
    }

    // Returns false if this device's invitation to the encrypted object was refused.
    // Such an object is unreadable too, but it does not fail with `NoReadAccess`.
    private bool IsReadable(ContentHash id) => !setup.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out _);

    private static void SearchPartialCopy(StoredPart part, ReferenceFinder finder)
    {
        if (part.Read() is not var (state, since)) return;
        foreach (var range in state.Ranges) finder.SearchItems(new(range.Collection, IsKeyed: false, () => range.Items), range.Items);
        foreach (var (entry, _) in since) finder.SearchPayload(JsonText.Write(entry.Payload));
    }

    // The least time between two full scans of an object that keeps changing while its files are uploaded.
    private static readonly TimeSpan FullScanDelay = TimeSpan.FromSeconds(1);
}

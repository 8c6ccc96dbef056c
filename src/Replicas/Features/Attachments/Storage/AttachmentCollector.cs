using System.Collections.Concurrent;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Garbage collector for attachments that no object refers to. In case of doubt it deletes nothing, because the file may be the only copy.</summary>
internal sealed class AttachmentCollector(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records,
    ReferenceIndex references, DownloadQueue downloads, StoreSearch search)
{
    private IJournal Journal => setup.Journal;

    private long Now => setup.Time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The attachments that this process is currently adding. Any thread may use the dictionary.</summary>
    public ConcurrentDictionary<ContentHash, bool> Adding { get; } = [];

    /// <summary>Whether the app has added attachments, and so may hold references that it has not yet written to an object.</summary>
    public bool HasAdded { get; set; }

    /// <summary>A callback that scans the objects that may have gained attachment references. Its task completes when the scan has ended.</summary>
    public required Func<Task> ScanChangesAsync { get; init; }

    /// <summary>
    /// Corrects the bookkeeping records of attachments to match the stored pieces, and deletes attachments that a killed process was still
    /// adding. Returns true if a record was wrong.
    /// </summary>
    public async Task<bool> RepairRecordsAsync(ScanThrottle throttle)
    {
        var recorded = records.All();
        var counts = Journal.GetSummaries([.. recorded.Select(record => record.Id)]).ToDictionary(stored => stored.Key, stored => stored.Value.EntryCount);
        var wrong = recorded.Where(record =>
            record.Pieces is null || counts.GetValueOrDefault(record.Id) != record.StoredPieces + 1).Select(record => record.Id);
        // Also find the stored attachments without a bookkeeping record. They were imported from an archive, or downloaded just before a crash.
        var unrecorded = records.StoredIds.Except(recorded.Select(record => record.Id));
        bool wasWrong = false;
        foreach (var id in wrong.Concat(unrecorded).ToList())
        {
            await throttle.AfterWork(1);
            var old = records.Find(id);
            bool isOnlyHosted = old is null && setup.IsHosted(id) && !references.IsReferenced(id);
            if (isOnlyHosted || Adding.ContainsKey(id) || downloads.Find(id) is { Running: not null }) continue;
            var record = records.FromLog(id, old);
            // Delete an attachment whose adding was interrupted. That is safe, because an app gets the reference only after all pieces are stored.
            if (old is { Pieces: null } && record is not { IsComplete: true })
            {
                if (!setup.IsShared || IsAbandoned(old)) await queue.Resume(DeleteAsync(id));
                else if (old.LastScanned == 0 && Now - old.LastUsed > AddingSecondsMax) records.Put(old with { LastScanned = Now });
            }
            else if (record is not null) records.Put(record);
            else if (old is not null) records.Remove(id);
            wasWrong |= record != old;
        }
        return wasWrong;

        // Another process may still be adding the file. One scan cannot tell, because the clock may have jumped, so two must find it too old.
        bool IsAbandoned(AttachmentRecord record) => record.LastScanned > 0 && Now - record.LastScanned >= ScanIntervalSecondsMin;
    }

    /// <summary>
    /// Counts one more unreferenced day for each attachment that has no reference.
    /// An attachment is deleted when its count reaches <c>KeepDays</c>. Call this after all objects that may contain references were scanned.
    /// </summary>
    public async Task CollectDailyAsync(ScanThrottle throttle)
    {
        RemoveStaleMarkers();
        var due = new List<ContentHash>();
        foreach (var id in UnreferencedRecords().Select(record => record.Id))
        {
            await throttle.AfterWork(1);
            if (records.Find(id) is not { } record || references.IsReferenced(id) || downloads.IsOpen(id) || MayStillBeReferenced(record)) continue;
            // A time in the future means that the clock was set back, so reset it to now.
            long countedUntil = Math.Max(record.LastScanned, record.LastUsed);
            if (countedUntil > Now) records.Put(record with { LastScanned = Now, LastUsed = Math.Min(record.LastUsed, Now) });
            if (Now - countedUntil < ScanIntervalSecondsMin) continue;
            if (record.UnreferencedScans + 1 >= setup.Settings.KeepDays) due.Add(id);
            else records.Put(record with { UnreferencedScans = record.UnreferencedScans + 1, LastScanned = Now });
        }
        await queue.Resume(DeleteUnreferencedAsync(due, throttle, Warn));

        void Warn(ContentHash id) => setup.Objects.Warn($"attachment {id} is deleted: nothing has referred to it for {setup.Settings.KeepDays} days");
    }

    /// <summary>Deletes the unreferenced attachments now. Call it after all objects that may contain references were scanned.</summary>
    public async Task<FreedAttachments> FreeAsync(ScanThrottle throttle)
    {
        RemoveStaleMarkers();
        bool mayBeHeld = HasAdded || setup.IsShared;
        var unreferenced = UnreferencedRecords();
        List<ContentHash> fresh = [.. unreferenced.Where(record => mayBeHeld && IsFresh(record)).Select(record => record.Id)];
        // The app may be about to store a reference to a recently added attachment.
        // So keep such an attachment, unless the history shows that it was already referenced once.
        // Scans cannot show that, because a reference may come and go between two scans.
        var held = fresh.Except(await queue.Resume(search.FindInHistoryAsync(fresh, throttle)));
        return await queue.Resume(DeleteUnreferencedAsync([.. unreferenced.Select(record => record.Id).Except(held)], throttle));

        bool IsFresh(AttachmentRecord record) => record.Referrers.Count == 0 && Now - record.LastUsed < FreshSeconds;
    }

    /// <summary>Deletes the unreferenced attachments among the given ones now. An open attachment stays, and counts as in doubt.</summary>
    public async Task<FreedAttachments> FreeAsync(IEnumerable<ContentHash> ids, ScanThrottle throttle)
    {
        RemoveStaleMarkers();
        List<ContentHash> unreferenced = [.. UnreferencedRecords().Select(record => record.Id).Intersect(ids)];
        int open = unreferenced.RemoveAll(downloads.IsOpen);
        var freed = await queue.Resume(DeleteUnreferencedAsync(unreferenced, throttle));
        return freed with { InDoubt = freed.InDoubt + open };
    }

    /// <summary>
    /// Deletes an attachment and its bookkeeping record.
    /// If this node also hosts the attachment as a relay, the file stays until the relay's own retention rules delete it.
    /// </summary>
    public async Task DeleteAsync(ContentHash id)
    {
        if (!setup.IsHosted(id) && Journal.Contains(id, id) && !records.IsOtherObject(id)) await queue.Resume(setup.DropAsync(id));
        records.Remove(id);
        if (RefusedReferences.IsMarked(Journal, id)) Journal.PutSetting(RefusedReferences.MarkerOf(id), null);
    }

    private List<AttachmentRecord> UnreferencedRecords()
    {
        var referenced = references.All.SelectMany(obj => obj.References.Keys).ToHashSet();
        return [.. records.All().Where(record => record.Pieces is not null && !referenced.Contains(record.Id))];
    }

    // Deletes those of the given attachments that nothing refers to. It first searches the whole store for their ids.
    // A deletion cannot be undone, so it does not rely on the flags and indexes that speed up routine scans.
    private async Task<FreedAttachments> DeleteUnreferencedAsync(List<ContentHash> ids, ScanThrottle throttle, Action<ContentHash>? onDeleted = null)
    {
        var freed = new FreedAttachments(0, 0, 0);
        if (ids.Count == 0) return freed;
        var before = ids.ToDictionary(id => id, id => records.Find(id)?.LastUsed);
        HashSet<ContentHash> found = [], withTexts = [];
        bool isSearched = await queue.Resume(search.MarkAllAsync(ids, withTexts, throttle));
        foreach (var obj in ReferenceMarkers.MarkedObjects(Journal).Union(withTexts))
        {
            var scanResult = await queue.Resume(setup.IsOnlyHosted(obj) || withTexts.Contains(obj)
                ? references.ScanWithoutIndexingAsync(obj, ids)
                : references.ScanAsync(obj, ids));
            found.UnionWith(scanResult.Met.Concat(scanResult.Ids));
            await throttle.AfterWork(scanResult.Work);
        }
        found.UnionWith(search.FindInRefusedWrites(ids));
        foreach (var id in ids)
        {
            await queue.Resume(ScanChangesAsync());
            if (records.Find(id) is not { } record || record.LastUsed != before[id] || references.IsReferenced(id) || downloads.IsOpen(id)) continue;
            if (found.Contains(id)) records.Put(record with { UnreferencedScans = 0, LastScanned = Now });
            else if (!isSearched || MayStillBeReferenced(record)) freed = freed with { InDoubt = freed.InDoubt + 1 };
            else
            {
                long bytes = Journal.BytesOf(id);
                await queue.Resume(DeleteAsync(id));
                if (Journal.Contains(id, id)) continue;
                freed = freed with { Count = freed.Count + 1, Bytes = freed.Bytes + Math.Min(bytes, BytesOf(record)) };
                onDeleted?.Invoke(id);
            }
        }
        return freed;

        static long BytesOf(AttachmentRecord record) => (long)record.StoredPieces * PieceCodec.EncryptedBytes;
    }

    // Returns whether a reference to the attachment may be hidden in an object that cannot be read in full, such as a damaged one.
    // Normally only the attachment's former referrers are checked. If it has none, every object that may contain references is checked.
    // That search skips partial copies: they can never be read in full, and would block the deletion forever.
    private bool MayStillBeReferenced(AttachmentRecord record)
    {
        var damaged = Journal.Quarantine.Select(one => one.ObjectId).ToHashSet();
        var objects = record.Referrers.Count > 0
            ? record.Referrers
            : ReferenceMarkers.MarkedObjects(Journal).Where(id => !IsPartialCopy(id) && !setup.IsOnlyHosted(id));
        return objects.Any(id => damaged.Contains(id) || (IsStored(id) && references.Find(id) is not { IsFullyRead: true }));
    }

    private void RemoveStaleMarkers()
    {
        var damaged = Journal.Quarantine.Select(one => one.ObjectId).ToHashSet();
        foreach (var id in ReferenceMarkers.MarkedObjects(Journal).Where(id => !IsStored(id) && !damaged.Contains(id))) ReferenceMarkers.Remove(Journal, id);
    }

    private bool IsStored(ContentHash id) => Journal.Contains(id, id) || IsPartialCopy(id);

    private bool IsPartialCopy(ContentHash id) => new StoredPart(Journal, id).Terms is not null;

    private const long ScanIntervalSecondsMin = 20 * 3600, AddingSecondsMax = 24 * 3600, FreshSeconds = 3600;
}

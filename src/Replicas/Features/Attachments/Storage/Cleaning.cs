using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Parts;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

/// <summary>Garbage collector for attachments that no object refers to. In case of doubt it deletes nothing, because the file may be the only copy.</summary>
internal sealed class Cleaning(KeeperSetup setup, Turns turns, KeptRecords records, NamingObjects names, Wants wants, StoreSearch search)
{
    private IJournal Journal => setup.Journal;

    private long Now => setup.Time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The attachments that this process is currently adding. Any thread may use the dictionary.</summary>
    public ConcurrentDictionary<ContentHash, bool> Adding { get; } = [];

    /// <summary>Whether the app has added attachments, and so may hold references that it has not yet written to an object.</summary>
    public bool HasAdded { get; set; }

    /// <summary>Scans the objects that have new references. The task completes when that scan has ended.</summary>
    public required Func<Task> CatchUpAsync { get; init; }

    /// <summary>
    /// Makes the attachment records match the store, and deletes attachments that a killed process left incomplete. Returns true if a record was wrong.
    /// </summary>
    public async Task<bool> MendNotesAsync(LookPace pace)
    {
        var counts = Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
        var noted = records.All();
        var wrong = noted.Where(record => record.Pieces is null || counts.GetValueOrDefault(record.Id) != record.Here + 1).Select(record => record.Id);
        // An attachment lacks a record if it came from an archive, or was downloaded just before a crash.
        var unnoted = records.Stored.Except(noted.Select(record => record.Id));
        bool wasWrong = false;
        foreach (var id in wrong.Concat(unnoted).ToList())
        {
            await pace.After(1);
            var old = records.Find(id);
            bool isOfOthers = old is null && setup.IsHosted(id) && !names.IsNamed(id);
            if (isOfOthers || Adding.ContainsKey(id) || wants.Find(id) is { Running: not null }) continue;
            var record = records.AsStored(id, old);
            // Adding was interrupted, so no app has received a reference to this incomplete attachment.
            if (old is { Pieces: null } && record is not { IsWhole: true })
            {
                if (!setup.IsShared || Now - old.Used > AddingSecondsMax) await turns.Back(DeleteAsync(id));
            }
            else if (record is not null) records.Put(record);
            else if (old is not null) records.Forget(id);
            wasWrong |= record != old;
        }
        return wasWrong;
    }

    /// <summary>
    /// Counts one more day for each unreferenced attachment, and deletes those that reach the limit. Call it after all marked objects were scanned.
    /// </summary>
    public async Task CountAsync(LookPace pace)
    {
        ForgetDropped();
        var due = new List<ContentHash>();
        foreach (var id in Unnamed().Select(record => record.Id))
        {
            await pace.After(1);
            if (records.Find(id) is not { } record || names.IsNamed(id) || wants.IsOpen(id) || IsInDoubt(record)) continue;
            if (record.Looked > Now) records.Put(record with { Looked = Now });   // The clock was set back.
            if (Now - Math.Max(record.Looked, record.Used) < LookSecondsMin) continue;
            if (record.Looks + 1 >= setup.Settings.KeepDays) due.Add(id);
            else records.Put(record with { Looks = record.Looks + 1, Looked = Now });
        }
        await turns.Back(DeleteUnnamedAsync(due, pace));
    }

    /// <summary>Deletes the unreferenced attachments now. Call it after all marked objects were scanned.</summary>
    public async Task<FreedAttachments> FreeAsync(LookPace pace)
    {
        ForgetDropped();
        bool mayBeHeld = HasAdded || setup.IsShared;
        var unnamed = Unnamed();
        List<ContentHash> fresh = [.. unnamed.Where(record => mayBeHeld && IsFresh(record)).Select(record => record.Id)];
        // Search the history too, because a reference may have been added and removed between two scans.
        var held = fresh.Except(await turns.Back(search.EverStoredAsync(fresh, pace)));
        return await turns.Back(DeleteUnnamedAsync([.. unnamed.Select(record => record.Id).Except(held)], pace));

        bool IsFresh(KeptRecord record) => record.By.Count == 0 && Now - record.Used < FreshSeconds;
    }

    /// <summary>
    /// Deletes an attachment and its record. If this node hosts the attachment as a relay, only the record is deleted, and the relay's retention rules apply.
    /// </summary>
    public async Task DeleteAsync(ContentHash id)
    {
        if (!setup.IsHosted(id) && Journal.Contains(id, id) && !records.IsOtherObject(id)) await turns.Back(setup.DropAsync(id));
        records.Forget(id);
    }

    private List<KeptRecord> Unnamed()
    {
        var named = names.All.SelectMany(obj => obj.Named.Keys).ToHashSet();
        return [.. records.All().Where(record => record.Pieces is not null && !named.Contains(record.Id))];
    }

    // Markers, counts and in-memory indexes only speed up routine scans. Before a deletion none of them is trusted, and the whole store is read.
    private async Task<FreedAttachments> DeleteUnnamedAsync(List<ContentHash> ids, LookPace pace)
    {
        var freed = new FreedAttachments(0, 0, 0);
        if (ids.Count == 0) return freed;
        var before = ids.ToDictionary(id => id, id => records.Find(id)?.Used);
        HashSet<ContentHash> met = [], withTexts = [];
        bool isSearched = await turns.Back(search.MarkAllAsync(ids, withTexts, pace));
        foreach (var obj in NamingMarks.In(Journal).Union(withTexts))
        {
            var naming = await turns.Back(setup.IsOfOthers(obj) || withTexts.Contains(obj) ? names.ReadOnlyAsync(obj, ids) : names.LookAtAsync(obj, ids));
            met.UnionWith(naming.Met.Concat(naming.Ids));
            await pace.After(naming.Work);
        }
        foreach (var id in ids)
        {
            await turns.Back(CatchUpAsync());
            if (records.Find(id) is not { } record || record.Used != before[id] || names.IsNamed(id) || wants.IsOpen(id)) continue;
            if (met.Contains(id)) records.Put(record with { Looks = 0, Looked = Now });
            else if (!isSearched || IsInDoubt(record)) freed = freed with { InDoubt = freed.InDoubt + 1 };
            else
            {
                long bytes = Journal.BytesOf(id);
                await turns.Back(DeleteAsync(id));
                if (!Journal.Contains(id, id)) freed = freed with { Count = freed.Count + 1, Bytes = freed.Bytes + Math.Min(bytes, BytesOf(record)) };
            }
        }
        return freed;

        static long BytesOf(KeptRecord record) => (long)record.Here * Pieces.SealedBytes;
    }

    // Returns whether an object that cannot be read in full may refer to the attachment. If no reference was ever seen, any marked object may have one.
    // Partial copies are ignored in that case, because they would otherwise prevent the deletion of all such attachments forever.
    private bool IsInDoubt(KeptRecord record)
    {
        var damaged = Journal.Quarantine.Select(one => one.ObjectId).ToHashSet();
        var objects = record.By.Count > 0 ? record.By : NamingMarks.In(Journal).Where(id => !IsPart(id) && !setup.IsOfOthers(id));
        return objects.Any(id => damaged.Contains(id) || (IsHere(id) && names.Find(id) is not { IsWhole: true }));
    }

    private void ForgetDropped()
    {
        var damaged = Journal.Quarantine.Select(one => one.ObjectId).ToHashSet();
        foreach (var id in NamingMarks.In(Journal).Where(id => !IsHere(id) && !damaged.Contains(id))) NamingMarks.Forget(Journal, id);
    }

    private bool IsHere(ContentHash id) => Journal.Contains(id, id) || IsPart(id);

    private bool IsPart(ContentHash id) => new StoredPart(Journal, id).Terms is not null;

    private const long LookSecondsMin = 20 * 3600, AddingSecondsMax = 24 * 3600, FreshSeconds = 3600;
}

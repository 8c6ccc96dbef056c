using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Types.Text;

namespace Hhs.Replicas;

/// <summary>
/// Searches the whole store for objects that refer to attachments but lack the marker that makes scans read them.
/// Objects written by an earlier release lack it, for example.
/// </summary>
/// <remarks>
/// It reads the store directly, so passivated objects stay unloaded. It runs once for each store, and again before attachments are deleted.
/// </remarks>
internal sealed class StoreSearch(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records)
{
    private IJournal Journal => setup.Journal;

    /// <summary>Whether the one-time search of this store for objects with attachment references has yet to finish.</summary>
    public bool IsPending => NextObjectNumber != Done;

    // The number of the first object that has not been searched.
    // It is saved so that the search resumes after a restart, because a single run of the app may be too short for all objects.
    private long NextObjectNumber
    {
        get => Journal.TryGetSetting(StoreKeys.AttachmentSearch, out var next) && next.Length == sizeof(long) ? BitConverter.ToInt64(next.Span) : 0;
        set
        {
            try
            {
                Journal.PutSetting(StoreKeys.AttachmentSearch, BitConverter.GetBytes(value));
            }
            // Ignore a failure to save the progress, so that attachments can be listed even if the store is full. The search is then repeated next time.
            catch (JournalException)
            {
            }
        }
    }

    /// <summary>Marks the search as finished if the store is new. This release flags each object itself, so a later search would find nothing.</summary>
    public static void SkipIfEmpty(IJournal journal)
    {
        if (journal.TryGetSetting(StoreKeys.AttachmentSearch, out _) || journal.HasObjects) return;
        journal.PutSetting(StoreKeys.AttachmentSearch, BitConverter.GetBytes(Done));
    }

    /// <summary>
    /// Finishes the one-time search for objects with attachment references, and flags them for scanning.
    /// It skips objects that this node only hosts as a relay.
    /// </summary>
    public async Task CatchUpAsync(ScanThrottle throttle)
    {
        if (!IsPending) return;
        var (attachments, saved) = (records.StoredIds, queue.Now);
        foreach (var (number, id) in Journal.ReplicatedObjectsFrom(NextObjectNumber))
        {
            await throttle.AfterWork(ObjectWork);
            if (attachments.Contains(id) || setup.IsOnlyHosted(id)) continue;
            await queue.Resume(MarkAsync(id, new([]), throttle));
            if (queue.Now - saved < SaveInterval) continue;
            (NextObjectNumber, saved) = (Math.Max(NextObjectNumber, number + 1), queue.Now);
        }
        MarkPartialCopies();
        NextObjectNumber = Done;
    }

    /// <summary>
    /// Searches the history of every object for attachment references and for the given ids.
    /// An object with a match is flagged for scanning. Returns false if a damaged object could not be searched.
    /// </summary>
    /// <param name="searchedIds">The ids to search for.</param>
    /// <param name="withTexts">
    /// Receives the unflagged objects that contain a collaborative text, and the unflagged groups.
    /// The caller must query those, because an id in a text can be split over several entries, and only a running group can decrypt its items.
    /// </param>
    /// <param name="throttle">The throttle for the search.</param>
    public async Task<bool> MarkAllAsync(IReadOnlyList<ContentHash> searchedIds, ISet<ContentHash> withTexts, ScanThrottle throttle)
    {
        var (attachments, finder, isFullyRead) = (records.StoredIds, new ReferenceFinder(searchedIds), true);
        foreach (var id in Journal.ReplicatedObjects().Select(stored => stored.ObjectId).Where(id => !attachments.Contains(id)))
        {
            await throttle.AfterWork(ObjectWork);
            isFullyRead &= await queue.Resume(MarkAsync(id, finder, throttle, withTexts));
        }
        MarkPartialCopies();
        return isFullyRead;
    }

    /// <summary>
    /// Returns those of the given attachment ids that occur in any entry, old or new, of the objects that are flagged as containing references.
    /// Entries that the app's server has refused count too.
    /// </summary>
    public async Task<HashSet<ContentHash>> FindInHistoryAsync(IReadOnlyList<ContentHash> ids, ScanThrottle throttle)
    {
        var finder = new ReferenceFinder(ids);
        foreach (var id in ids.Count == 0 ? [] : ReferenceMarkers.MarkedObjects(Journal))
            await queue.Resume(ReadAsync(id, payload => finder.SearchPayload(payload.Span), () => finder.FoundIds.Count == ids.Count, throttle));
        return [.. finder.FoundIds, .. ids.Where(id => RefusedReferences.IsMarked(Journal, id))];
    }

    /// <summary>Returns those of the given attachment ids that occur in a refused write which is not dismissed, or that the server still needs.</summary>
    public HashSet<ContentHash> FindInRefusedWrites(IReadOnlyList<ContentHash> ids)
    {
        var settings = Journal.Settings(RefusedReferences.WritesPrefix).Concat(Journal.Settings(RefusedReferences.MissingPrefix));
        var writes = settings.Select(setting => Encoding.UTF8.GetString(setting.Value.Span)).ToList();
        return [.. ids.Where(id => writes.Exists(json => json.Contains(id.ToString(), StringComparison.Ordinal)))];
    }

    /// <summary>Searches all stored payloads of an object whose type is unknown to this device.</summary>
    public static async Task SearchLogAsync(IJournal journal, ContentHash id, ReferenceFinder finder, ScanThrottle throttle)
    {
        foreach (var payload in PayloadsOf(journal, id))
        {
            finder.SearchPayload(payload.Span);
            await throttle.AfterWork(1);
        }
    }

    /// <summary>Yields the payloads of a private object. It decrypts them on demand, so that the search's pauses also divide that work.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> PayloadsOf(MemberView view)
    {
        if (view.Create is null) yield break;
        int next = 0;
        DecryptedContents contents;
        do
        {
            contents = view.ReadSome(StepEntries);
            while (next < contents.Log.Count) yield return contents.Object!.Scope.TextOf(next++);
        }
        while (contents.Backlog > 0);
    }

    // Flags every partial copy as possibly containing attachment references, without reading it.
    // Partial copies are few and small, so needless scans cost little.
    private void MarkPartialCopies()
    {
        foreach (var id in StoredPart.All(Journal)) ReferenceMarkers.Set(Journal, id);
    }

    private async Task<bool> MarkAsync(ContentHash id, ReferenceFinder finder, ScanThrottle throttle, ISet<ContentHash>? withTexts = null)
    {
        if (ReferenceMarkers.Has(Journal, id)) return true;
        bool mayHaveReference = false, hasText = false;
        if (!await queue.Resume(ReadAsync(id, Read, () => mayHaveReference, throttle))) return false;
        if (mayHaveReference) ReferenceMarkers.Set(Journal, id);
        else if (hasText || (StoredGroups.IsGroup(Journal, id) && !setup.IsOnlyHosted(id))) withTexts?.Add(id);
        return true;

        void Read(ReadOnlyMemory<byte> payload) =>
            (mayHaveReference, hasText) = (finder.MayHaveAny(payload.Span), hasText || payload.Span.IndexOf(TextTypeId) >= 0);
    }

    // Passes an object's payloads to a callback, decrypted if necessary. Returns false if the object is damaged.
    private async Task<bool> ReadAsync(ContentHash id, Action<ReadOnlyMemory<byte>> read, Func<bool> isEnough, ScanThrottle throttle)
    {
        try
        {
            foreach (var payload in PrivateObjects.IsPrivate(Journal, id) ? DecryptedPayloadsOf(id) : PayloadsOf(Journal, id))
            {
                read(payload);
                if (isEnough()) break;
                await throttle.AfterWork(1);
            }
            return true;
        }
        catch (Exception damage) when (damage is JournalException { Fault: JournalFault.DamagedRecord } or InvalidDataException)
        {
            return false;
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> PayloadsOf(IJournal journal, ContentHash id)
    {
        ContentHash[] entries = [.. journal.ReadIndex(id).Select(entry => entry.Header.Hash)];
        for (int number = 0; number < entries.Length; number++)
        {
            if (journal.TryReadPayload(id, entries[number], number, out var payload)) yield return payload;
        }
    }

    private IEnumerable<ReadOnlyMemory<byte>> DecryptedPayloadsOf(ContentHash id)
    {
        // Skip an encrypted object that this node hosts as a relay, if the node has no user identity.
        // Only members can decrypt an object, and a member needs such an identity.
        if (!Journal.TryGetSetting(StoreKeys.Person, out _) && setup.IsHosted(id)) yield break;
        var replica = ReplicaStorage.Load(id, Journal, new(id, Journal, 0), setup.Types);
        if (replica.Object is not PrivateObject obj) yield break;
        var view = new MemberView(obj, new MemberKeys(Journal, setup.Identity)) { Snapshot = new(Journal.Persistent?.Snapshots) };
        using var payloads = PayloadsOf(view).GetEnumerator();
        while (Journal.Contains(id, id) && payloads.MoveNext()) yield return payloads.Current;
    }

    private const long Done = long.MaxValue;
    private const int StepEntries = 16;
    private const int ObjectWork = 16;   // For throttling, opening one object counts as reading this many entries.
    private static readonly byte[] TextTypeId = Encoding.UTF8.GetBytes(TextType.Id);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(10);
}

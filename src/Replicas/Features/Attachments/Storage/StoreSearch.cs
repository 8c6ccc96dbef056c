using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Attachments;

/// <summary>Search of the whole store for objects that have references but no marker, such as objects written by an earlier release.</summary>
/// <remarks>It reads the store directly, so passivated objects stay unloaded. It runs once for each store, and again before each deletion.</remarks>
internal sealed class StoreSearch(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records)
{
    private IJournal Journal => setup.Journal;

    /// <summary>Whether the initial search of this store has yet to finish.</summary>
    public bool IsPending => NextObjectNumber != Done;

    // Number of the first object that has not been searched. It is stored because an app may never run long enough to search all objects.
    private long NextObjectNumber
    {
        get => Journal.TryGetSetting(StoreKeys.AttachmentSearch, out var next) && next.Length == sizeof(long) ? BitConverter.ToInt64(next.Span) : 0;
        set
        {
            try
            {
                Journal.PutSetting(StoreKeys.AttachmentSearch, BitConverter.GetBytes(value));
            }
            catch (JournalException)   // Listing files must also work with a full store. The search is then repeated.
            {
            }
        }
    }

    /// <summary>Finishes the initial search. It skips objects that this node only hosts as a relay.</summary>
    public async Task CatchUpAsync(ScanThrottle throttle)
    {
        if (!IsPending) return;
        var (attachments, saved) = (records.StoredIds, queue.Now);
        foreach (var (number, id) in Journal.ObjectsFrom(NextObjectNumber))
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
    /// Marks each object whose history contains a reference or one of the given ids. Returns false if a damaged object could not be searched.
    /// </summary>
    /// <param name="searchedIds">The ids to search for.</param>
    /// <param name="withTexts">
    /// Receives the unmarked objects that contain a shared text, because such a text can contain an id that is split over several entries.
    /// </param>
    /// <param name="throttle">The throttle for the search.</param>
    public async Task<bool> MarkAllAsync(IReadOnlyList<ContentHash> searchedIds, ISet<ContentHash> withTexts, ScanThrottle throttle)
    {
        var (attachments, finder, isFullyRead) = (records.StoredIds, new ReferenceFinder(searchedIds), true);
        foreach (var id in Journal.Objects.Select(stored => stored.ObjectId).Where(id => !attachments.Contains(id)))
        {
            await throttle.AfterWork(ObjectWork);
            isFullyRead &= await queue.Resume(MarkAsync(id, finder, throttle, withTexts));
        }
        MarkPartialCopies();
        return isFullyRead;
    }

    /// <summary>Returns those of the given ids that occur in the history of a marked object.</summary>
    public async Task<HashSet<ContentHash>> FindInHistoryAsync(IReadOnlyList<ContentHash> ids, ScanThrottle throttle)
    {
        var finder = new ReferenceFinder(ids);
        foreach (var id in ids.Count == 0 ? [] : ReferenceMarkers.MarkedObjects(Journal))
            await queue.Resume(ReadAsync(id, payload => finder.SearchPayload(payload.Span), () => finder.FoundIds.Count == ids.Count, throttle));
        return finder.FoundIds;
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

    // Marks all partial copies without reading them, because they are few and small.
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
        else if (hasText) withTexts?.Add(id);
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
        // A relay without a user identity is a member of no object, so it cannot decrypt this one.
        if (!Journal.TryGetSetting(StoreKeys.Person, out _) && setup.IsHosted(id)) yield break;
        var replica = ReplicaStorage.Load(id, Journal, new(id, Journal, 0), setup.Types);
        if (replica.Object is not SealedObject obj) yield break;
        if (new MemberView(obj, new MemberKeys(Journal, setup.Identity)).At(replica.Log.FrontierVersion) is not var (inner, _)) yield break;
        for (int entry = 0; entry < inner.Scope.Log.Count && Journal.Contains(id, id); entry++) yield return inner.Scope.TextOf(entry);
    }

    private const long Done = long.MaxValue;
    private const int ObjectWork = 16;   // Opening an object counts as much work as reading this many entries.
    private static readonly byte[] TextTypeId = Encoding.UTF8.GetBytes(TextType.Id);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(10);
}

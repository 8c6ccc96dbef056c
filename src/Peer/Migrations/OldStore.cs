using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reads the store of an earlier release, without changing its files.</summary>
internal sealed class OldStore : IDisposable
{
    private readonly FileJournal _journal;

    /// <param name="records">The file <c>store.hhs</c>.</param>
    /// <param name="pieces">The file <c>attachments.hhs</c>; null if it is missing.</param>
    public OldStore(IStoreFile records, IStoreFile? pieces)
    {
        var view = new ReadOnlyStoreFile(records);
        _journal = new(view, new ReadOnlyStoreFile(pieces), packing: PackingOptions.Never);
        IsTorn = view.Length < records.Length;
        // A header of zeros looks valid, but no record matches it. The whole store would then be discarded as one torn write.
        if (view.Length == RecordFraming.FileHeaderBytes && records.Length > FirstWriteBytesMax)
            throw new JournalException(JournalFault.Corrupt, "the start of the file is destroyed. Restore a backup, or use a new folder.");
    }

    /// <summary>Whether the file ends with an incomplete or damaged record.</summary>
    public bool IsTorn { get; }

    /// <summary>The objects, in the order in which they were stored.</summary>
    public IEnumerable<ObjectSummary> Objects => _journal.Objects.Where(stored => stored.EntryCount > 0);

    /// <summary>The approximate size of all entries.</summary>
    public long Bytes => Objects.Sum(stored => _journal.BytesOf(stored.ObjectId));

    /// <summary>The losses that are known so far. A damaged piece of an attachment is found only when it is read.</summary>
    public IReadOnlyList<QuarantinedRecord> Damage => _journal.Quarantine;

    /// <summary>The losses that the new store can track: it ends the report of a loss when an entry with that id arrives.</summary>
    public IEnumerable<QuarantinedRecord> MissingEntries => Damage.Where(record => record.Entry is not null);

    /// <summary>Whether <c>store.hhs</c> is damaged, rather than only the pieces of attachments.</summary>
    public bool HasDamagedRecords => Damage.Any(record => !record.Reason.StartsWith("piece ", StringComparison.Ordinal));

    /// <summary>The settings in ordinal order, except those that refer to positions in the old files.</summary>
    public IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings => _journal.Settings("").Where(IsPortable);

    /// <summary>Returns an object's entries in their stored order. An attachment ends before its first damaged piece.</summary>
    public IEnumerable<JournalEntry> EntriesOf(ContentHash id)
    {
        foreach (var (number, entry) in _journal.ReadIndex(id).Index())
        {
            if (!TryReadPayload(id, entry.Header.Hash, number, out var payload)) yield break;
            yield return new(entry.Header, payload, entry.Tags);
        }
    }

    /// <summary>Returns an entry's share of <see cref="Bytes"/>. A piece of an attachment counts as its slot in the file.</summary>
    public static long SizeOf(JournalEntry entry)
    {
        bool isPiece = entry.Header.PrevEntryHashes.Count > 0 && AttachmentPayloads.IsAttachmentJson(entry.Payload);
        return isPiece ? PieceCodec.EncryptedBytes : entry.Payload.Length + entry.Tags.Length + JournalEntry.OverheadBytes;
    }

    public void Dispose() => _journal.Dispose();

    private bool TryReadPayload(ContentHash id, ContentHash entry, int number, out ReadOnlyMemory<byte> payload)
    {
        try
        {
            return _journal.TryReadPayload(id, entry, number, out payload);
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.DamagedRecord)
        {
            payload = default;
            return false;
        }
    }

    private static bool IsPortable(KeyValuePair<string, ReadOnlyMemory<byte>> setting)
    {
        // An unfinished search holds an object's number, and the new store numbers the objects anew. Without the setting, the search starts again.
        if (setting.Key == StoreKeys.AttachmentSearch) return setting.Value.Span.SequenceEqual(BitConverter.GetBytes(SearchFinished));
        return !setting.Key.StartsWith(SlotListPrefix, StringComparison.Ordinal);
    }

    // These values are fixed by the releases that wrote the old stores.
    private const string SlotListPrefix = "piece-places/";
    private const int FirstWriteBytesMax = 128;   // The header and the record of the key fit into this.
    private const long SearchFinished = long.MaxValue;
}

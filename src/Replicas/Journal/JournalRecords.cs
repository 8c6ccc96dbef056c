namespace Hhs.Actors.Journal;

/// <summary>A validated entry in the form that the store takes.</summary>
/// <param name="Header">The entry's hash, payload hash and predecessors. A header computes its own hash, so the three are consistent.</param>
/// <param name="Payload">The payload's JSON text in UTF-8.</param>
/// <param name="Tags">The index keys that the object derived from the entry. They are opaque to the store, and may be empty.</param>
public sealed record JournalEntry(Header Header, ReadOnlyMemory<byte> Payload, ReadOnlyMemory<byte> Tags)
{
    /// <summary>The entry's hash.</summary>
    public ContentHash Entry => Header.Hash;

    /// <summary>The approximate storage cost of a record in addition to its payload and tags: hashes, numbers, checksums and database indexes.</summary>
    internal const int OverheadBytes = 256;
}

/// <summary>Entries of one object to append, in topological order.</summary>
/// <param name="ObjectId">The object's id.</param>
/// <param name="Entries">The entries, each after its predecessors.</param>
/// <param name="Epoch">The epoch that <see cref="IJournal.Acquire"/> returned to the writer.</param>
public sealed record ObjectBatch(ContentHash ObjectId, IReadOnlyList<JournalEntry> Entries, Epoch Epoch = default);

/// <summary>The header and tags (index keys) of a stored entry, without its payload. These are enough to load an object's log.</summary>
public sealed record IndexedEntry(Header Header, ReadOnlyMemory<byte> Tags);

/// <summary>The log of one object, as read from the store.</summary>
/// <param name="Start">The first entries, which are stored in blocks and numbered from 0 without gaps.</param>
/// <param name="Rest">The later entries, which are stored as single records.</param>
internal sealed record StoredLog(StoredLogData Start, IEnumerable<IndexedEntry> Rest)
{
    public static readonly StoredLog Empty = new(StoredLogData.Empty, []);

    /// <summary>Looks up the payload hash of an entry in the blocks. Null if the store does not keep these hashes.</summary>
    public Func<ContentHash, ContentHash?>? FindPayloadHash { get; init; }

    /// <summary>Returns the block of an entry's number, if the store has its payloads in memory. Null if the store offers no blocks.</summary>
    public Func<int, PayloadBlock?>? FindUnpacked { get; init; }
}

/// <summary>The hashes and payloads of consecutive entries. <c>First</c> is the number of the first entry.</summary>
internal sealed record PayloadBlock(int First, ContentHash[] Hashes, ReadOnlyMemory<byte>[] Payloads)
{
    /// <summary>Returns false if the block has another entry at this number, or none.</summary>
    public bool TryRead(ContentHash entry, int number, out ReadOnlyMemory<byte> payload)
    {
        int index = number - First;
        bool isHere = (uint)index < (uint)Hashes.Length && Hashes[index] == entry;
        payload = isHere ? Payloads[index] : default;
        return isHere;
    }
}

/// <summary>A summary of an object in the store.</summary>
/// <param name="ObjectId">The object's id.</param>
/// <param name="EntryCount">The number of the object's usable entries.</param>
/// <param name="Frontier">The heads, which are the entries without a successor. Null if there are more than 64, or if they cannot be read.</param>
public sealed record ObjectSummary(ContentHash ObjectId, long EntryCount, Position? Frontier);

/// <summary>An object's id, with the sequence number that the store assigned to the object.</summary>
public readonly record struct NumberedObject(long Number, ContentHash ObjectId);

/// <summary>A record that is no longer used, because it is damaged or depends on a damaged record.</summary>
/// <param name="ObjectId">The object that the record belongs to.</param>
/// <param name="Entry">The hash under which the record was stored. Null if records are missing and their hashes are unknown.</param>
/// <param name="Reason">One sentence that describes the damage.</param>
public sealed record QuarantinedRecord(ContentHash ObjectId, ContentHash? Entry, string Reason);

/// <summary>The findings from opening a store.</summary>
/// <param name="SchemaVersion">The store's current schema version.</param>
/// <param name="MigratedFrom">The previous schema version if the store was migrated, 0 for a new store, and otherwise null.</param>
/// <param name="Quarantined">The records that were in quarantine when the store was opened.</param>
public sealed record JournalOpening(int SchemaVersion, int? MigratedFrom, IReadOnlyList<QuarantinedRecord> Quarantined)
{
    /// <summary>The path to which a write-ahead log was moved because it did not belong to the store. Null if there was no such log.</summary>
    /// <remarks>This happens when a store that has crashed is replaced with a backup.</remarks>
    public string? LogSetAside { get; init; }
}

/// <summary>The result of <see cref="IJournal.VerifyAll"/>.</summary>
/// <param name="Entries">The number of intact entries.</param>
/// <param name="PayloadBytes">The number of payload bytes that were read.</param>
/// <param name="NewlyQuarantined">The records that this run moved to quarantine.</param>
public sealed record JournalVerification(long Entries, long PayloadBytes, IReadOnlyList<QuarantinedRecord> NewlyQuarantined);

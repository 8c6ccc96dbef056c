using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Reads payloads from the rows and blocks of a SQLite store, and verifies their checksums. Thread-safe.</summary>
/// <param name="connections">The store's connections.</param>
/// <param name="locator">Finds entries in blocks.</param>
/// <param name="cache">The decompressed blocks.</param>
/// <param name="repair">Repairs an object under the journal's write lock, and returns the newly quarantined records.</param>
internal sealed class SqlitePayloadReader(
    SqliteConnections connections,
    SqliteEntryLocator locator,
    UnpackedBlockCache cache,
    Func<SqliteObject, IReadOnlyDictionary<long, string>, List<QuarantinedRecord>> repair)
{
    private readonly BlockReadAhead _readAhead = new();

    /// <summary>
    /// The sequence number that follows the most recently read entry. It predicts the next read, and a wrong prediction costs only one more lookup.
    /// </summary>
    internal long NextNumber { get; private set; }

    /// <summary>
    /// Reads an entry's payload. <paramref name="hint"/> is the entry's likely sequence number, which speeds up the lookup.
    /// Returns false if the entry is not stored.
    /// </summary>
    /// <exception cref="JournalException">The payload is damaged.</exception>
    internal bool TryRead(SqliteObject o, ContentHash entry, long hint, out ReadOnlyMemory<byte> payload)
    {
        if (hint is < 0 or >= RecordCodec.NumbersMax) hint = 0;
        connections.ThrowIfClosed();
        if (cache.TryRead(o.Id, hint, entry, out payload))
        {
            NextNumber = hint + 1;
            return true;
        }
        // The hint missed, so try the position after the previous read.
        // Removing damaged entries leaves gaps in the stored numbers, and the caller's hints are then too low.
        // This second guess lets sequential reads still hit the cache.
        long next = NextNumber;
        if (!cache.TryRead(o.Id, next, entry, out payload) && !TryReadStored(o, entry, hint, out next, out payload)) return false;
        NextNumber = next + 1;
        return true;
    }

    /// <summary>Checks the payload of a row against its checksum and its hash. Returns the kind of damage, or null if it is intact.</summary>
    internal static string? VerifyRow(SqliteSession session, long objectNumber, long place, IndexedEntry entry, out int length)
    {
        length = 0;
        if (!TryFindRow(session, objectNumber, entry.Header.Hash, out long found, out var payload, out var damage) || found != place)
            return "the record is not to be found by its name";
        length = payload.Length;
        if (damage is not null) return damage;
        if (!LiteralReader.TryRead(payload.Span, out var literal, out var why)) return $"the payload cannot be read ({why.Detail})";
        return CanonicalJson.IsHashOf(entry.Header.PayloadHash, literal) ? null : "the payload does not hash to the header's payload hash";
    }

    private bool TryReadStored(SqliteObject o, ContentHash entry, long hint, out long number, out ReadOnlyMemory<byte> payload)
    {
        number = 0;
        for (bool isRetry = false; ; isRetry = true)
        {
            long place;
            string? damage;
            using (var reader = connections.Rent())
            {
                if (!TryFindPayload(reader.Session, o, entry, hint, out place, out payload, out damage)) return false;
            }
            number = RecordCodec.Number(place);
            if (damage is null) return true;
            payload = default;
            // Repair the object. If a whole block is damaged, the affected entries are unknown, so the repair must find them.
            // A repair may succeed without removing any entry. The loop then tries the read once more.
            var damaged = damage == BlockDamage ? SqliteRepair.NoKnownDamage : new Dictionary<long, string> { [place] = damage };
            if (repair(o, damaged).Count > 0 || isRetry)
                throw JournalFaults.Of(JournalFault.DamagedRecord, connections.Path, $"entry {entry} of object {o.Hash}: {damage}");
        }
    }

    private bool TryFindPayload(
        SqliteSession session,
        SqliteObject o,
        ContentHash entry,
        long hint,
        out long place,
        out ReadOnlyMemory<byte> payload,
        out string? damage)
    {
        bool isHintInBlock = hint < o.CompactedBelow;
        bool isAtHint = isHintInBlock && SqliteBlockIndex.IsAt(session, o.Id, hint, entry);
        if (isAtHint && TryReadBlock(session, o, entry, hint, out place, out payload, out damage)) return true;
        if (TryFindRow(session, o.Id, entry, out place, out payload, out damage)) return true;
        if (locator.FindInBlocks(session, o.Id, entry) is not { } number)
        {
            // The hash was not found. Still try the block at the hinted position, because it may hold the entry with a damaged hash.
            return isHintInBlock && TryReadBlock(session, o, entry, hint, out place, out payload, out damage);
        }
        place = RecordCodec.Place(o.Id, number);
        return cache.TryRead(o.Id, number, entry, out payload) || TryReadBlock(session, o, entry, number, out place, out payload, out damage);
    }

    // Reads a payload from the block that covers the sequence number. Returns false if the entry is not there.
    // If the block is damaged, the entry might be in it, so this returns true and sets `damage`.
    private bool TryReadBlock(
        SqliteSession session,
        SqliteObject o,
        ContentHash entry,
        long number,
        out long place,
        out ReadOnlyMemory<byte> payload,
        out string? damage)
    {
        (place, payload, damage) = (RecordCodec.Place(o.Id, number), default, null);
        long generation = cache.Generation;
        var unpacked = _readAhead.Take(session, o.Hash, place, entry, generation);
        if (unpacked is null)
        {
            if (SqliteBlock.At(session, o.Hash, place) is not { } block || (block.IsIntact && !block.Contains(place, entry))) return false;
            if (session.IsDeviceStore) _readAhead.OnRead(session, o.Hash, block, generation);
            unpacked = block.Unpack();
        }
        if (unpacked is null)
        {
            damage = BlockDamage;
            return true;
        }
        if (!unpacked.TryRead(place, entry, out payload)) return false;
        // Do not cache the pieces of an attachment, because they would evict all other blocks.
        if (unpacked.Count == 1 && AttachmentPayloads.IsAttachmentJson(payload)) return true;
        cache.Add(unpacked, generation, dropsScanned: session.IsDeviceStore);
        return true;
    }

    private static bool TryFindRow(
        SqliteSession session,
        long objectNumber,
        ContentHash entry,
        out long place,
        out ReadOnlyMemory<byte> payload,
        out string? damage)
    {
        (place, payload, damage) = (0, default, null);
        Span<byte> hash = stackalloc byte[ContentHash.SizeBytes];
        entry.CopyTo(hash);
        var row = session[
            """
            SELECT e.place, p.body, p.checksum FROM entry_name n JOIN entry e ON e.place = n.place LEFT JOIN payload p ON p.place = n.place
            WHERE n.object = ? AND n.prefix = ? AND e.hash = ?
            """].Bind(objectNumber).Bind(RecordCodec.Prefix(entry)).Bind(hash);
        if (!row.Step()) return false;
        place = row.Integer(0);
        if (row.IsNull(1)) damage = "the payload is missing";
        else
        {
            var body = row.Blob(1);
            if (RecordCodec.PayloadChecksum(place, hash, body) != row.Integer(2)) damage = "the payload does not match its checksum";
            payload = body.ToArray();
        }
        row.Reset();
        return true;
    }

    private const string BlockDamage = "the block that it is in does not match its checksums";
}

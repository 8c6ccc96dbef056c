using Hhs.Model.Hashing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Journal;

/// <summary>Reading payloads, from rows and from blocks.</summary>
public sealed partial class SqliteJournal
{
    // The blocks that were read last, the latest first. Who reads a log in order unpacks each block once.
    private readonly List<UnpackedBlock> _unpacked = [];
    private long _repairs;   // guarded by the list above: what was unpacked before a repair may have gone since

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload) =>
        ((IBlockJournal)this).TryReadPayload(objectId, entry, entry == objectId ? 0 : _readNext, out payload);   // an object is named by its first entry

    // Where somebody who reads without numbers may go on. Being wrong costs a look.
    private long _readNext;

    /// <inheritdoc/>
    bool IBlockJournal.TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        if (!_objects.TryGetValue(objectId, out var o)) return false;
        if (number is < 0 or >= RecordCode.NumbersMax) number = 0;
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (TryReadUnpacked(o.Id, number, entry, out payload))
        {
            _readNext = number + 1;
            return true;
        }
        // Where records are gone, numbers are lower than the places: who reads in order still finds the next.
        long next = _readNext;
        if (!TryReadUnpacked(o.Id, next, entry, out payload) && !TryReadStored(o, entry, number, out next, out payload)) return false;
        _readNext = next + 1;
        return true;
    }

    private bool TryReadUnpacked(long objectNumber, long number, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        long place = RecordCode.Place(objectNumber, number);
        payload = default;
        lock (_unpacked)
        {
            int at = _unpacked.FindIndex(u => u.Has(place));
            if (at < 0) return false;
            var found = _unpacked[at];
            if (at > 0)
            {
                _unpacked.RemoveAt(at);
                _unpacked.Insert(0, found);
            }
            return found.TryRead(place, entry, out payload);
        }
    }

    private bool TryReadStored(StoredObject o, ContentHash entry, long hint, out long number, out ReadOnlyMemory<byte> payload)
    {
        number = 0;
        for (bool again = false; ; again = true)
        {
            long place;
            string? damage;
            using (var reader = Rent())
            {
                if (!TryFindPayload(reader.Session, o, entry, hint, out place, out payload, out damage)) return false;
            }
            number = RecordCode.Number(place);
            if (damage is null) return true;
            payload = default;
            // Which records of a block are damaged is found out by putting it right; it can be none.
            if (Repair(o, damage == BlockDamage ? NoneKnown : new Dictionary<long, string> { [place] = damage }).Count > 0 || again)
                throw JournalFaults.Of(JournalFault.DamagedRecord, _path, $"entry {entry} of object {o.Hash}: {damage}");
        }
    }

    private bool TryFindPayload(
        SqliteSession session,
        StoredObject o,
        ContentHash entry,
        long hint,
        out long place,
        out ReadOnlyMemory<byte> payload,
        out string? damage)
    {
        bool isHintInBlock = hint < o.Folded;
        bool isAtHint = isHintInBlock && SqliteNames.IsAt(session, o.Id, hint, entry);
        if (isAtHint && TryReadBlock(session, o, entry, hint, out place, out payload, out damage)) return true;
        if (TryFindRow(session, o.Id, entry, out place, out payload, out damage)) return true;
        if (_names.Find(session, o.Id, entry) is not { } number)
        {
            // Its name can be what is damaged.
            return isHintInBlock && TryReadBlock(session, o, entry, hint, out place, out payload, out damage);
        }
        place = RecordCode.Place(o.Id, number);
        return TryReadUnpacked(o.Id, number, entry, out payload) || TryReadBlock(session, o, entry, number, out place, out payload, out damage);
    }

    // False if the entry is not at that place; a block that is damaged may have had it there.
    private bool TryReadBlock(
        SqliteSession session,
        StoredObject o,
        ContentHash entry,
        long number,
        out long place,
        out ReadOnlyMemory<byte> payload,
        out string? damage)
    {
        (place, payload, damage) = (RecordCode.Place(o.Id, number), default, null);
        long repairs;
        lock (_unpacked) repairs = _repairs;
        if (SqliteBlock.At(session, o.Hash, place) is not { } block || (block.IsIntact && !block.Has(place, entry))) return false;
        if (block.Unpack() is not { } unpacked)
        {
            damage = BlockDamage;
            return true;
        }
        if (!unpacked.TryRead(place, entry, out payload)) return false;
        if (block.Count == 1 && AttachmentPayloads.IsText(payload)) return true;   // a file would drive out all other blocks
        lock (_unpacked)
        {
            if (repairs != _repairs) return true;
            _unpacked.Insert(0, unpacked);
            int bytes = _unpacked.Sum(u => u.Bytes);
            while (_unpacked.Count > 1 && bytes > UnpackedBytesMax)
            {
                bytes -= _unpacked[^1].Bytes;
                _unpacked.RemoveAt(_unpacked.Count - 1);
            }
        }
        return true;
    }

    private void ForgetUnpacked()
    {
        lock (_unpacked)
        {
            _repairs++;
            _unpacked.Clear();
        }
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
            """].Bind(objectNumber).Bind(RecordCode.Prefix(entry)).Bind(hash);
        if (!row.Step()) return false;
        place = row.Integer(0);
        if (row.IsNull(1)) damage = "the payload is missing";
        else
        {
            var body = row.Blob(1);
            if (RecordCode.PayloadChecksum(place, hash, body) != row.Integer(2)) damage = "the payload does not match its checksum";
            payload = body.ToArray();
        }
        row.Reset();
        return true;
    }

    private const string BlockDamage = "the block that it is in does not match its checksums";
    private const int UnpackedBytesMax = 32 << 20;   // a map of 100,000 items, which are read in the order of their keys
}

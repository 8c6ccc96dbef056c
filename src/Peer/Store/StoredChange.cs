using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Packing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Store;

/// <summary>A change of the store, which is the body of one record in the file.</summary>
internal abstract record StoredChange
{
    private StoredChange() { }   // The constructor is private, so the nested records are the only kinds.

    /// <summary>The entries of one commit.</summary>
    public sealed record Entries(IReadOnlyList<ObjectBatch> Batches) : StoredChange
    {
        /// <summary>The changes of attachments. They are written after the batches, where earlier releases stop reading.</summary>
        public IReadOnlyList<PieceRun> Runs { get; init; } = [];
    }

    /// <summary>A new value of a setting. A null value removes the setting.</summary>
    public sealed record Setting(string Name, ReadOnlyMemory<byte>? Value) : StoredChange;

    /// <summary>The deletion of an object.</summary>
    public sealed record Dropped(ContentHash ObjectId) : StoredChange;

    /// <summary>The entries that were lost through damage. A compacted file needs this record, because it no longer contains the damaged records.</summary>
    public sealed record Missing(IReadOnlyList<(ContentHash ObjectId, ContentHash Entry)> Ids) : StoredChange;

    /// <summary>Serializes the change as a complete record, including its header.</summary>
    public byte[] ToRecord(FileRecord format)
    {
        var to = new JsonBuffer();
        to.Add(new byte[FileRecord.HeadBytes]);
        switch (this)
        {
            case Entries(var batches) { Runs: var runs }:
                to.Add(EntriesKind);
                Varint.Write(batches.Count, to);
                foreach (var batch in batches)
                {
                    to.AddHash(batch.ObjectId);
                    Varint.Write(batch.Entries.Count, to);
                    foreach (var entry in batch.Entries) Put(entry, to);
                }
                foreach (var run in runs) Put(run, to);
                break;
            case Setting(var name, var value):
                to.Add(value is null ? RemovedKind : SettingKind);
                to.AddCounted(Encoding.UTF8.GetBytes(name));
                if (value is { } bytes) to.AddCounted(bytes.Span);
                break;
            case Dropped(var id):
                to.Add(DroppedKind);
                to.AddHash(id);
                break;
            case Missing(var ids):
                to.Add(MissingKind);
                Varint.Write(ids.Count, to);
                foreach (var (objectId, entry) in ids)
                {
                    to.AddHash(objectId);
                    to.AddHash(entry);
                }
                break;
        }
        byte[] record = to.Written.ToArray();
        format.Seal(record);
        return record;
    }

    /// <summary>Parses the body of a record. Returns null if this release does not know the kind of record.</summary>
    /// <exception cref="InvalidDataException">The body is malformed. If its checksum was right, it was written incorrectly.</exception>
    public static StoredChange? Read(ReadOnlyMemory<byte> body)
    {
        var reader = new Reader(body);
        switch (reader.Byte())
        {
            case EntriesKind:
                var batches = new ObjectBatch[reader.Count()];
                for (int i = 0; i < batches.Length; i++)
                {
                    var id = reader.Hash();
                    var entries = new JournalEntry[reader.Count()];
                    for (int k = 0; k < entries.Length; k++) entries[k] = reader.Entry();
                    batches[i] = new(id, entries);
                }
                var runs = new List<PieceRun>();
                while (!reader.IsAtEnd) runs.Add(reader.Run());
                return new Entries(batches) { Runs = runs };
            case SettingKind: return new Setting(Encoding.UTF8.GetString(reader.Bytes().Span), reader.Bytes());
            case RemovedKind: return new Setting(Encoding.UTF8.GetString(reader.Bytes().Span), null);
            case DroppedKind: return new Dropped(reader.Hash());
            case MissingKind:
                var missing = new (ContentHash, ContentHash)[reader.Count()];
                for (int i = 0; i < missing.Length; i++) missing[i] = (reader.Hash(), reader.Hash());
                return new Missing(missing);
            default: return null;
        }
    }

    private static void Put(JournalEntry entry, JsonBuffer to)
    {
        to.AddHash(entry.Entry);
        to.AddHash(entry.Header.PayloadHash);
        Varint.Write(entry.Header.PrevEntryHashes.Count, to);
        foreach (var prev in entry.Header.PrevEntryHashes) to.AddHash(prev);
        to.AddCounted(entry.Tags.Span);
        to.AddCounted(entry.Payload.Span);
    }

    // The layout: the id; 1 and the create entry, or 0; the index of the first piece; the number of pieces;
    // the slot and length of each piece; the hash of the last entry.
    private static void Put(PieceRun run, JsonBuffer to)
    {
        to.AddHash(run.Id);
        to.Add((byte)(run.Create is null ? 0 : 1));
        if (run.Create is { } create) Put(create, to);
        Varint.Write(run.First, to);
        Varint.Write(run.Slots.Count, to);
        foreach (var (number, length) in run.Slots)
        {
            Varint.Write(number, to);
            Varint.Write(length, to);
        }
        to.AddHash(run.Last);
    }

    private const byte EntriesKind = 1, SettingKind = 2, RemovedKind = 3, DroppedKind = 4, MissingKind = 5;

    private struct Reader(ReadOnlyMemory<byte> body)
    {
        private ReadOnlyMemory<byte> _rest = body;

        public readonly bool IsAtEnd => _rest.IsEmpty;

        public byte Byte() => Take(1).Span[0];

        // Each counted item takes at least one byte, so a larger count is rejected before an array is allocated.
        public int Count() => Number() is var count && count <= _rest.Length ? count : throw Wrong();

        private int Number()
        {
            var span = _rest.Span;
            if (!Varint.TryTake(ref span, out int value)) throw Wrong();
            _rest = _rest[^span.Length..];
            return value;
        }

        public ContentHash Hash() => ContentHash.FromDigest(Take(ContentHash.SizeBytes).Span);

        public ReadOnlyMemory<byte> Bytes() => Take(Number());

        public JournalEntry Entry()
        {
            ContentHash name = Hash(), payload = Hash();
            var prev = new ContentHash[Count()];
            for (int i = 0; i < prev.Length; i++) prev[i] = Hash();
            var tags = Bytes();
            return new(new Header(payload, Position.Of(prev), name), Bytes(), tags);
        }

        public PieceRun Run()
        {
            var (id, create, first, slots) = (Hash(), Byte() == 0 ? null : Entry(), Number(), new Slot[Count()]);
            for (int i = 0; i < slots.Length; i++) slots[i] = new(Number(), Number());
            if (slots.Any(slot => slot.Length > Pieces.SealedBytes) || (create is not null && !PieceChain.IsCreate(id, create))) throw Wrong();
            return new(id, create, first, slots, Hash());
        }

        private ReadOnlyMemory<byte> Take(int count)
        {
            if (count > _rest.Length) throw Wrong();
            var taken = _rest[..count];
            _rest = _rest[count..];
            return taken;
        }

        private static InvalidDataException Wrong() => new("a record of the store ends too early");
    }
}

using System.Runtime.InteropServices;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>A change of the store, which is the body of one record in the file.</summary>
internal closed record StoredChange
{
    /// <summary>The entries of one commit.</summary>
    public sealed record Entries(IReadOnlyList<ObjectBatch> Batches) : StoredChange
    {
        /// <summary>
        /// The attachment changes in this commit. They are serialized after the batches, so that older releases, which read only the batches, ignore them.
        /// </summary>
        public IReadOnlyList<PieceRun> Runs { get; init; } = [];
    }

    /// <summary>A new value of a setting. A null value removes the setting.</summary>
    public sealed record Setting(string Name, ReadOnlyMemory<byte>? Value) : StoredChange;

    /// <summary>The replacement of some entries of an object, together with settings.</summary>
    public sealed record Replaced(LogReplacement Replacement) : StoredChange;

    /// <summary>The deletion of an object.</summary>
    public sealed record Dropped(ContentHash ObjectId) : StoredChange;

    /// <summary>The entries that were lost through damage. A catalog needs this record, because it replaces the damaged records.</summary>
    public sealed record Missing(IReadOnlyList<(ContentHash ObjectId, ContentHash Entry)> Ids) : StoredChange;

    /// <summary>A lost entry whose id is one of several. Only a catalog has this record.</summary>
    public sealed record MissingOneOf(ContentHash ObjectId, IReadOnlyList<ContentHash> PossibleIds) : StoredChange;

    /// <summary>The place of a private object's snapshot. Only a catalog has this record.</summary>
    public sealed record Snapshot(ContentHash ObjectId, Extent[] Extents) : StoredChange;

    /// <summary>Serializes the change as a complete record, including its header.</summary>
    public byte[] ToRecord(RecordFraming format)
    {
        var buffer = new JsonBuffer();
        buffer.Add(new byte[RecordFraming.HeaderBytes]);
        WriteBody(buffer);
        byte[] record = buffer.Written.ToArray();
        format.WriteHeader(record);
        return record;
    }

    public void WriteBody(JsonBuffer buffer)
    {
        switch (this)
        {
            case Entries(var batches) { Runs: var runs }:
                buffer.Add(EntriesKind);
                Varint.Write(batches.Count, buffer);
                foreach (var batch in batches)
                {
                    buffer.AddHash(batch.ObjectId);
                    Varint.Write(batch.Entries.Count, buffer);
                    foreach (var entry in batch.Entries) Write(entry, buffer);
                }
                foreach (var run in runs) Write(run, buffer);
                break;
            case Setting(var name, var value):
                buffer.Add(value is null ? RemovedKind : SettingKind);
                buffer.AddLengthPrefixed(Encoding.UTF8.GetBytes(name));
                if (value is { } bytes) buffer.AddLengthPrefixed(bytes.Span);
                break;
            case Replaced(var replacement):
                buffer.Add(ReplacedKind);
                Write(replacement, buffer);
                break;
            case Dropped(var id):
                buffer.Add(DroppedKind);
                buffer.AddHash(id);
                break;
            case Snapshot(var id, var extents):
                buffer.Add(SnapshotKind);
                buffer.AddHash(id);
                buffer.AddLengthPrefixed(MemoryMarshal.AsBytes(extents.AsSpan()));
                break;
            case Missing(var ids):
                buffer.Add(MissingKind);
                Varint.Write(ids.Count, buffer);
                foreach (var (objectId, entry) in ids)
                {
                    buffer.AddHash(objectId);
                    buffer.AddHash(entry);
                }
                break;
            case MissingOneOf(var objectId, var possibleIds):
                buffer.Add(MissingOneOfKind);
                buffer.AddHash(objectId);
                Varint.Write(possibleIds.Count, buffer);
                foreach (var entry in possibleIds) buffer.AddHash(entry);
                break;
        }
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
            case ReplacedKind: return new Replaced(reader.Replacement());
            case DroppedKind: return new Dropped(reader.Hash());
            case SnapshotKind: return new Snapshot(reader.Hash(), MemoryMarshal.Cast<byte, Extent>(reader.Bytes().Span).ToArray());
            case MissingKind:
                var missing = new (ContentHash, ContentHash)[reader.Count()];
                for (int i = 0; i < missing.Length; i++) missing[i] = (reader.Hash(), reader.Hash());
                return new Missing(missing);
            case MissingOneOfKind:
                var (objectId, possibleIds) = (reader.Hash(), new ContentHash[reader.Count()]);
                for (int i = 0; i < possibleIds.Length; i++) possibleIds[i] = reader.Hash();
                return new MissingOneOf(objectId, possibleIds);
            default: return null;
        }
    }

    private static void Write(JournalEntry entry, JsonBuffer buffer)
    {
        buffer.AddHash(entry.Entry);
        buffer.AddHash(entry.Header.PayloadHash);
        Varint.Write(entry.Header.PrevEntryHashes.Count, buffer);
        foreach (var prev in entry.Header.PrevEntryHashes) buffer.AddHash(prev);
        buffer.AddLengthPrefixed(entry.Tags.Span);
        buffer.AddLengthPrefixed(entry.Payload.Span);
    }

    private static void Write(LogReplacement replacement, JsonBuffer buffer)
    {
        buffer.AddHash(replacement.ObjectId);
        Varint.Write(replacement.Removed.Count, buffer);
        foreach (var entry in replacement.Removed) buffer.AddHash(entry);
        Varint.Write(replacement.Added.Count, buffer);
        foreach (var entry in replacement.Added) Write(entry, buffer);
        Varint.Write(replacement.Settings.Count, buffer);
        foreach (var (name, value) in replacement.Settings)
        {
            buffer.AddLengthPrefixed(Encoding.UTF8.GetBytes(name));
            buffer.Add(value is null ? RemovedKind : SettingKind);
            if (value is not null) buffer.AddLengthPrefixed(value);
        }
        foreach (var id in replacement.Dropped) buffer.AddHash(id);
    }

    // Serializes one attachment change. The fields, in order: the attachment's id; a flag byte, followed by the create entry if the flag is
    // 1; the index of the first piece; the number of pieces; the slot and length of each piece; the hash of the last entry.
    private static void Write(PieceRun run, JsonBuffer buffer)
    {
        buffer.AddHash(run.Id);
        buffer.Add((byte)(run.Create is null ? 0 : 1));
        if (run.Create is { } create) Write(create, buffer);
        Varint.Write(run.First, buffer);
        Varint.Write(run.Slots.Count, buffer);
        foreach (var (number, length) in run.Slots)
        {
            Varint.Write(number, buffer);
            Varint.Write(length, buffer);
        }
        buffer.AddHash(run.Last);
    }

    private const byte EntriesKind = 1, SettingKind = 2, RemovedKind = 3, DroppedKind = 4, MissingKind = 5, ReplacedKind = 6, MissingOneOfKind = 7;
    private const byte SnapshotKind = 8;

    private struct Reader(ReadOnlyMemory<byte> body)
    {
        private ReadOnlyMemory<byte> _rest = body;

        public readonly bool IsAtEnd => _rest.IsEmpty;

        public byte Byte() => Take(1).Span[0];

        // Reads the number of items that follow. Each item takes at least one byte, so a count above the remaining bytes is rejected before
        // it can cause a huge allocation.
        public int Count() => Number() is var count && count <= _rest.Length ? count : throw Malformed();

        private int Number()
        {
            var span = _rest.Span;
            if (!Varint.TryTake(ref span, out int value)) throw Malformed();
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

        public LogReplacement Replacement()
        {
            var (id, removed) = (Hash(), new HashSet<ContentHash>());
            for (int left = Count(); left > 0; left--) removed.Add(Hash());
            var added = new JournalEntry[Count()];
            for (int i = 0; i < added.Length; i++) added[i] = Entry();
            var settings = new (string, byte[]?)[Count()];
            for (int i = 0; i < settings.Length; i++) settings[i] = (Encoding.UTF8.GetString(Bytes().Span), Byte() == RemovedKind ? null : Bytes().ToArray());
            var dropped = new List<ContentHash>();
            while (!IsAtEnd) dropped.Add(Hash());
            return new(id, removed, added, settings) { Dropped = dropped };
        }

        public PieceRun Run()
        {
            var (id, create, first, slots) = (Hash(), Byte() == 0 ? null : Entry(), Number(), new Slot[Count()]);
            for (int i = 0; i < slots.Length; i++) slots[i] = new(Number(), Number());
            if (slots.Any(slot => slot.Length > PieceCodec.EncryptedBytes) || (create is not null && !PieceChain.IsCreate(id, create))) throw Malformed();
            return new(id, create, first, slots, Hash());
        }

        private ReadOnlyMemory<byte> Take(int count)
        {
            if (count > _rest.Length) throw Malformed();
            var taken = _rest[..count];
            _rest = _rest[count..];
            return taken;
        }

        private static InvalidDataException Malformed() => new("a record of the store ends too early");
    }
}

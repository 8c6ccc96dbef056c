using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Packing;

namespace Hhs.Actors.Journal;

/// <summary>One row of the table of blocks: consecutive records of an object, packed together.</summary>
/// <remarks>
/// Each part has a checksum, which covers its object, place and size too. Payload hashes are not stored: they follow from the payloads.
/// Names are stored although they follow from the payloads, or opening a million entries would hash a million payloads. Blocks of 1,024 would save at most
/// a tenth, and one payload would cost the unpacking of a thousand. Blocks from the first entry on would have each write rewrite one (decision 052).
/// </remarks>
internal sealed class SqliteBlock
{
    private readonly SqliteSession _session;
    private readonly byte[] _names, _links, _texts;
    private readonly int _textBytes;
    private readonly bool _namesIntact, _linksIntact, _textsIntact;

    /// <summary>Takes the current row of a query that begins with <see cref="All"/>.</summary>
    private SqliteBlock(SqliteSession session, SqliteStatement row, ContentHash objectId)
    {
        (_session, Place) = (session, row.Integer(0));
        long bytes = row.Integer(1), textBytes = row.Integer(2);
        (_names, _links, _texts) = (row.Blob(5).ToArray(), row.Blob(6).ToArray(), row.Blob(8).ToArray());
        Count = _names.Length / ContentHash.SizeBytes;
        _textBytes = (int)Math.Clamp(textBytes, 0, int.MaxValue);
        _namesIntact = IsIntact(BlockPart.Names, _names, row.Integer(3));
        _linksIntact = IsIntact(BlockPart.Links, _links, row.Integer(4));
        _textsIntact = IsIntact(BlockPart.Texts, _texts, row.Integer(7));

        bool IsIntact(BlockPart part, ReadOnlySpan<byte> text, long checksum) =>
            RecordCode.BlockChecksum(objectId, Place, (long)part, part == BlockPart.Texts ? textBytes : bytes, text) == checksum;
    }

    internal long Place { get; }

    internal int Count { get; }

    internal long Number => RecordCode.Number(Place);

    /// <summary>Whether every part matches its checksum.</summary>
    internal bool IsIntact => _namesIntact && _linksIntact && _textsIntact;

    /// <summary>Whether an entry of that name is at a place of this block.</summary>
    internal bool Has(long place, ContentHash entry) => place >= Place && place < Place + Count && NameOf((int)(place - Place)) == entry;

    /// <summary>The blocks of an object from a number on.</summary>
    internal static IEnumerable<SqliteBlock> Read(SqliteSession session, long objectNumber, ContentHash objectId, long from)
    {
        var rows = session[$"SELECT {All} FROM block WHERE place >= ? AND place < ? ORDER BY place"]
            .Bind(RecordCode.Place(objectNumber, from)).Bind(RecordCode.Place(objectNumber + 1, 0));
        while (rows.Step()) yield return new(session, rows, objectId);
    }

    /// <summary>The block that has a place; null if it is in none.</summary>
    internal static SqliteBlock? At(SqliteSession session, ContentHash objectId, long place)
    {
        var row = session[$"SELECT {All} FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1"]
            .Bind(place).Bind(place - RecordCode.Number(place));
        if (!row.Step()) return null;
        // The texts lie on pages of their own, which are not read for nothing.
        var block = row.Integer(0) + (row.Blob(5).Length / ContentHash.SizeBytes) > place ? new SqliteBlock(session, row, objectId) : null;
        row.Reset();
        return block;
    }

    /// <summary>Where the block begins that has a place; null if it is in none.</summary>
    internal static long? PlaceOf(SqliteSession session, long place)
    {
        var row = session["SELECT place, length(names) / 32 FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1"]
            .Bind(place).Bind(place - RecordCode.Number(place));
        if (!row.Step()) return null;
        long? found = row.Integer(0) + row.Integer(1) > place ? row.Integer(0) : null;
        row.Reset();
        return found;
    }

    /// <summary>Stores records as one block.</summary>
    /// <param name="session">Where to.</param>
    /// <param name="objectId">The object.</param>
    /// <param name="place">Of the first record.</param>
    /// <param name="records">In the order of their places, which have no gaps.</param>
    /// <param name="earlier">
    /// How many places before the first record an entry is; less than 0 if it is not before. Payloads that mention the entry store that in place of its name.
    /// </param>
    internal static void Write(
        SqliteSession session,
        ContentHash objectId,
        long place,
        IReadOnlyList<LooseRecord> records,
        Func<ContentHash, int>? earlier = null)
    {
        int textBytes = records.Sum(r => r.Payload.Length), tagBytes = records.Sum(r => r.Tags.Length);
        long bytes = (long)textBytes + tagBytes + records.Sum(r => r.Prev.Length + JournalEntry.OverheadBytes);
        byte[] names = new byte[records.Count * ContentHash.SizeBytes];
        var links = new LinksWriter(tagBytes + (4 * records.Count));
        var packer = new TextPacker(records.Count) { Earlier = earlier };
        if (records.Count > 1) packer.Reserve(textBytes + records.Count);
        for (int i = 0; i < records.Count; i++)
        {
            var record = records[i];
            record.Entry.CopyTo(names.AsSpan(i * ContentHash.SizeBytes));
            links.Add(record.Prev.Span, record.Tags.Span);
            packer.Add(record.Payload);
            packer.Know(record.Entry);
        }
        byte[] linked = SqliteBlockCode.WriteLinks(links.Prev.Span, links.Tags.Span), texts = packer.ToArray();
        session["INSERT INTO block VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)"].Bind(place).Bind(bytes).Bind(packer.TextBytes)
            .Bind(Checksum(BlockPart.Names, names, bytes))
            .Bind(Checksum(BlockPart.Links, linked, bytes))
            .Bind(Checksum(BlockPart.Texts, texts, packer.TextBytes))
            .Bind(names).Bind(linked).Bind(texts).Run();

        long Checksum(BlockPart part, ReadOnlySpan<byte> text, long size) => RecordCode.BlockChecksum(objectId, place, (long)part, size, text);
    }

    /// <summary>The blocks of an object, each for <see cref="ReadLog"/>.</summary>
    internal static SqliteStatement Rows(SqliteSession session, long objectNumber) =>
        session[$"SELECT {Index} FROM block WHERE place >= ? AND place < ? ORDER BY place"]
            .Bind(RecordCode.Place(objectNumber, 0)).Bind(RecordCode.Place(objectNumber + 1, 0));

    /// <summary>Takes the entries of the current row without their payloads, as the log has them; null where something is damaged.</summary>
    internal static LogBlock? ReadLog(SqliteStatement row, ContentHash objectId, LogRoom room)
    {
        long place = row.Integer(0), bytes = row.Integer(1);
        ReadOnlySpan<byte> names = row.Blob(5), links = row.Blob(6);
        bool isIntact = names.Length % ContentHash.SizeBytes == 0
            && RecordCode.BlockChecksum(objectId, place, (long)BlockPart.Names, bytes, names) == row.Integer(3)
            && RecordCode.BlockChecksum(objectId, place, (long)BlockPart.Links, bytes, links) == row.Integer(4);
        return isIntact && room.TryName(names) ? SqliteBlockCode.ReadBlock(names.Length / ContentHash.SizeBytes, links, room) : null;
    }

    /// <summary>All payloads; null where something is damaged.</summary>
    internal UnpackedBlock? Unpack()
    {
        if (!IsIntact || !TextUnpacker.TryOpen(_texts, _textBytes, out var texts, out _)) return null;
        texts.Earlier = new SqliteMentions(_session, Place).NameOf;
        if (Count == 1) return texts.TryNext(out var only, out _) ? new(Place, _names, only, [only.Length]) : null;   // such as a piece of a file
        var all = new byte[_textBytes];
        int[] ends = new int[Count];
        for (int i = 0, at = 0; i < Count; i++)
        {
            if (!texts.TryNext(out var text, out _) || text.Length > all.Length - at) return null;
            text.Span.CopyTo(all.AsSpan(at));
            ends[i] = at += text.Length;
            texts.Know(NameOf(i));
        }
        return new(Place, _names, all, ends);
    }

    /// <summary>The records one by one, each hashed again: of a damaged block, what still hashes to its name comes through.</summary>
    internal IEnumerable<Record> Records()
    {
        var log = _linksIntact ? SqliteBlockCode.ReadBlock(Count, _links) : null;
        (Range Prev, Range Tags)[]? split = null;
        string? damage = log is null || !SqliteBlockCode.TrySplit(log, out split) ? "the predecessors in its block do not match their checksum" : null;
        Reject why = default;
        if (!TextUnpacker.TryOpen(_texts, _textBytes, out var texts, out _)) damage ??= "the payloads of its block cannot be read";
        else texts.Earlier = new SqliteMentions(_session, Place).NameOf;
        int count = _textsIntact && texts is not null ? Math.Min(Count, texts.Count) : Count;   // too many names would reach into the next block
        for (int i = 0; i < count; i++)
        {
            ReadOnlyMemory<byte> text = default;
            if (texts is not null && !texts.TryNext(out text, out why))
            {
                texts = null;   // what comes behind cannot be told apart any more
                damage ??= $"the payload cannot be read ({why.Detail})";
            }
            var record = new Record(Place + i, NameOf(i), damage)
            {
                Prev = split is null ? default : log!.Prev[split[i].Prev],
                Tags = split is null ? default : log!.Tags[split[i].Tags],
                Payload = texts is null ? null : text,
            };
            if (texts is not null) record.HashPayload();
            yield return record;
            texts?.Know(record.Entry);
        }
    }

    private ContentHash NameOf(int index) => ContentHash.FromDigest(_names.AsSpan(index * ContentHash.SizeBytes, ContentHash.SizeBytes));

    /// <summary>A record of a block, as the walk over an index takes it.</summary>
    internal sealed class Record(long place, ContentHash entry, string? damage) : IIndexRow
    {
        private readonly byte[] _hash = entry.ToBytes();
        private byte[] _payloadHash = [], _otherPayloadHash = [];

        public long Place => place;
        public ContentHash Entry => entry;
        public ReadOnlySpan<byte> Hash => _hash;
        public ReadOnlySpan<byte> PayloadHash => _payloadHash;
        ReadOnlySpan<byte> IIndexRow.OtherPayloadHash => _otherPayloadHash;
        public ReadOnlyMemory<byte> Prev { get; init; }
        ReadOnlySpan<byte> IIndexRow.Prev => Prev.Span;
        public ReadOnlyMemory<byte> Tags { get; init; }
        ReadOnlySpan<byte> IIndexRow.Tags => Tags.Span;
        public ReadOnlyMemory<byte>? Payload { get; init; }
        public long Checksum => 0;
        public bool IsChecked => true;
        public string? Damage { get; private set; } = damage;

        internal void HashPayload()
        {
            if (!LiteralReader.TryRead(Payload!.Value.Span, out var literal, out var why))
            {
                Damage ??= $"the payload cannot be read ({why.Detail})";
                return;
            }
            _payloadHash = CanonicalJson.Hash(literal).ToBytes();
            if (TwoTexts.Of(literal) != TextDifference.None) _otherPayloadHash = CanonicalJson.Hash(literal, Spelling.Rfc8785).ToBytes();
        }
    }

    private const string Index = "place, bytes, text_bytes, names_checksum, links_checksum, names, links";
    private const string All = Index + ", texts_checksum, texts";
}

/// <summary>A record on its way into a block.</summary>
/// <param name="Entry">Its name.</param>
/// <param name="Prev">Its predecessors, as <see cref="RecordCode.WritePrev"/> writes them.</param>
/// <param name="Tags">Its tags.</param>
/// <param name="Payload">Its payload.</param>
internal readonly record struct LooseRecord(ContentHash Entry, ReadOnlyMemory<byte> Prev, ReadOnlyMemory<byte> Tags, ReadOnlyMemory<byte> Payload);

/// <summary>The payloads of a block, one behind the other.</summary>
internal sealed class UnpackedBlock(long place, byte[] names, ReadOnlyMemory<byte> texts, int[] ends)
{
    internal int Bytes => names.Length + texts.Length + (ends.Length * sizeof(int));

    internal bool Has(long wanted) => wanted >= place && wanted < place + ends.Length;

    /// <summary>The payload at a place of this block, which keeps no other payload alive; false if another entry is there.</summary>
    internal bool TryRead(long wanted, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        int index = (int)(wanted - place);
        payload = default;
        if (ContentHash.FromDigest(names.AsSpan(index * ContentHash.SizeBytes, ContentHash.SizeBytes)) != entry) return false;
        int from = index == 0 ? 0 : ends[index - 1];
        payload = ends.Length == 1 ? texts : texts[from..ends[index]].ToArray();
        return true;
    }
}

using System.Buffers;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>One row of the table <c>block</c>: consecutive entries of an object, compressed together.</summary>
/// <remarks>
/// <para>A block has three parts: entry hashes (column <c>names</c>), predecessors and tags (<c>links</c>), and payloads (<c>texts</c>).
/// Each part has a checksum, which also covers the object's id and the block's key and size. Payload hashes are computed instead of stored.
/// Entry hashes are stored, because loading an object would otherwise have to hash all its payloads.</para>
/// <para>A block normally holds 256 entries. With 1,024, the store would be at most a tenth smaller, but reading one payload would
/// decompress four times as much. New entries are first stored as single rows, because each write would otherwise rewrite a block.</para>
/// </remarks>
internal sealed class SqliteBlock
{
    private readonly SqliteSession _session;
    private readonly byte[] _hashes, _links, _payloads;
    private readonly int _payloadBytes;
    private readonly bool _hashesIntact, _linksIntact, _payloadsIntact;

    /// <summary>Reads the current row of a query that selects the columns <see cref="AllColumns"/>.</summary>
    private SqliteBlock(SqliteSession session, SqliteStatement row, ContentHash objectId)
    {
        (_session, Place) = (session, row.Integer(0));
        long bytes = row.Integer(1), textBytes = row.Integer(2);
        (_hashes, _links, _payloads) = (row.Blob(5).ToArray(), row.Blob(6).ToArray(), row.Blob(8).ToArray());
        Count = _hashes.Length / ContentHash.SizeBytes;
        _payloadBytes = (int)Math.Clamp(textBytes, 0, int.MaxValue);
        _hashesIntact = IsIntact(BlockPart.Names, _hashes, row.Integer(3));
        _linksIntact = IsIntact(BlockPart.Links, _links, row.Integer(4));
        _payloadsIntact = IsIntact(BlockPart.Texts, _payloads, row.Integer(7));

        bool IsIntact(BlockPart part, ReadOnlySpan<byte> text, long checksum) =>
            RecordCodec.BlockChecksum(objectId, Place, (long)part, part == BlockPart.Texts ? textBytes : bytes, text) == checksum;
    }

    internal long Place { get; }

    internal int Count { get; }

    internal long Number => RecordCodec.Number(Place);

    /// <summary>Whether every part matches its checksum.</summary>
    internal bool IsIntact => _hashesIntact && _linksIntact && _payloadsIntact;

    /// <summary>
    /// Returns whether this block holds the entry under the storage key <paramref name="place"/>, which combines the object's number and
    /// the entry's sequence number.
    /// </summary>
    internal bool Contains(long place, ContentHash entry) => place >= Place && place < Place + Count && HashAt((int)(place - Place)) == entry;

    /// <summary>
    /// Returns an object's compressed blocks in order, starting with the first block that begins at or after the sequence number <paramref name="from"/>.
    /// </summary>
    internal static IEnumerable<SqliteBlock> Read(SqliteSession session, long objectNumber, ContentHash objectId, long from)
    {
        var rows = session[$"SELECT {AllColumns} FROM block WHERE place >= ? AND place < ? ORDER BY place"]
            .Bind(RecordCodec.Place(objectNumber, from)).Bind(RecordCodec.Place(objectNumber + 1, 0));
        while (rows.Step()) yield return new(session, rows, objectId);
    }

    /// <summary>
    /// Returns the block that holds the entry with the storage key <paramref name="place"/> (object number and sequence number), or null if there is none.
    /// </summary>
    internal static SqliteBlock? At(SqliteSession session, ContentHash objectId, long place)
    {
        var row = session[$"SELECT {AllColumns} FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1"]
            .Bind(place).Bind(place - RecordCodec.Number(place));
        if (!row.Step()) return null;
        // Construct the block only if it contains the wanted entry. The constructor reads the payloads, which costs extra page reads.
        var block = row.Integer(0) + (row.Blob(5).Length / ContentHash.SizeBytes) > place ? new SqliteBlock(session, row, objectId) : null;
        row.Reset();
        return block;
    }

    /// <summary>
    /// Returns the key of the block that holds the entry with the storage key <paramref name="place"/>, or null if there is none.
    /// A block's key is that of its first entry.
    /// </summary>
    internal static long? PlaceOf(SqliteSession session, long place)
    {
        var row = session["SELECT place, length(names) / 32 FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1"]
            .Bind(place).Bind(place - RecordCodec.Number(place));
        if (!row.Step()) return null;
        long? found = row.Integer(0) + row.Integer(1) > place ? row.Integer(0) : null;
        row.Reset();
        return found;
    }

    /// <summary>Compresses consecutive entries of an object, and stores them as one block.</summary>
    /// <param name="session">The writing connection.</param>
    /// <param name="objectId">The object.</param>
    /// <param name="place">The storage key of the first entry, which combines the object's number and the entry's sequence number.</param>
    /// <param name="records">The entries, in order of their sequence numbers.</param>
    /// <param name="earlier">
    /// Maps an entry's hash to its distance before the block, or to a negative number if the entry does not precede the block.
    /// Where a payload contains that hash, the block stores the distance instead, to save space.
    /// </param>
    internal static void Write(
        SqliteSession session,
        ContentHash objectId,
        long place,
        IReadOnlyList<BlockRecordData> records,
        Func<ContentHash, int>? earlier = null)
    {
        int textBytes = records.Sum(r => r.Payload.Length), tagBytes = records.Sum(r => r.Tags.Length);
        long bytes = (long)textBytes + tagBytes + records.Sum(r => r.Prev.Length + JournalEntry.OverheadBytes);
        byte[] hashes = new byte[records.Count * ContentHash.SizeBytes];
        var links = new LinksWriter(tagBytes + (4 * records.Count));
        var packer = new TextPacker(records.Count) { FindEarlier = earlier };
        if (records.Count > 1) packer.Reserve(textBytes + records.Count);
        for (int i = 0; i < records.Count; i++)
        {
            var record = records[i];
            record.Entry.CopyTo(hashes.AsSpan(i * ContentHash.SizeBytes));
            links.Add(record.Prev.Span, record.Tags.Span);
            packer.Add(record.Payload);
            packer.RegisterHash(record.Entry);
        }
        byte[] linked = SqliteBlockCodec.WriteLinks(links.Prev.Span, links.Tags.Span);
        bool isDevice = session.IsDeviceStore;
        byte[] texts = isDevice && LargePayloadCodec.Suits(packer) ? LargePayloadCodec.Compress(packer) : packer.ToArray();
        var insert = session[isDevice ? InsertWithPadding : Insert].Bind(place).Bind(bytes).Bind(packer.TextBytes)
            .Bind(Checksum(BlockPart.Names, hashes, bytes))
            .Bind(Checksum(BlockPart.Links, linked, bytes))
            .Bind(Checksum(BlockPart.Texts, texts, packer.TextBytes))
            .Bind(hashes);
        // Less than one page of a row lies among other rows. Filling that part with hashes and zeros lets SqliteEraser skip this table.
        if (isDevice) insert.Bind(Math.Max(0, SqliteSchema.DevicePageBytes - hashes.Length));
        insert.Bind(linked).Bind(texts).Run();

        long Checksum(BlockPart part, ReadOnlySpan<byte> text, long size) => RecordCodec.BlockChecksum(objectId, place, (long)part, size, text);
    }

    /// <summary>Returns a query over the blocks of an object, without payloads. Pass each row to <see cref="ReadLog"/>.</summary>
    internal static SqliteStatement Rows(SqliteSession session, long objectNumber) =>
        session[$"SELECT {IndexColumns} FROM block WHERE place >= ? AND place < ? ORDER BY place"]
            .Bind(RecordCodec.Place(objectNumber, 0)).Bind(RecordCodec.Place(objectNumber + 1, 0));

    /// <summary>Decodes the current row into the form of the in-memory log, without payloads. Returns null if the block is damaged.</summary>
    internal static LogBlock? ReadLog(SqliteStatement row, ContentHash objectId, LogReadBuffer buffer)
    {
        long place = row.Integer(0), bytes = row.Integer(1);
        ReadOnlySpan<byte> hashes = row.Blob(5), links = row.Blob(6);
        bool isIntact = hashes.Length % ContentHash.SizeBytes == 0
            && RecordCodec.BlockChecksum(objectId, place, (long)BlockPart.Names, bytes, hashes) == row.Integer(3)
            && RecordCodec.BlockChecksum(objectId, place, (long)BlockPart.Links, bytes, links) == row.Integer(4);
        return isIntact && buffer.TryAddHashes(hashes) ? SqliteBlockCodec.ReadBlock(hashes.Length / ContentHash.SizeBytes, links, buffer) : null;
    }

    /// <summary>Decompresses all payloads. Returns null if the block is damaged.</summary>
    internal UnpackedBlock? Unpack() => Unpack(new MentionedHashResolver(_session, Place).HashAtDistance);

    /// <summary>Unpacks the payloads without the database, so any thread may call it. Also returns null if a payload names an earlier block's entry.</summary>
    internal UnpackedBlock? UnpackAlone() => Unpack(findEarlier: null);

    private UnpackedBlock? Unpack(Func<int, ContentHash?>? findEarlier)
    {
        if (!IsIntact) return null;
        byte[]? rented = null;
        try
        {
            if (!TextUnpacker.TryOpen(LargePayloadCodec.Expand(_payloads, out rented), _payloadBytes, out var texts, out _)) return null;
            texts.FindEarlier = findEarlier;
            return Unpack(texts);
        }
        finally
        {
            if (rented is not null) ArrayPool<byte>.Shared.Return(rented);
        }
    }

    private UnpackedBlock? Unpack(TextUnpacker texts)
    {
        var payloads = new ReadOnlyMemory<byte>[Count];
        for (int i = 0; i < Count; i++)
        {
            if (!texts.TryReadNext(out payloads[i], out _)) return null;
            texts.RegisterHash(HashAt(i));
        }
        return new(Place, _hashes, payloads, _payloadBytes);
    }

    /// <summary>
    /// Returns the block's entries with freshly computed payload hashes. An integrity scan uses those hashes to find the intact entries of a damaged block.
    /// </summary>
    internal IEnumerable<Record> Records()
    {
        var log = _linksIntact ? SqliteBlockCodec.ReadBlock(Count, _links) : null;
        (Range Prev, Range Tags)[]? split = null;
        string? damage = log is null || !SqliteBlockCodec.TrySplit(log, out split) ? "the predecessors in its block do not match their checksum" : null;
        Reject why = default;
        if (!TextUnpacker.TryOpen(LargePayloadCodec.Expand(_payloads, out _), _payloadBytes, out var texts, out _))
            damage ??= "the payloads of its block cannot be read";
        else texts.FindEarlier = new MentionedHashResolver(_session, Place).HashAtDistance;
        // Count comes from the list of hashes, which may be damaged and too long. The extra entries would overlap the next block.
        // So if the payloads are intact, return at most one entry for each payload.
        int count = _payloadsIntact && texts is not null ? Math.Min(Count, texts.Count) : Count;
        for (int i = 0; i < count; i++)
        {
            ReadOnlyMemory<byte> text = default;
            if (texts is not null && !texts.TryReadNext(out text, out why))
            {
                texts = null;   // After this error, the boundaries of the remaining payloads are unknown.
                damage ??= $"the payload cannot be read ({why.Detail})";
            }
            var record = new Record(Place + i, HashAt(i), damage)
            {
                Prev = split is null ? default : log!.Prev[split[i].Prev],
                Tags = split is null ? default : log!.Tags[split[i].Tags],
                Payload = texts is null ? null : text,
            };
            if (texts is not null) record.HashPayload();
            yield return record;
            texts?.RegisterHash(record.Entry);
        }
    }

    private ContentHash HashAt(int index) => ContentHash.FromDigest(_hashes.AsSpan(index * ContentHash.SizeBytes, ContentHash.SizeBytes));

    /// <summary>One entry of a compressed block, presented as a row for the integrity scan.</summary>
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
            if (SpellingDifferences.Of(literal) != TextDifference.None) _otherPayloadHash = CanonicalJson.Hash(literal, Spelling.Rfc8785).ToBytes();
        }
    }

    private const string Insert = "INSERT INTO block VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";
    private const string InsertWithPadding = "INSERT INTO block VALUES (?, ?, ?, ?, ?, ?, ?, zeroblob(?), ?, ?)";
    private const string IndexColumns = "place, bytes, text_bytes, names_checksum, links_checksum, names, links";
    private const string AllColumns = IndexColumns + ", texts_checksum, texts";
}

/// <summary>A record that is about to be written into a block.</summary>
/// <param name="Entry">The entry's hash.</param>
/// <param name="Prev">The entry's predecessors, as <see cref="RecordCodec.WritePrev"/> encodes them.</param>
/// <param name="Tags">The entry's encoded tags.</param>
/// <param name="Payload">The entry's payload.</param>
internal readonly record struct BlockRecordData(ContentHash Entry, ReadOnlyMemory<byte> Prev, ReadOnlyMemory<byte> Tags, ReadOnlyMemory<byte> Payload);

/// <summary>The decompressed payloads of a block. Each has an array of its own, so a caller that keeps one does not keep the others.</summary>
internal sealed class UnpackedBlock(long place, byte[] hashes, ReadOnlyMemory<byte>[] payloads, int payloadBytes)
{
    /// <summary>The storage key of the first entry.</summary>
    internal long Place => place;

    internal int Count => payloads.Length;

    internal int Bytes => hashes.Length + payloadBytes + (payloads.Length * ArrayOverheadBytes);

    internal bool Contains(long wanted) => wanted >= place && wanted < place + payloads.Length;

    /// <summary>Returns the payload of the entry with the storage key <paramref name="wanted"/>, or false if a different entry has that key.</summary>
    internal bool TryRead(long wanted, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        int index = (int)(wanted - place);
        payload = default;
        if (ContentHash.FromDigest(hashes.AsSpan(index * ContentHash.SizeBytes, ContentHash.SizeBytes)) != entry) return false;
        payload = payloads[index];
        return true;
    }

    private const int ArrayOverheadBytes = 40;
}

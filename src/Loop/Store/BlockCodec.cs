using System.IO.Compression;
using System.Runtime.InteropServices;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>An entry of an <see cref="ObjectLog"/>. <c>Prev</c> has each predecessor's distance back in the log.</summary>
internal sealed record LogEntry(ContentHash Hash, ContentHash PayloadHash, int[] Prev, ReadOnlyMemory<byte> Tags, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The entry's share of <see cref="IJournal.BytesOf"/>.</summary>
    public long Bytes => Payload.Length + Tags.Length + JournalEntry.OverheadBytes;
}

/// <summary>The contents of a block without the payloads, which is enough to load an object.</summary>
internal sealed record BlockIndex(ContentHash[] Hashes, byte[] PayloadHashes, LogBlock Links)
{
    public ContentHash PayloadHashAt(int index) => ContentHash.FromDigest(PayloadHashes.AsSpan(index * ContentHash.SizeBytes, ContentHash.SizeBytes));
}

/// <summary>Encodes the blocks of a page's store. Source: docs/internals/page-store.md#blocks.</summary>
/// <remarks>
/// SQLite's blocks are a little smaller, but they need Brotli, which browsers lack, and <see cref="TextPacker"/>, which inspects every string of
/// every payload. In a page that code is interpreted, whereas Deflate is native. The caller must verify a block's checksum before decoding it.
/// </remarks>
internal static class BlockCodec
{
    public static byte[] Encode(ReadOnlySpan<LogEntry> entries, int compressionLevel)
    {
        JsonBuffer hashes = new(), payloadHashes = new(), links = new(), payloads = new();
        int[] payloadLengths = new int[entries.Length];
        int payloadBytes = 0;
        for (int i = 0; i < entries.Length; i++)
        {
            var entry = entries[i];
            hashes.AddHash(entry.Hash);
            payloadHashes.AddHash(entry.PayloadHash);
            Varint.Write(entry.Prev.Length, links);
            foreach (int distance in entry.Prev) Varint.Write(distance, links);
            payloadBytes += payloadLengths[i] = entry.Payload.Length;
        }
        int prevBytes = links.Length;
        payloads.Room((entries.Length * sizeof(int)) + payloadBytes);
        payloads.Add(MemoryMarshal.AsBytes(payloadLengths.AsSpan()));
        foreach (var entry in entries)
        {
            links.AddLengthPrefixed(entry.Tags.Span);
            payloads.Add(entry.Payload.Span);
        }

        using var block = new MemoryStream(payloads.Length / 2);
        block.Position = HeaderBytes;
        block.Write(hashes.Written);
        block.Write(payloadHashes.Written);
        Compress(links.Written, block, compressionLevel, ZLibCompressionStrategy.Default);
        var header = new BlockHeader(prevBytes, links.Length, (int)block.Position, payloads.Length);
        Compress(payloads.Written, block, compressionLevel, StrategyFor(entries, payloadBytes));
        byte[] bytes = block.ToArray();
        MemoryMarshal.Write(bytes, in header);
        return bytes;
    }

    public static BlockIndex DecodeIndex(byte[] block, int count)
    {
        var header = MemoryMarshal.Read<BlockHeader>(block);
        int at = HeaderBytes + (count * ContentHash.SizeBytes);
        var hashes = ContentHash.FromDigests(block.AsSpan(HeaderBytes..at));
        int linksStart = at + (count * ContentHash.SizeBytes);
        byte[] links = Decompress(block.AsMemory(linksStart..header.PayloadsStart), header.LinksBytes);
        return new(hashes, block[at..linksStart], new(count, links.AsMemory(..header.PrevBytes), links.AsMemory(header.PrevBytes..)));
    }

    public static ReadOnlyMemory<byte>[] DecodePayloads(byte[] block, int count)
    {
        var header = MemoryMarshal.Read<BlockHeader>(block);
        byte[] all = Decompress(block.AsMemory(header.PayloadsStart), header.PayloadsBytes);
        int at = count * sizeof(int);
        var lengths = MemoryMarshal.Cast<byte, int>(all.AsSpan(0, at));
        var payloads = new ReadOnlyMemory<byte>[count];
        for (int i = 0; i < count; at += lengths[i++]) payloads[i] = new(all, at, lengths[i]);
        return payloads;
    }

    /// <summary>Returns the entries of a block. Without <paramref name="payloads"/>, their payloads are empty.</summary>
    public static LogEntry[] EntriesOf(BlockIndex index, ReadOnlyMemory<byte>[]? payloads)
    {
        var entries = new LogEntry[index.Hashes.Length];
        var links = index.Links.Prev.Span;
        var allTags = index.Links.Tags;
        for (int i = 0; i < entries.Length; i++)
        {
            int[] prev = new int[NextNumber(ref links)];
            for (int k = 0; k < prev.Length; k++) prev[k] = NextNumber(ref links);
            if (!BinaryFields.TryReadLengthPrefixed(ref allTags, out var tags)) throw Malformed();
            entries[i] = new(index.Hashes[i], index.PayloadHashAt(i), prev, tags, payloads?[i] ?? default);
        }
        return entries;
    }

    // A group's long records are ciphertext in Base64. A search for repetitions would find none, and takes most of the time.
    private static ZLibCompressionStrategy StrategyFor(ReadOnlySpan<LogEntry> entries, int payloadBytes) =>
        payloadBytes / entries.Length >= LongRecordBytes && GroupLog.IsRecord(entries[^1].Payload.Span)
            ? ZLibCompressionStrategy.HuffmanOnly
            : ZLibCompressionStrategy.Default;

    private static void Compress(ReadOnlySpan<byte> bytes, Stream to, int level, ZLibCompressionStrategy strategy)
    {
        using var deflate = new DeflateStream(to, new ZLibCompressionOptions { CompressionLevel = level, CompressionStrategy = strategy }, leaveOpen: true);
        deflate.Write(bytes);
    }

    private static byte[] Decompress(ReadOnlyMemory<byte> compressed, int length) =>
        Deflate.TryDecompress(compressed, length, out byte[] bytes) ? bytes : throw Malformed();

    private static int NextNumber(ref ReadOnlySpan<byte> from) => Varint.TryTake(ref from, out int number) ? number : throw Malformed();

    private static JournalException Malformed() => new(JournalFault.Corrupt, "a block of the store matches its checksum, but cannot be decoded");

    private readonly record struct BlockHeader(int PrevBytes, int LinksBytes, int PayloadsStart, int PayloadsBytes);

    private const int HeaderBytes = 4 * sizeof(int);
    private const int LongRecordBytes = 64 << 10;
}

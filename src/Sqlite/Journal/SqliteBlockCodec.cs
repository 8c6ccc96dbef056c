using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Compression;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>The parts of a block. Each has its own checksum, so that the others remain usable if one is damaged.</summary>
internal enum BlockPart
{
    /// <summary>The hashes of the entries.</summary>
    Names = 1,
    /// <summary>The predecessors and tags of the entries.</summary>
    Links = 2,
    /// <summary>The payloads of the entries.</summary>
    Texts = 3,
}

/// <summary>Encodes and decodes the part of a block that lists each entry's predecessors and tags (the keys by which entries are looked up).</summary>
/// <remarks>
/// The format is the byte lengths of the two lists as varints, followed by the lists of <see cref="LogBlock"/>, compressed with Brotli.
/// Most entries follow the previous entry and have the same tags, so a list for 256 entries compresses to about ten bytes.
/// </remarks>
internal static class SqliteBlockCodec
{
    /// <summary>The maximum number of entries in a block.</summary>
    internal const int EntriesMax = 1 << 16;

    internal static byte[] WriteLinks(ReadOnlySpan<byte> prev, ReadOnlySpan<byte> tags)
    {
        byte[] all = ArrayPool<byte>.Shared.Rent(prev.Length + tags.Length);
        byte[] packed = ArrayPool<byte>.Shared.Rent(BrotliEncoder.GetMaxCompressedLength(prev.Length + tags.Length) + (2 * NumberBytesMax));
        try
        {
            prev.CopyTo(all);
            tags.CopyTo(all.AsSpan(prev.Length));
            int at = Varint.Write(prev.Length, packed);
            at += Varint.Write(tags.Length, packed.AsSpan(at));
            if (!BrotliEncoder.TryCompress(all.AsSpan(0, prev.Length + tags.Length), packed.AsSpan(at), out int length, Quality, WindowBits))
                throw new InvalidOperationException("the compressed lists of a block do not fit their buffer");
            return packed[..(at + length)];
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(all);
            ArrayPool<byte>.Shared.Return(packed);
        }
    }

    /// <summary>Decodes the output of <see cref="WriteLinks"/>, into the given buffer if there is one. Returns null if the bytes are malformed.</summary>
    internal static LogBlock? ReadBlock(int count, ReadOnlySpan<byte> links, LogReadBuffer? buffer = null)
    {
        int at = 0;
        if (!Varint.TryRead(links, ref at, out long prev) || !Varint.TryRead(links, ref at, out long tags) || prev + tags > LinksBytesMax) return null;
        var all = buffer?.AllocateLinks(count, (int)(prev + tags)) ?? new byte[prev + tags];
        if (!BrotliDecoder.TryDecompress(links[at..], all.Span, out int length) || length != all.Length) return null;
        return new(count, all[..(int)prev], all[(int)prev..]);
    }

    /// <summary>
    /// Computes each entry's byte range in the block's predecessor list and in its tag list. Returns false if the lists do not match the entry count.
    /// </summary>
    internal static bool TrySplit(LogBlock block, [NotNullWhen(true)] out (Range Prev, Range Tags)[]? entries)
    {
        entries = null;
        ReadOnlySpan<byte> prev = block.Prev.Span, tags = block.Tags.Span;
        var split = new (Range, Range)[block.Count];
        int prevAt = 0, tagsAt = 0;
        for (int i = 0; i < split.Length; i++)
        {
            if (!Varint.TryRead(prev, ref prevAt, out long links)) return false;
            int from = prevAt;
            for (; links > 0; links--) if (!Varint.TryRead(prev, ref prevAt, out _)) return false;
            if (!Varint.TryRead(tags, ref tagsAt, out long length) || length > tags.Length - tagsAt) return false;
            split[i] = (from..prevAt, tagsAt..(tagsAt + (int)length));
            tagsAt += (int)length;
        }
        if (prevAt != prev.Length || tagsAt != tags.Length) return false;
        entries = split;
        return true;
    }

    private const int NumberBytesMax = 5;
    private const int Quality = 2;   // Brotli quality 3 takes twice as long, and saves only 0.3 %.
    private const int WindowBits = 18;
    private const long LinksBytesMax = 1 << 30;
}

/// <summary>Builds the predecessor and tag lists of a block.</summary>
/// <param name="tagBytes">The expected total size of the tags in bytes.</param>
internal sealed class LinksWriter(int tagBytes = 256)
{
    private readonly ArrayBufferWriter<byte> _prev = new(), _tags = new(tagBytes);

    /// <summary>Adds the next entry's predecessors, as <see cref="RecordCodec.WritePrev"/> encoded them, and its tags.</summary>
    internal void Add(ReadOnlySpan<byte> prev, ReadOnlySpan<byte> tags)
    {
        int links = 0;
        // Count the predecessors. Each is one varint, and only the last byte of a varint is below 0x80.
        foreach (byte digit in prev) if (digit < 0x80) links++;
        Put(_prev, links, prev);
        Put(_tags, tags.Length, tags);
    }

    internal ReadOnlyMemory<byte> Prev => _prev.WrittenMemory;

    internal ReadOnlyMemory<byte> Tags => _tags.WrittenMemory;

    private static void Put(ArrayBufferWriter<byte> to, int number, ReadOnlySpan<byte> text)
    {
        to.Advance(Varint.Write(number, to.GetSpan(Varint.BytesMax)));
        to.Write(text);
    }
}

using System.IO.Compression;
using System.Runtime.InteropServices;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.Store;

namespace Hhs.Tests;

/// <summary>Makes the compressed blocks of a page's store searchable. Source: docs/internals/page-store.md#blocks.</summary>
/// <remarks>A block that the catalog no longer lists is found by its header, and is unpacked up to the place where it is split or overwritten.</remarks>
internal static class PageStoreFile
{
    /// <summary>Returns a file's bytes, followed by the payloads and tags of all its blocks. Any other file is returned unchanged.</summary>
    public static byte[] Unpack(byte[] file)
    {
        if (!file.AsSpan().StartsWith("HHBLOCK1"u8)) return file;
        List<byte> all = [.. file];
        foreach (byte[] block in SplitBlocks(file)) UnpackBlock(block, 0, all);
        for (int at = 0; at + HeaderBytes <= file.Length; at++) UnpackBlock(file, at, all);
        return [.. all];
    }

    // Joins the blocks that the catalog lists with several ranges of the file.
    private static IEnumerable<byte[]> SplitBlocks(byte[] bytes)
    {
        using var file = new BlockFile(new MemoryFile { Bytes = bytes }, PackingOptions.Never);
        var logs = new ObjectLogs(new(file), (_, _) => { });
        try
        {
            if (file.Open() is { } catalog) Catalog.Decode(catalog, logs);
        }
        catch (JournalException)
        {
            // The file was read while a checkpoint was changing it.
        }
        return [.. logs.All.SelectMany(log => log.Blocks).Where(block => block.Extents.Length > 1).Select(file.Read)];
    }

    // Does nothing if the bytes at this position cannot be the header of a block.
    private static void UnpackBlock(byte[] bytes, int at, List<byte> to)
    {
        var header = MemoryMarshal.Cast<byte, int>(bytes.AsSpan(at, HeaderBytes));
        if (header.ContainsAnyExceptInRange(1, PartBytesMax)) return;
        var (payloadsStart, payloadsBytes) = (header[2], header[3]);
        byte[] payloads = Inflate(bytes, at + payloadsStart);
        to.AddRange(payloads);

        // The tags follow two hashes for each entry. Only the lengths of the payloads reveal the number of entries.
        var (count, counted) = (0, 0L);
        foreach (int length in MemoryMarshal.Cast<byte, int>(payloads.AsSpan()))
        {
            count++;
            counted += sizeof(int) + (long)length;
            if (counted >= payloadsBytes) break;
        }
        if (counted == payloadsBytes) to.AddRange(Inflate(bytes, at + HeaderBytes + (2 * count * ContentHash.SizeBytes)));
    }

    private static byte[] Inflate(byte[] bytes, int start)
    {
        if (start >= bytes.Length) return [];
        using var deflate = new DeflateStream(new MemoryStream(bytes, start, bytes.Length - start), CompressionMode.Decompress);
        using var content = new MemoryStream();
        byte[] buffer = new byte[ReadBytes];
        try
        {
            while (deflate.Read(buffer) is > 0 and var read) content.Write(buffer, 0, read);
        }
        catch (InvalidDataException)
        {
            // The rest is overwritten, or no block starts here.
        }
        return content.ToArray();
    }

    private const int HeaderBytes = 4 * sizeof(int), PartBytesMax = 1 << 26;
    private const int ReadBytes = 64;   // A read that fails returns nothing, so small reads lose the least.
}

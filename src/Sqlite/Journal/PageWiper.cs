using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Actors.Journal;

/// <summary>Overwrites the unallocated space inside the pages of a plain database file with zeros.</summary>
/// <remarks>
/// <para>When SQLite moves a row to another page, a copy can stay between the old page's cell pointers and its cells. <c>secure_delete</c> misses
/// that copy, no SQL statement reaches it, and nothing leads to it when the row is deleted later. So each page is wiped after it was written.</para>
/// <para>SQLite never interprets these bytes, so readers and crashes do no harm. Nobody else may write to the file meanwhile.
/// Source: https://www.sqlite.org/fileformat2.html, sections 1.3, 1.6, 1.8 and 4.1.</para>
/// </remarks>
/// <param name="path">The database file. Dispose the wiper after the file's connections, because closing any handle releases their locks on Unix.</param>
internal sealed class PageWiper(string path) : IDisposable
{
    // A failed wipe leaves its pages here, because the next commit overwrites the log that names them.
    private readonly SortedSet<long> _unwiped = [];
    private SafeFileHandle? _file;

    /// <summary>Wipes the pages that a checkpoint has just copied from the first frames of the write-ahead log.</summary>
    internal void WipeLogged(long frames) => Access(format =>
    {
        using var log = File.OpenHandle(path + "-wal", FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        Span<byte> start = stackalloc byte[FrameHeaderBytes + 1];
        for (long frame = 0; frame < frames; frame++)
        {
            if (RandomAccess.Read(log, start, LogHeaderBytes + (frame * (FrameHeaderBytes + format.PageBytes))) < start.Length) break;
            if (HoldsRows(start[^1])) _unwiped.Add(BinaryPrimitives.ReadUInt32BigEndian(start));
        }
        Wipe(_unwiped, format);
        _unwiped.Clear();
    });

    /// <summary>Wipes every page. The write-ahead log must be empty.</summary>
    internal void WipeAll() => Access(format => Wipe(Enumerable.Sequence(1, format.Pages, 1), format));

    public void Dispose() => _file?.Dispose();

    private void Access(Action<Format> work)
    {
        try
        {
            if (_file is null)
            {
                _file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
                AdvisoryLock.Release(_file);
            }
            if (ReadFormat() is { } format) work(format);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A file system that copies on write needs room even to overwrite.
            var fault = JournalFaults.FreeDiskBytes(path) < FreeBytesMin ? JournalFault.Full : JournalFault.Unwritable;
            throw new JournalException(fault, $"The journal {path}: deleted data cannot be overwritten. {e.Message}", e) { IsTransient = true };
        }
    }

    // Returns null if an extension of SQLite reserves bytes in each page, because they may be a checksum of it.
    private Format? ReadFormat()
    {
        Span<byte> header = stackalloc byte[FileHeaderBytes];
        if (RandomAccess.Read(_file!, header, 0) < header.Length || !header.StartsWith("SQLite format 3\0"u8) || header[ReservedBytesAt] != 0) return null;
        int pageBytes = NumberAt(header, PageBytesAt) is > 1 and var bytes ? bytes : PageBytesMax;
        return new(pageBytes, RandomAccess.GetLength(_file!) / pageBytes, HasPointerMaps: header.Slice(LargestRootAt, 4).ContainsAnyExcept((byte)0));
    }

    private void Wipe(IEnumerable<long> numbers, Format format)
    {
        byte[] page = new byte[format.PageBytes];
        bool hasWritten = false;
        foreach (long number in numbers.Where(format.MayBeTreePage))
        {
            long offset = (number - 1) * page.Length;
            if (RandomAccess.Read(_file!, page, offset) < page.Length) continue;
            var (from, to) = UnallocatedIn(page, format);
            var unallocated = page.AsSpan(from..to);
            if (!unallocated.ContainsAnyExcept((byte)0)) continue;
            unallocated.Clear();
            RandomAccess.Write(_file!, unallocated, offset + from);
            hasWritten = true;
        }
        if (hasWritten) FileFlush.Flush(_file!, path);
    }

    // The result is empty for other kinds of pages, and for a damaged one, whose rows a salvage may still find.
    private static (int From, int To) UnallocatedIn(ReadOnlySpan<byte> page, Format format)
    {
        // Overflow pages and the free list begin with a page number. In a file of over 128 GiB, that can look like a page's kind.
        if (!HoldsRows(page[0]) || BinaryPrimitives.ReadUInt32BigEndian(page) <= format.Pages) return default;
        int pointers = page[0] == IndexInterior ? InteriorHeaderBytes : LeafHeaderBytes;
        int from = pointers + (2 * NumberAt(page, CellCountAt)), to = NumberAt(page, ContentStartAt);
        if (from > to || to > page.Length) return default;
        for (int pointer = pointers; pointer < from; pointer += 2)
        {
            if (NumberAt(page, pointer) < to) return default;
        }
        return (from, to);
    }

    // The interior pages of a table hold only row numbers.
    private static bool HoldsRows(byte kind) => kind is IndexInterior or IndexLeaf or TableLeaf;

    private static int NumberAt(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadUInt16BigEndian(bytes[offset..]);

    private readonly record struct Format(int PageBytes, long Pages, bool HasPointerMaps)
    {
        // The first page has only the schema. A pointer map can begin like a tree page, and steps aside for the page that SQLite locks.
        public bool MayBeTreePage(long number) =>
            number > 1 && !(HasPointerMaps && (IsPlaceOfPointerMap(number) || (number - 1 == LockPage && IsPlaceOfPointerMap(LockPage))));

        private long LockPage => ((1 << 30) / PageBytes) + 1;

        private bool IsPlaceOfPointerMap(long number) => (number - 2) % ((PageBytes / 5) + 1) == 0;
    }

    private const int FileHeaderBytes = 100, PageBytesAt = 16, ReservedBytesAt = 20, LargestRootAt = 52, PageBytesMax = 1 << 16;
    private const int LogHeaderBytes = 32, FrameHeaderBytes = 24;
    private const int LeafHeaderBytes = 8, InteriorHeaderBytes = 12, CellCountAt = 3, ContentStartAt = 5;
    private const byte IndexInterior = 2, IndexLeaf = 10, TableLeaf = 13;
    private const int FreeBytesMin = 1 << 20;
}

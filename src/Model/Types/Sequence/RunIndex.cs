using System.Buffers.Binary;

namespace Hhs.Model;

/// <summary>Serialization helpers for the stored index of a list or text, which caches the state computed from its log.</summary>
/// <remarks>
/// Loading the index of a long list is faster than applying every entry again.
/// An index is valid only in its own store, because it refers to entries by their local numbers.
/// It is checked against the entries' hashes, and is discarded and rebuilt if they do not match.
/// </remarks>
internal static class RunIndex
{
    /// <summary>Writes the header that identifies the log: the number of entries, a checksum of their hashes, and the heads.</summary>
    public static void WriteHeader(DagLog log, JsonBuffer to)
    {
        Write(log.Count, to);
        BinaryPrimitives.WriteUInt64LittleEndian(to.Room(sizeof(ulong)), ChecksumOf(log, log.Count));
        to.Advance(sizeof(ulong));
        Write(log.FrontierVersion.Tips, to);
    }

    /// <summary>
    /// Reads the header of a list's cached state, and returns the version at which that state was saved.
    /// Returns null if the header is damaged or does not match the log.
    /// </summary>
    public static DagVersion? TryTakeLog(DagLog log, ref ReadOnlySpan<byte> from)
    {
        if (!Varint.TryTake(ref from, out int count) || count > log.Count || from.Length < sizeof(ulong)) return null;
        ulong checksum = BinaryPrimitives.ReadUInt64LittleEndian(from);
        from = from[sizeof(ulong)..];
        if (!TryTake(ref from, out int[] tips) || checksum != ChecksumOf(log, count)) return null;
        return count == log.Count ? log.FrontierVersion : log.VersionOf(tips);
    }

    /// <summary>Writes the count and then each number as a varint.</summary>
    public static void Write(ReadOnlySpan<int> numbers, JsonBuffer to)
    {
        Write(numbers.Length, to);
        foreach (int number in numbers) Write(number, to);
    }

    /// <summary>Writes ascending numbers with delta encoding: each as its difference from the previous number.</summary>
    public static void WriteAscending(ReadOnlySpan<int> numbers, JsonBuffer to)
    {
        Write(numbers.Length, to);
        int last = 0;
        foreach (int number in numbers)
        {
            Write(number - last, to);
            last = number;
        }
    }

    public static void Write(int number, JsonBuffer to) => Varint.Write(number, to);

    public static bool TryTake(ref ReadOnlySpan<byte> from, out int[] numbers)
    {
        numbers = [];
        if (!Varint.TryTake(ref from, out int count) || count > from.Length) return false;
        numbers = new int[count];
        for (int i = 0; i < count; i++)
        {
            if (!Varint.TryTake(ref from, out numbers[i])) return false;
        }
        return true;
    }

    public static bool TryTakeAscending(ref ReadOnlySpan<byte> from, out int[] numbers)
    {
        if (!TryTake(ref from, out numbers)) return false;
        for (int i = 1; i < numbers.Length; i++) numbers[i] += numbers[i - 1];
        return true;
    }

    // This checksum detects lost or changed entries. It need not resist attacks, because the store is trusted.
    private static ulong ChecksumOf(DagLog log, int count)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        ulong sum = (ulong)count;
        for (int entry = 0; entry < count; entry++)
        {
            log.HashOf(entry).CopyTo(digest);
            sum = (sum ^ BinaryPrimitives.ReadUInt64LittleEndian(digest)) * 0x100000001B3;
        }
        return sum;
    }
}

using System.Buffers.Binary;
using Hhs.Model.Packing;

namespace Hhs.Model.Types.Sequence;

/// <summary>Stored index of a list or text: what was worked out from its log.</summary>
/// <remarks>
/// A long list reads it back more quickly than it applies every entry again. It belongs to one store, since it names entries by their numbers there.
/// It is checked against their names. An index that does not fit is forgotten, and made anew.
/// </remarks>
internal static class RunIndex
{
    /// <summary>Begins with the log that it is of: how many entries, their names, and the tips.</summary>
    public static void WriteLog(DagLog log, JsonBuffer to)
    {
        Write(log.Count, to);
        BinaryPrimitives.WriteUInt64LittleEndian(to.Room(sizeof(ulong)), NamesOf(log, log.Count));
        to.Advance(sizeof(ulong));
        Write(log.FrontierVersion.Tips, to);
    }

    /// <summary>The version that was written down; null if it is not one of this log.</summary>
    public static DagVersion? TryTakeLog(DagLog log, ref ReadOnlySpan<byte> from)
    {
        if (!Varint.TryTake(ref from, out int count) || count > log.Count || from.Length < sizeof(ulong)) return null;
        ulong names = BinaryPrimitives.ReadUInt64LittleEndian(from);
        from = from[sizeof(ulong)..];
        if (!TryTake(ref from, out int[] tips) || names != NamesOf(log, count)) return null;
        return count == log.Count ? log.FrontierVersion : log.VersionOf(tips);
    }

    /// <summary>Writes numbers, each as it is.</summary>
    public static void Write(ReadOnlySpan<int> numbers, JsonBuffer to)
    {
        Write(numbers.Length, to);
        foreach (int number in numbers) Write(number, to);
    }

    /// <summary>Writes ascending numbers by how far each is from the one before.</summary>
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

    // Against a log that has lost or changed entries, not against somebody who means harm: the store is the owner's.
    private static ulong NamesOf(DagLog log, int count)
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

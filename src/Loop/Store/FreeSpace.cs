namespace Hhs.Loop;

/// <summary>A range of bytes in a file.</summary>
internal readonly record struct Extent(long Start, long Length)
{
    public long End => Start + Length;
}

/// <summary>Allocates the space for one checkpoint: first the gaps of a file from its start on, and then the space after its end.</summary>
/// <remarks>A block may be split over several gaps, so that small gaps do not stay unused.</remarks>
internal sealed class FreeSpace
{
    private readonly Extent[] _gaps;   // The last one is the space after the end of the file.
    private int _next;

    /// <param name="gaps">The unused ranges of the file, in order.</param>
    /// <param name="end">The length of the file.</param>
    public FreeSpace(IEnumerable<Extent> gaps, long end) => _gaps = [.. gaps.Where(IsWorthFilling), new(end, long.MaxValue - end)];

    public static bool IsWorthFilling(Extent gap) => gap.Length >= GapBytesMin;

    /// <summary>Returns the ranges from <paramref name="start"/> to <paramref name="end"/> that are not in use, in order.</summary>
    public static IEnumerable<Extent> GapsBetween(IEnumerable<Extent> used, long start, long end)
    {
        foreach (var extent in used.OrderBy(extent => extent.Start).Append(new(end, 0)))
        {
            if (extent.Start > start) yield return new(start, extent.Start - start);
            start = extent.End;
        }
    }

    /// <summary>Returns the position at which the next allocation of this length would end.</summary>
    public long EndOfNext(long length)
    {
        int index = _next;
        while (_gaps[index].Length < length) length -= _gaps[index++].Length;
        return _gaps[index].Start + length;
    }

    public Extent[] Allocate(long length)
    {
        var extents = new List<Extent>();
        while (length > 0)
        {
            var gap = _gaps[_next];
            long taken = Math.Min(length, gap.Length);
            extents.Add(new(gap.Start, taken));
            _gaps[_next] = new(gap.Start + taken, gap.Length - taken);
            if (taken == gap.Length) _next++;
            length -= taken;
        }
        return [.. extents];
    }

    /// <summary>Returns the start of the first gap that has this length in one piece, and is not before <paramref name="position"/>.</summary>
    public long FindAfter(long position, long length) => Array.Find(_gaps, gap => gap.Start >= position && gap.Length >= length).Start;

    private const int GapBytesMin = 1024;   // Each gap costs a flush, so smaller ones are not worth filling.
}

namespace Hhs.Replicas;

/// <summary>A range of a HEIC or AVIF file that holds an item, or a part of one.</summary>
internal sealed record HeifExtent(long Item, long Start, long End);

/// <summary>Parses the contents of an <c>iloc</c> box, which says where each item's bytes are. Source: ISO/IEC 14496-12 (2015), section 8.11.3.</summary>
/// <param name="table">The box's contents.</param>
/// <param name="inlineStart">The offset of the contents of the <c>idat</c> box, or null if there is none.</param>
/// <param name="fileLength">The file's length, at which all extents are cut off.</param>
internal sealed class HeifLocations(ReadOnlyMemory<byte> table, long? inlineStart, long fileLength)
{
    private readonly List<HeifExtent> _extents = [];
    private int _at;

    /// <exception cref="InvalidDataException">The table is damaged, or has an item that is not in this file.</exception>
    public List<HeifExtent> Read()
    {
        long version = Next(4) >> 24, sizes = Next(2);
        var (offsetBytes, lengthBytes, baseBytes, indexBytes) = (sizes >> 12, (sizes >> 8) & 15, (sizes >> 4) & 15, version == 0 ? 0 : sizes & 15);
        int idBytes = version < 2 ? 2 : 4;
        for (long items = Next(idBytes); items > 0; items--)
        {
            long item = Next(idBytes), method = version == 0 ? 0 : Next(2) & 15, otherFile = Next(2);
            long origin = (method, otherFile, inlineStart) switch
            {
                (0, 0, _) => 0,
                (1, _, { } inline) => inline,
                _ => throw new InvalidDataException(),
            };
            origin += Next(baseBytes);
            for (long extents = Next(2); extents > 0; extents--)
            {
                Next(indexBytes);
                Add(item, origin + Next(offsetBytes), Next(lengthBytes));
            }
        }
        return _extents;
    }

    // The length 0 means the rest of the file.
    private void Add(long item, long start, long length)
    {
        if (_extents.Count == ExtentsMax) throw new InvalidDataException();
        _extents.Add(new(item, Math.Min(start, fileLength), length == 0 ? fileLength : Math.Min(start + length, fileLength)));
    }

    private long Next(long bytes)
    {
        if (_at + bytes > table.Length) throw new InvalidDataException();
        long number = 0;
        for (; bytes > 0; bytes--) number = number <= uint.MaxValue ? (number << 8) | table.Span[_at++] : throw new InvalidDataException();
        return number;
    }

    private const int ExtentsMax = 8192;
}

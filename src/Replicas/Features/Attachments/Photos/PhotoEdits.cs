namespace Hhs.Replicas;

/// <summary>Replaces the bytes from <c>Start</c> up to <c>End</c> by <c>NewLength</c> others: <c>Bytes</c>, and then <c>Padding</c>.</summary>
internal sealed record PhotoEdit(long Start, long End, ReadOnlyMemory<byte> Bytes, long NewLength, byte Padding = 0);

/// <summary>The changes that remove a photo's metadata.</summary>
internal sealed class PhotoEdits
{
    private readonly List<PhotoEdit> _edits = [];

    public int Count => _edits.Count;

    /// <summary>The number of bytes by which the edits lengthen the file.</summary>
    public long Growth => _edits.Sum(edit => edit.NewLength - (edit.End - edit.Start));

    /// <summary>Replaces a range. Without new bytes, removes it.</summary>
    public void Replace(long start, long end, ReadOnlyMemory<byte> bytes = default)
    {
        if (start < end) Add(new(start, end, bytes, bytes.Length));
    }

    /// <summary>Overwrites a range, so that all offsets in the file stay right. Bytes that do not fit are left out.</summary>
    public void Overwrite(long start, long end, ReadOnlyMemory<byte> bytes = default, byte padding = 0)
    {
        if (start < end) Add(new(start, end, bytes[..(int)Math.Min(bytes.Length, end - start)], end - start, padding));
    }

    /// <summary>Withdraws some edits.</summary>
    public void RemoveAll(Predicate<PhotoEdit> match) => _edits.RemoveAll(match);

    /// <summary>Returns the edits in the order of the file.</summary>
    /// <exception cref="InvalidDataException">Two edits overlap.</exception>
    public PhotoEdit[] InOrder()
    {
        PhotoEdit[] ordered = [.. _edits.DistinctBy(edit => (edit.Start, edit.End)).OrderBy(edit => edit.Start)];
        return ordered.Zip(ordered.Skip(1)).Any(pair => pair.First.End > pair.Second.Start) ? throw new InvalidDataException() : ordered;
    }

    private void Add(PhotoEdit edit) => _edits.Add(_edits.Count < EditsMax ? edit : throw new InvalidDataException());

    private const int EditsMax = 1 << 16;
}

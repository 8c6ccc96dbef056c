namespace Hhs.Sqlite;

/// <summary>
/// Buffers into which an object's log is read from the store. It allocates a few large arrays in advance, so that no array has to be grown and copied.
/// </summary>
internal sealed class LogReadBuffer(int entries)
{
    private Memory<byte> _free;
    private int _hashCount, _linkedCount;

    /// <summary>The entry hashes, with one slot for each entry of the object. Slots that are not filled yet are uninitialized.</summary>
    internal ContentHash[] Hashes { get; } = GC.AllocateUninitializedArray<ContentHash>(entries);

    /// <summary>Appends the hashes of the next entries. Returns false if that would exceed the object's entry count.</summary>
    internal bool TryAddHashes(ReadOnlySpan<byte> digests)
    {
        int count = digests.Length / ContentHash.SizeBytes;
        if (count > entries - _hashCount) return false;
        var hashes = Hashes.AsSpan(_hashCount, count);
        for (int i = 0; i < hashes.Length; i++) hashes[i] = ContentHash.FromDigest(digests.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes));
        _hashCount += count;
        return true;
    }

    /// <summary>Allocates <paramref name="length"/> bytes for the predecessors and tags of the next <paramref name="count"/> entries.</summary>
    internal Memory<byte> AllocateLinks(int count, int length)
    {
        if (length > _free.Length)
        {
            // Allocate enough for all remaining entries of the log, assuming that they have the same average size as the current `count` entries.
            long wanted = (long)length * Math.Max(count, entries - _linkedCount) / Math.Max(1, count) * 65 / 64;
            _free = GC.AllocateUninitializedArray<byte>((int)Math.Max(length, Math.Min(wanted, ArrayBytesMax)));
        }
        _linkedCount += count;
        var slice = _free[..length];
        _free = _free[length..];
        return slice;
    }

    private const int ArrayBytesMax = 4 << 20;
}

using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Memory for the log of an object that is being read. It uses a few large arrays, so that no data has to be copied to a larger one.</summary>
internal sealed class LogRoom(int entries)
{
    private Memory<byte> _free;
    private int _named, _linked;

    /// <summary>The entry hashes, with one slot for each entry of the object. Slots that are not filled yet are uninitialized.</summary>
    internal ContentHash[] Names { get; } = GC.AllocateUninitializedArray<ContentHash>(entries);

    /// <summary>Appends the hashes of the next entries. Returns false if that would exceed the object's entry count.</summary>
    internal bool TryName(ReadOnlySpan<byte> digests)
    {
        int count = digests.Length / ContentHash.SizeBytes;
        if (count > entries - _named) return false;
        var names = Names.AsSpan(_named, count);
        for (int i = 0; i < names.Length; i++) names[i] = ContentHash.FromDigest(digests.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes));
        _named += count;
        return true;
    }

    /// <summary>Allocates <paramref name="length"/> bytes for the predecessors and tags of the next <paramref name="count"/> entries.</summary>
    internal Memory<byte> ForLinks(int count, int length)
    {
        if (length > _free.Length)
        {
            // Allocate enough for all remaining entries, assuming that they are the size of these.
            long wanted = (long)length * Math.Max(count, entries - _linked) / Math.Max(1, count) * 65 / 64;
            _free = GC.AllocateUninitializedArray<byte>((int)Math.Max(length, Math.Min(wanted, PieceBytesMax)));
        }
        _linked += count;
        var room = _free[..length];
        _free = _free[length..];
        return room;
    }

    private const int PieceBytesMax = 4 << 20;
}

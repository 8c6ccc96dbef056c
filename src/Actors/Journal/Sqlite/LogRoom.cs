using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Room for the log of an object that is being read: a few large arrays, in which everything stays where it was first written.</summary>
internal sealed class LogRoom(int entries)
{
    private Memory<byte> _free;
    private int _named, _linked;

    /// <summary>The names so far, and room for those of all other entries.</summary>
    internal ContentHash[] Names { get; } = GC.AllocateUninitializedArray<ContentHash>(entries);

    /// <summary>Takes the names of the next entries; false if there are more than the object has.</summary>
    internal bool TryName(ReadOnlySpan<byte> digests)
    {
        int count = digests.Length / ContentHash.SizeBytes;
        if (count > entries - _named) return false;
        var names = Names.AsSpan(_named, count);
        for (int i = 0; i < names.Length; i++) names[i] = ContentHash.FromDigest(digests.Slice(i * ContentHash.SizeBytes, ContentHash.SizeBytes));
        _named += count;
        return true;
    }

    /// <summary>Room for the predecessors and tags of the next entries.</summary>
    internal Memory<byte> ForLinks(int count, int length)
    {
        if (length > _free.Length)
        {
            // Enough for all that will come, if it is like these.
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

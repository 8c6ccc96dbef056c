using Hhs.Model.Packing;

namespace Hhs.Model.Types.Ruled;

/// <summary>A bounded cache of bytes by entry number, which is saved with a local snapshot.</summary>
internal sealed class EntryBytesCache
{
    private Dictionary<int, byte[]> _byEntry = [];

    public byte[]? Find(int entry) => _byEntry.GetValueOrDefault(entry);

    public void Remove(int entry) => _byEntry.Remove(entry);

    /// <summary>Keeps only the given entries, from the first one until the cache is full.</summary>
    /// <param name="entries">The entries, which may repeat.</param>
    /// <param name="compute">Returns the bytes of an entry that the cache lacks, or null to leave it out.</param>
    public void Keep(IEnumerable<int> entries, Func<int, byte[]?> compute)
    {
        Dictionary<int, byte[]> kept = [];
        long total = 0;
        foreach (int entry in entries.Distinct())
        {
            if ((Find(entry) ?? compute(entry)) is not { } bytes) continue;
            kept.Add(entry, bytes);
            total += bytes.Length;
            if (total >= BytesMax) break;
        }
        _byEntry = kept;
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInts([.. _byEntry.Keys]);
        foreach (byte[] bytes in _byEntry.Values) writer.WriteBytes(bytes);
    }

    public void Restore(SnapshotReader reader)
    {
        foreach (int entry in reader.ReadInts()) _byEntry[entry] = reader.ReadBytes().ToArray();
    }

    public const int BytesMax = 4 << 20;
}

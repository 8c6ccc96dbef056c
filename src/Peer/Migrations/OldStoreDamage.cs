using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reports the damage of an old store, and keeps a copy of its file, before a migration erases it.</summary>
internal sealed class OldStoreDamage(OldStore old, DeviceFiles files, Action<string> warn)
{
    /// <summary>Warns of the losses that leave no trace in the new store. That store reports the others at each start.</summary>
    public void Report()
    {
        if (old.IsTorn) warn($"The end of {files.Marker} was discarded: a crash interrupted a write before it returned, or the file is damaged.");
        int untracked = old.Damage.Count - old.MissingEntries.Count();
        if (untracked == 0) return;
        warn($"The old store in {files.Folder} is damaged. Parts left out: {untracked}. Their changes will be fetched again from a peer that has them.");
    }

    /// <summary>Copies a damaged file, because one wrong byte hides all later changes of its object, and no peer may have them.</summary>
    public void KeepCopy(IStoreFile records)
    {
        if (!old.HasDamagedRecords) return;
        using var copy = new StoreFile(files.DamagedCopy);
        byte[] buffer = new byte[BufferBytes];
        for (long offset = 0; offset < records.Length; offset += BufferBytes)
        {
            var bytes = buffer.AsSpan(0, (int)Math.Min(BufferBytes, records.Length - offset));
            records.Read(offset, bytes);
            copy.Write(offset, bytes);
        }
        copy.Truncate(records.Length);
        warn($"The damaged store is kept as {files.DamagedCopy}. Delete that file when you miss nothing.");
    }

    private const int BufferBytes = 4 << 20;
}

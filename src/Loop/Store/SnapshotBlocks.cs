using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Keeps each snapshot of a <see cref="FileJournal"/> as one block of its file. The catalog has only the block's place.</summary>
/// <remarks>
/// Earlier releases skip that record of the catalog. For them the block is a gap, which they fill or scrub, and their next catalog omits it.
/// A block is reused as soon as it is deleted in memory. So a catalog can name overwritten bytes after a crash, which then fail to decrypt.
/// </remarks>
/// <param name="file">The file.</param>
/// <param name="journalLock">The journal's lock. The journal holds it when it calls a member that is not in the interface.</param>
/// <param name="tryCheckpoint">Writes the new blocks and the catalog. Returns false if the file has refused that.</param>
/// <param name="reservedBytes">The free space that a snapshot must leave.</param>
internal sealed class SnapshotBlocks(BlockFile file, Lock journalLock, Func<bool> tryCheckpoint, long reservedBytes) : ISnapshotStore
{
    private readonly OrderedDictionary<ContentHash, StoredBlock> _blocks = [];

    public IEnumerable<StoredBlock> Blocks => _blocks.Values;

    public byte[]? Read(ContentHash objectId)
    {
        try
        {
            lock (journalLock) return _blocks.TryGetValue(objectId, out var block) ? file.Read(block) : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    public bool HasRoom(long bytes)
    {
        lock (journalLock) return file.CanGrowBy(bytes + reservedBytes);
    }

    public void Write(ContentHash objectId, byte[] snapshot)
    {
        using var locked = journalLock.EnterScope();
        Delete(objectId);
        Add(objectId).Unwritten = snapshot;
        if (!tryCheckpoint()) Delete(objectId);
    }

    public void Delete(ContentHash objectId)
    {
        using var locked = journalLock.EnterScope();
        if (_blocks.Remove(objectId, out var block)) file.Free([block]);
    }

    /// <summary>Deletes all snapshots, and shortens the file. Returns false if there were none.</summary>
    public bool DeleteAll()
    {
        if (_blocks.Count == 0) return false;
        file.Free(Blocks);
        _blocks.Clear();
        file.NeedsRoom = true;
        tryCheckpoint();
        file.NeedsRoom = false;
        return true;
    }

    /// <summary>Takes a record of the catalog.</summary>
    public void Load(StoredChange.Snapshot record)
    {
        var block = Add(record.ObjectId);
        block.Extents = record.Extents;
        file.Reserve([block]);
    }

    /// <summary>Returns the records for the next catalog.</summary>
    public IEnumerable<StoredChange> Records(Func<StoredBlock, Extent[]> placeOf) =>
        _blocks.Select(pair => new StoredChange.Snapshot(pair.Key, placeOf(pair.Value)));

    // The block needs no checksum, because a snapshot is authenticated.
    private StoredBlock Add(ContentHash objectId) => _blocks[objectId] = new(first: 0, count: 0, entryBytes: 0, checksum: 0) { IsSnapshot = true };
}

namespace Hhs.Replicas;

/// <summary>Holds the encrypted snapshot of each private object. It is a cache, which a store empties when other data needs the space.</summary>
/// <remarks>Implementations are thread-safe, and ignore errors of the disk. Source: docs/internals/snapshots.md.</remarks>
internal interface ISnapshotStore
{
    /// <summary>Returns an object's snapshot, or null. The bytes may be damaged.</summary>
    byte[]? Read(ContentHash objectId);

    /// <summary>Returns whether a snapshot would leave enough space for other data. IndexedDB answers false while it is still measuring.</summary>
    bool HasRoom(long bytes);

    /// <summary>Replaces an object's snapshot. After a failure or a crash, the object may have none.</summary>
    void Write(ContentHash objectId, byte[] snapshot);

    /// <summary>Deletes an object's snapshot. Call it before the object's settings and entries are deleted.</summary>
    void Delete(ContentHash objectId);
}

using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Snapshots that take no room on a peer's disk. They outlive a restored backup or damage, so they can be ahead of the log.</summary>
internal sealed class MemorySnapshots : ISnapshotStore
{
    private readonly Dictionary<ContentHash, byte[]> _snapshots = [];

    public byte[]? Read(ContentHash objectId) => _snapshots.GetValueOrDefault(objectId);

    public bool HasRoom(long bytes) => true;

    public void Write(ContentHash objectId, byte[] snapshot) => _snapshots[objectId] = snapshot;

    public void Delete(ContentHash objectId) => _snapshots.Remove(objectId);
}

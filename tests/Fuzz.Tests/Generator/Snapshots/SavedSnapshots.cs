using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Keeps all snapshots of one object. A start gets the newest one, or an older one, as after a crash.</summary>
internal sealed class SavedSnapshots(Dice dice) : ISnapshotStore
{
    private readonly List<byte[]> _all = [];

    public byte[]? Read(ContentHash objectId) => _all.Count > 0 && dice.OneIn(3) ? dice.Pick(_all) : _all.LastOrDefault();

    public bool HasRoom(long bytes) => true;

    public void Write(ContentHash objectId, byte[] snapshot) => _all.Add(snapshot);

    public void Delete(ContentHash objectId) => _all.Clear();
}

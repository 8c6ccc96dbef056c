using System.Buffers.Binary;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Loads a group's snapshot, and saves a new one when the group has been quiet for a moment, or closes.</summary>
internal sealed class SnapshotKeeper(IGroupHost host, MemberSecret node)
{
    private readonly SnapshotCipher _cipher = new(host.Create.Hash, [node]) { Build = Build };
    private long _savedRecords, _savedWork, _sortedRows, _lastUnsaved;
    private int? _savedDrops;   // The value of Dropper.Count at the last snapshot, or null if the group has had none.

    /// <summary>The time at which a snapshot is saved if nothing changes until then, or null.</summary>
    public TimeSpan? DueAt { get; private set; }

    public byte[]? Load()
    {
        if (Store?.Read(host.Create.Hash) is not { } stored || _cipher.Decrypt(stored) is not { } plain) return null;
        (_savedRecords, _savedDrops) = (BinaryPrimitives.ReadInt64BigEndian(plain), 0);
        return plain[sizeof(long)..];
    }

    /// <summary>Notes that a query has sorted an index, which a snapshot would keep.</summary>
    public void OnIndexSorted(long rows) => _sortedRows += rows;

    /// <summary>Call it after each step. <paramref name="isDurable"/> says whether the store has all that a snapshot would describe.</summary>
    public void Check(GroupReplica replica, GroupView view, bool isDurable)
    {
        if (host.Setup.Snapshots is not { } policy || Store is null) return;
        var (records, now) = (replica.Parts.Logs.Records, host.Setup.Now());
        int unsaved = UnsavedOf(replica, records);
        if (!policy.IsDueWhenIdle((int)records, unsaved) && !IsOutdated(replica)) DueAt = null;
        else if (DueAt is null || unsaved != _lastUnsaved || (now >= DueAt && !isDurable)) DueAt = now + QuietTime;
        else if (now >= DueAt) Save(replica, view, records);
        _lastUnsaved = unsaved;
    }

    public void Close(GroupReplica replica, GroupView view)
    {
        long records = replica.Parts.Logs.Records;
        int entries = (int)Math.Min(int.MaxValue, records + replica.Parts.Reader.Work);
        if (host.Setup.Snapshots is not { } policy || Store is null) return;
        if (policy.IsDueWhenClosing(entries, UnsavedOf(replica, records)) || IsOutdated(replica)) Save(replica, view, records);
    }

    /// <summary>Deletes the snapshot, which may have erased items. The next one follows as after any drop.</summary>
    /// <exception cref="JournalException">The snapshot may still be readable.</exception>
    public void Discard()
    {
        if (Store is null) return;
        Store.Delete(host.Create.Hash);

        // A deleted file's bytes stay on the disk, but cannot be decrypted without this salt.
        if (host.Journal.TryGetSetting(StoreKeys.Index + host.Create.Hash, out _)) host.Journal.PutSetting(StoreKeys.Index + host.Create.Hash, null);
        if (_savedDrops is not null) _savedDrops = -1;
    }

    private ISnapshotStore? Store => host.Journal.Persistent?.Snapshots;

    // After a drop, a device begins at another origin, so a start could not use the snapshot's items.
    private bool IsOutdated(GroupReplica replica) => _savedDrops is { } drops && drops != replica.Parts.Dropper.Count;

    private int UnsavedOf(GroupReplica replica, long records) =>
        (int)Math.Min(int.MaxValue, Math.Max(Math.Abs(records - _savedRecords), replica.Parts.Reader.Work - _savedWork) + (_sortedRows / RowsPerEntry));

    private void Save(GroupReplica replica, GroupView view, long records)
    {
        byte[] snapshot = _cipher.Encrypt(new FieldWriter().Long(records).Fixed(GroupSnapshot.Save(replica.Parts, view.Indexes)).Written);
        if (replica.Parts.Reader.Final is { } final) view.Rebase(final.State.Items);
        if (Store!.HasRoom(snapshot.Length)) Store.Write(host.Create.Hash, snapshot);
        (_savedRecords, _savedWork, _savedDrops, _sortedRows, DueAt) = (records, replica.Parts.Reader.Work, replica.Parts.Dropper.Count, 0, null);
    }

    // A snapshot holds values as they lie in memory, so it fits only the builds of both libraries that wrote it.
    private static readonly Guid Build = new(ContentHash.Of(
        [.. typeof(GroupReplica).Module.ModuleVersionId.ToByteArray(), .. typeof(ItemMap).Module.ModuleVersionId.ToByteArray()]).ToBytes().AsSpan(0, 16));

    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(2);

    private const int RowsPerEntry = 8;   // Sorting this many rows costs about as much as reading one entry.
}

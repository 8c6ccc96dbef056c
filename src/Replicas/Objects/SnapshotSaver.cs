using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Saves the snapshot of a private object whose contents are open: when it has become idle, and when it closes.</summary>
/// <remarks>
/// <see cref="ObjectMachine"/> owns this class. Its timer ticks only while a snapshot is due. Idleness is counted in ticks instead of time,
/// so that one long step of a sync does not look like a pause. A snapshot is created only while all entries are durable.
/// </remarks>
internal sealed class SnapshotSaver
{
    private readonly LocalObject _local;
    private readonly Action<ObjectEffect> _carryOut;
    private SnapshotPolicy? _policy;
    private (int Outer, int Inner) _lengthsAtTick;
    private byte[]? _pending;   // A snapshot that waits until the store has measured its free space.
    private int _ticks, _quietTicks;
    private int _measuredEntries;   // The number of unsaved entries for which the store has measured its free space.
    private bool _isArmed;
    private bool _wasDropped;   // The last snapshot found no room, so closing tries once more.

    public SnapshotSaver(LocalObject local, SnapshotPolicy? policy, Action<ObjectEffect> carryOut)
    {
        (_local, _carryOut) = (local, carryOut);
        _policy = Snapshot.Store is null ? null : policy;
        Snapshot.Opened += Schedule;
    }

    /// <summary>Starts the timer if a snapshot may be due. Call it after each commit.</summary>
    public void Schedule()
    {
        if (IsDueWhenClosing && Snapshot.UnsavedEntries > _measuredEntries) MeasureRoom();
        if (!_isArmed && (IsDue || _pending is not null)) Arm(Tick);
    }

    public void OnTimer()
    {
        _isArmed = false;
        _ticks++;
        try
        {
            if (_pending is not null) WritePending();
            else if (IsDue) SaveIfIdle();
        }
        catch (OutOfMemoryException failure)
        {
            // A save needs several copies of the items, so it can fail for an object that works otherwise.
            Stop();
            Warn(failure);
        }
        Schedule();
    }

    /// <summary>Saves a snapshot if one is due. Call it only at an orderly end, because a failure may have left the contents half updated.</summary>
    public void SaveBeforeClosing()
    {
        try
        {
            if (IsAllStored && IsDueWhenClosing)
            {
                Snapshot.TryCatchUp(StepEntries);   // A partly read log is saved too, so that two busy tabs both advance.
                Save();
            }
            else if (_pending is not null) WritePending();
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The store is damaged or already closed. The next start reads the log.
        }
        catch (Exception failure)
        {
            Warn(failure);
        }
    }

    /// <summary>Saves nothing from now on, because the object may be deleted.</summary>
    public void Stop() => (_policy, _pending) = (null, null);

    private ContentsSnapshot Snapshot => _local.Snapshot;

    private bool IsDue => _policy?.IsDueWhenIdle(Snapshot.Lengths.Outer, Snapshot.UnsavedEntries) == true;

    private bool IsDueWhenClosing => _policy is not null && (_wasDropped || _policy.IsDueWhenClosing(Snapshot.Lengths.Outer, Snapshot.UnsavedEntries));

    private bool IsAllStored => _local.Durable.Count == _local.Replica.Log.Count;

    private void Warn(Exception failure) => _carryOut(new ObjectEffect.Warn($"its snapshot was not saved, so the next start is slower: {failure}"));

    private void Arm(TimeSpan after)
    {
        _isArmed = true;
        _carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Snapshot, after));
    }

    // IndexedDB measures by a trial write, which a closing object cannot wait for. Doubling keeps the trials of a long sync few.
    private void MeasureRoom()
    {
        _measuredEntries = 2 * Snapshot.UnsavedEntries;
        Snapshot.Store!.HasRoom(Snapshot.SavedBytes + (_measuredEntries * TypicalEntryBytes));
    }

    private void SaveIfIdle()
    {
        _quietTicks = Snapshot.Lengths == _lengthsAtTick ? _quietTicks + 1 : 0;
        if (_quietTicks == IdleTicks - 1) Snapshot.Store!.HasRoom(0);   // IndexedDB can then measure until the next tick.
        bool isTime = _quietTicks >= IdleTicks || _ticks >= BusyTicksMax;
        if (isTime && IsAllStored) CatchUpAndSave();
        _lengthsAtTick = Snapshot.Lengths;
    }

    // The entries are decrypted in steps, so that calls can run in between.
    private void CatchUpAndSave()
    {
        if (Snapshot.TryCatchUp(StepEntries)) Save();
        else Arm(TimeSpan.FromMilliseconds(1));
    }

    private void Save()
    {
        (_ticks, _quietTicks, _measuredEntries) = (0, 0, 0);
        _pending = Snapshot.Create(_local.Members!.Keys);
        if (_pending is not null) WritePending();
    }

    private void WritePending()
    {
        var store = Snapshot.Store!;
        bool hasRoom = store.HasRoom(_pending!.Length);
        if (hasRoom) store.Write(_local.Replica.Id, _pending);
        else if (_ticks < RoomTicksMax) return;
        (_pending, _wasDropped) = (null, !hasRoom);
    }

    private const int IdleTicks = 3;
    private const int BusyTicksMax = 400;   // An object that is never idle is saved after a minute.
    private const int RoomTicksMax = 40;
    private const int StepEntries = 128;
    private const long TypicalEntryBytes = 64;   // In a compressed snapshot.
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(150);
}

using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Decides whether a space with rules has synced enough for this device to seal by itself.</summary>
/// <remarks>
/// <para>
/// A store may have been restored from a backup, and a new seal would then contradict the lost ones. So the first seal after the device's start
/// waits until the space has synced with a peer. An entry of this device that comes from a peer proves such a loss, and starts that wait again.
/// </para>
/// <para>
/// An appointment may have missed seals, or another owner's appointment. So the first seal after it waits until a peer has stored it,
/// and this device has all entries of its peers. The sync is watched up to that seal, because a competing appointment can be on its way.
/// </para>
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class SealerSync(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private bool _isAwaitingProgress, _isWatching, _hasCaughtUp;
    private int _polls, _idlePolls;

    /// <summary>True if the device may seal by itself.</summary>
    /// <remarks>The mark is an entry, so that it is void for a copy that was deleted and fetched again, or has lost entries.</remarks>
    public bool IsDone => setup.SyncedSpaces.TryGetValue(local.Replica.Id, out var latest) && Log.Contains(latest);

    /// <summary>True if no peer has confirmed an entry that this device has written with an owner's phrase.</summary>
    public bool HasUnsentAppointment => local.Deliveries.Undelivered().Any(IsByOwner);

    /// <summary>Asks for the progress of the sync, if it is needed. Call it after loading and after each commit.</summary>
    public void Update()
    {
        if (IsDone) Mark();
        if (_isAwaitingProgress || (IsDone && !_isWatching)) return;
        _isAwaitingProgress = true;
        carryOut(ObjectEffect.ReportProgress.Instance);
    }

    /// <summary>Discards all earlier syncs.</summary>
    public void Restart()
    {
        Unmark();
        (_polls, _idlePolls) = (0, 0);
    }

    /// <summary>Takes note of entries that a peer has sent, or that this device has written with an owner's phrase.</summary>
    public void OnEntries(IEnumerable<int> entries)
    {
        _idlePolls = 0;
        if (!_isWatching && entries.Any(IsByOwner)) (_isWatching, _hasCaughtUp) = (true, false);
    }

    /// <summary>Handles the response to <see cref="ObjectEffect.ReportProgress"/>. Returns true if the delay before the next seal starts now.</summary>
    public bool OnProgress(SyncProgress progress)
    {
        if (!_isAwaitingProgress) return false;
        bool isEnough = IsEnough(progress), isFirst = isEnough && !_hasCaughtUp;
        if (isEnough) Mark();
        else Unmark();
        _hasCaughtUp |= isEnough;
        if (isEnough && !_isWatching) EndWait();
        else carryOut(new ObjectEffect.ArmTimer(ObjectTimer.SyncPoll, PollInterval));
        return isFirst;
    }

    /// <summary>Ends the watch after an appointment, if the sync is done. Call it when the delay before a seal has passed.</summary>
    public void OnSealTimer()
    {
        if (_isWatching && IsDone) EndWait();
    }

    private DagLog Log => local.Replica.Log;

    private bool IsEnough(SyncProgress progress)
    {
        bool isAllSent = progress.Untaken == 0 && local.Durable.Count == Log.Count;
        if (!isAllSent && HasUnsentAppointment) return false;
        // The wait is bounded, because busy or hostile peers could keep the sync from ever ending.
        return progress.IsSynced || ++_idlePolls >= SealUpkeep.PollsMax || ++_polls >= DownloadPollsMax;
    }

    private bool IsByOwner(int entry) => local.Members!.Outer.Owners.ContainsKey(local.Members.Outer.AuthorOf(entry));

    private void EndWait() => (_isAwaitingProgress, _isWatching, _hasCaughtUp, _polls, _idlePolls) = (false, false, false, 0, 0);

    private void Mark() => setup.SyncedSpaces[local.Replica.Id] = Log.HashOf(local.Durable.Count - 1);

    private void Unmark() => setup.SyncedSpaces.TryRemove(local.Replica.Id, out _);

    // The limit while entries keep arriving: ten minutes.
    private const int DownloadPollsMax = 6000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
}

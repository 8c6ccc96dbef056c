using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>Schedules the work that an object does by itself, such as writing entries for keys and invitations.</summary>
/// <remarks><see cref="ObjectMachine"/> owns this class, and stores the entries. Only private objects need timers.</remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class ObjectUpkeep(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly MemberUpkeep _members = new(local, setup, carryOut);
    private readonly UpgradeWatch _upgrade = new(local, setup, carryOut);

    /// <inheritdoc cref="MemberUpkeep.MayBeNeeded"/>
    public bool MayBeNeeded => _members.MayBeNeeded;

    /// <summary>True if work is scheduled, so that the object must stay loaded.</summary>
    public bool IsPending => _members.IsScheduled || _members.IsHeldBack || _upgrade.IsPending;

    /// <summary>Schedules the work that was left when the object was last unloaded.</summary>
    public void ScheduleAfterLoad()
    {
        _members.ScheduleIfNeeded();
        if (local.HasJoined) _upgrade.Schedule();
    }

    /// <summary>Schedules the work that new entries may have caused. Returns false if this device is offline, or has never joined.</summary>
    public bool ScheduleAfterCommit()
    {
        _members.Schedule();
        if (_members.IsScheduled) _upgrade.Schedule();
        return _members.IsScheduled;
    }

    /// <summary>Runs the work of a timer, if it is scheduled. Returns true if it may have written entries.</summary>
    /// <param name="timer">One of the <see cref="Timers"/>.</param>
    /// <param name="mayWrite">False if the object takes no entries.</param>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public bool Run(ObjectTimer timer, bool mayWrite, Func<Entry, Judgement>? admit)
    {
        if (timer == ObjectTimer.Upgrade)
        {
            _upgrade.Run(mayWrite);
            return false;
        }
        if (!_members.TakeScheduled() || !mayWrite) return false;
        _members.Run(admit);
        return true;
    }

    /// <inheritdoc cref="ServerSeals.AfterOwnWrite"/>
    public void AfterWrite() => ServerSeals.AfterOwnWrite(local, setup.Identity);

    public void OnReceived() => _members.OnReceived();

    /// <summary>Handles the response to <see cref="ObjectEffect.ReportProgress"/>.</summary>
    public void OnProgress(SyncProgress progress) => _members.OnProgress(progress);

    /// <summary>The timers of the upkeep, in the order in which their work runs.</summary>
    public static readonly ObjectTimer[] Timers = [ObjectTimer.Upkeep, ObjectTimer.Upgrade];
}

using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Ruled;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Schedules the entries that an object writes by itself: first those for keys and invitations, and then seals.</summary>
/// <remarks><see cref="ObjectMachine"/> owns this class, and stores the entries. Only private objects need timers.</remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class ObjectUpkeep(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly MemberUpkeep _members = new(local, setup, carryOut);
    private readonly SealUpkeep _seals = new(local, setup, carryOut);
    private readonly AmendmentWarning _amendments = new(carryOut);
    private readonly FinalityWarning _finality = new(local, setup, carryOut);

    /// <inheritdoc cref="MemberUpkeep.MayBeNeeded"/>
    public bool MayBeNeeded => _members.MayBeNeeded;

    /// <summary>True if work is scheduled, so that the object must stay loaded.</summary>
    public bool IsPending => _members.IsScheduled || _members.IsHeldBack || _seals.IsPending;

    /// <inheritdoc cref="SealUpkeep.Space"/>
    public RuledSpace? SpaceWithRules => _seals.Space;

    /// <summary>True if the work of the timer for seals decrypts a space that is not open yet.</summary>
    public bool SealsNeedContents => SealOutline.Of(local.Members!) is { MayBeDue: true } or { MayNeedWarning: true } || _finality.MustOpen;

    /// <inheritdoc cref="SealUpkeep.CountKnownSeals"/>
    public int CountKnownSeals(IReadOnlyList<int> entries) => _seals.CountKnownSeals(entries);

    /// <summary>Schedules the work that was left when the object was last unloaded.</summary>
    public void ScheduleAfterLoad()
    {
        _members.ScheduleIfNeeded();
        if (local.HasJoined) _seals.Schedule();
    }

    /// <summary>Schedules the work that new entries may have caused. Returns false if this device is offline, or has never joined.</summary>
    public bool ScheduleAfterCommit()
    {
        _members.Schedule();
        if (_members.IsScheduled) _seals.Schedule();
        return _members.IsScheduled;
    }

    /// <summary>Runs the work of a timer, if it is scheduled. Returns true if it may have written entries.</summary>
    /// <param name="timer">One of the <see cref="Timers"/>.</param>
    /// <param name="mayWrite">False if the object takes no entries.</param>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public bool Run(ObjectTimer timer, bool mayWrite, Func<Entry, Judgement>? admit)
    {
        if (timer == ObjectTimer.Seal)
        {
            if (!_seals.IsPending) return false;
            // Nothing becomes final in an upgraded space. A seal would also hide the notice, which an outline takes to be its device's last content.
            bool isUpgraded = local.Members is { Moves.Count: > 0 };
            _seals.Run(mayWrite && !isUpgraded, admit);
            if (isUpgraded && mayWrite) RecordUpgrade();
            _finality.Check(isRead: false);
            if (SpaceWithRules is { } space) _amendments.Check(space);
            return true;
        }
        if (!_members.TakeScheduled() || !mayWrite) return false;
        _members.Run(admit);
        return true;
    }

    /// <inheritdoc cref="SealUpkeep.BeforeWrite"/>
    public void BeforeWrite(IReadOnlyList<IObjectCommand> commands, Func<Entry, Judgement>? admit) => _seals.BeforeWrite(commands, admit);

    /// <summary>Warns of lost final changes before the app reads a space, or a short sync ends. The timer may not fire before the device stops.</summary>
    public void BeforeQuery(IObjectQuery query)
    {
        if (query is SealMessages.HasBacklog) _finality.Check(isRead: false);
        else if (query is SealMessages.GetSealer || RollbackWarnings.ReadsSpace(query)) _finality.Check(isRead: true);
    }

    /// <inheritdoc cref="ServerSeals.AfterOwnWrite"/>
    public void AfterWrite() => ServerSeals.AfterOwnWrite(local, setup.Identity);

    /// <inheritdoc cref="SealUpkeep.OnReceived"/>
    public void OnReceived(int first)
    {
        _members.OnReceived();
        _seals.OnReceived(first);
    }

    /// <inheritdoc cref="SealUpkeep.OnAdded"/>
    public void OnAdded(int first) => _seals.OnAdded(first);

    /// <inheritdoc cref="SealUpkeep.OnProgress"/>
    public void OnProgress(SyncProgress progress)
    {
        _members.OnProgress(progress);
        _seals.OnProgress(progress);
    }

    private void RecordUpgrade()
    {
        try
        {
            if (UpgradeRecord.Of(local.Journal, local.Replica.Id) is not null) return;
            new UpgradeRecord(local.Replica.Id).Save(local.Journal);
            setup.OnUpgradeDue?.Invoke();
        }
        catch (JournalException)
        {
            // The next load tries again, and so does opening the name as a group.
        }
    }

    /// <summary>The timers of the upkeep, in the order in which their work runs.</summary>
    public static readonly ObjectTimer[] Timers = [ObjectTimer.Upkeep, ObjectTimer.Seal];
}

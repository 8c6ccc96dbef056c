using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>Upkeep of a private object's members: hands out missing keys, and writes the <see cref="AutomaticDecisions"/>.</summary>
/// <remarks>
/// The upkeep runs after a random delay, so that the members' devices do not all write the same entries.
/// Decisions also wait until the log has caught up with a peer.
/// <see cref="ObjectUpkeep"/> owns this class, and the machine stores the entries that it writes.
/// </remarks>
/// <param name="local">The object. If it is not private, no upkeep is ever scheduled.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class MemberUpkeep(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly CatchUpWatch _catchUp = new(setup.Now, carryOut);
    private ManagerWarnings? _warnings;

    /// <summary>True while the timer for the upkeep is armed.</summary>
    public bool IsScheduled { get; private set; }

    /// <summary>True while a decision waits for a sync.</summary>
    public bool IsHeldBack { get; private set; }

    /// <summary>True if this object can need maintenance of its keys and invitations: it is private, and the node is not offline.</summary>
    public bool MayBeNeeded => !setup.IsOffline && local.Replica.Object is PrivateObject;

    /// <summary>Arms the timer, unless it is armed already, no peer can connect, or this device has never joined the object.</summary>
    public void Schedule()
    {
        if (setup.IsOffline || !(IsScheduled || local.HasJoined)) return;
        if (_catchUp.HasNewEntries && local.Members!.MayManage) _catchUp.Start();
        if (!IsScheduled) Arm(DelayMax);
    }

    /// <inheritdoc cref="CatchUpWatch.OnReceived"/>
    public void OnReceived() => _catchUp.OnReceived();

    /// <summary>Handles the response to <see cref="ObjectEffect.ReportProgress"/>.</summary>
    public void OnProgress(SyncProgress progress)
    {
        if (_catchUp.OnProgress(progress) && IsHeldBack && !IsScheduled) Arm(DelayAfterSyncMax);
    }

    /// <summary>Schedules the maintenance of keys and invitations if it has something to write now.</summary>
    public void ScheduleIfNeeded()
    {
        if (LinkMessages.Tend.IsPending(local)) Schedule();
    }

    /// <summary>Clears <see cref="IsScheduled"/>, and returns its previous value.</summary>
    public bool TakeScheduled()
    {
        bool wasScheduled = IsScheduled;
        IsScheduled = false;
        return wasScheduled;
    }

    /// <summary>
    /// Distributes missing keys, and writes the decisions if the log has caught up. That usually needs no write.
    /// It also warns a manager about people who need a decision.
    /// </summary>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public void Run(Func<Entry, Judgement>? admit)
    {
        var scope = _catchUp.IsCaughtUp ? UpkeepScope.All : UpkeepScope.Keys;
        var result = local.Write([new LinkMessages.Tend { Scope = scope }], setup.Identity, admit);
        if (result.Admitted.Count > 0) carryOut(new ObjectEffect.Wrote(result.Admitted, By: null));
        IsHeldBack = result.Refused?.Why == LinkMessages.WaitsForSync;
        // A pending closing can give keys to guests who are still shut out, so the warnings wait for it.
        if (IsHeldBack) _catchUp.Start();
        else (_warnings ??= new(local, carryOut)).Check();
    }

    private void Arm(TimeSpan delayMax)
    {
        Span<byte> part = stackalloc byte[2];
        setup.Random.Fill(part);
        var delay = delayMax * ((part[0] << 8) | part[1]) / ushort.MaxValue;
        IsScheduled = true;
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Upkeep, delay));
    }

    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(10), DelayAfterSyncMax = TimeSpan.FromSeconds(3);
}

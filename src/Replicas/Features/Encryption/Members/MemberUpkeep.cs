using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Upkeep of a private object's members and invitations: hands out missing keys and closes used-up invitations.</summary>
/// <remarks>
/// The upkeep runs after a random delay, so that the members' devices do not all write the same entries.
/// <see cref="ObjectUpkeep"/> owns this class, and the machine stores the entries that it writes.
/// </remarks>
/// <param name="local">The object. If it is not private, no upkeep is ever scheduled.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class MemberUpkeep(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private ManagerWarnings? _warnings;

    /// <summary>True while the timer for the upkeep is armed.</summary>
    public bool IsScheduled { get; private set; }

    /// <summary>True if this object can need maintenance of its keys and invitations: it is private, and the node is not offline.</summary>
    public bool MayBeNeeded => !setup.IsOffline && local.Replica.Object is SealedObject;

    /// <summary>Arms the timer, unless it is armed already, no peer can connect, or this device has never joined the object.</summary>
    public void Schedule()
    {
        if (setup.IsOffline || IsScheduled || !local.HasJoined) return;
        IsScheduled = true;
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Upkeep, RandomDelay()));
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
    /// Distributes missing keys and closes used-up invitations, which usually needs no write.
    /// It also warns a manager about people who need a decision.
    /// </summary>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public void Run(Func<Entry, Judgement>? admit)
    {
        var admitted = local.Write([new LinkMessages.Tend()], setup.Identity, admit).Admitted;
        if (admitted.Count > 0) carryOut(new ObjectEffect.Wrote(admitted, By: null));
        (_warnings ??= new(local, carryOut)).Check();
    }

    private TimeSpan RandomDelay()
    {
        Span<byte> part = stackalloc byte[2];
        setup.Random.Fill(part);
        return DelayMax * ((part[0] << 8) | part[1]) / ushort.MaxValue;
    }

    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(10);
}

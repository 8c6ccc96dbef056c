using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Saves an <see cref="UpgradeRecord"/> when a space with rules gets an owner's notice, so that the device follows by itself.</summary>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class UpgradeWatch(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    /// <summary>True while the timer is armed, so that the object must stay loaded.</summary>
    public bool IsPending { get; private set; }

    /// <summary>Arms the timer, if the object is a space with rules. Call it on a member's device, after loading and after each commit.</summary>
    public void Schedule()
    {
        if (IsPending || local.Members?.TypeId != GroupSpace.Id) return;
        IsPending = true;
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Upgrade, Delay));
    }

    /// <param name="mayWrite">False if the store takes nothing.</param>
    public void Run(bool mayWrite)
    {
        if (!IsPending) return;
        IsPending = false;
        if (mayWrite && local.Members!.Moves.Count > 0) Record();
    }

    private void Record()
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

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);   // One look covers a burst of entries.
}

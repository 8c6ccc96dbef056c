using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Checks the final items of one device whenever they are durable: each write counts once, stays, and was meant for this device.</summary>
internal sealed class FinalCheck(Club club, ClubPeer device)
{
    private (ContentHash Reign, ContentHash Head, int Restores, HashSet<string> Receipts) _kept = (default, default, 0, []);
    private bool _changesBranch;

    /// <summary>The receipts of all writes that the device has ever shown as final.</summary>
    public HashSet<string> EverFinal { get; } = [];

    public Violation? Look(GroupContext group)
    {
        var receipts = group.View.IsReady ? ClubRules.ReceiptsIn(group.View.Final) : [];
        EverFinal.UnionWith(receipts);
        device.SeenFinal.UnionWith(receipts);
        return FindUndone(group.Replica, receipts) ?? FindRepeated(group.View, receipts) ?? FindSentAgain(group.Replica) ?? FindLeak(group.View, receipts);
    }

    private Violation? FindUndone(GroupReplica replica, HashSet<string> receipts)
    {
        var reign = replica.Roster.Reigns[^1];
        string[] undone = _kept.Restores == device.Restores ? [.. _kept.Receipts.Except(receipts)] : [];

        // A restored sealer's fork leaves no proof in a dropped chapter. A device then leaves its branch for a base.
        // An owner's device may also change to the branch from which it will repair.
        _changesBranch |= replica.Own.Right == Right.Own && replica.Condition.HasFork && !replica.Roster.Has(_kept.Head);
        bool mayLeaveBranch = club.WasSealerRestored && (device.HasSkipped || _changesBranch);
        if (undone is [var first, ..] && _kept.Reign == reign.Id && !mayLeaveBranch)
            return new("final", $"{first} was final on {device.Name}, and is gone without a takeover");

        // After a takeover, a device shows its old state until it can read the new line.
        if (!(replica.Parts.Reader.Chapter?.Start >= reign.Number)) return null;
        club.Counters.Add("final writes that a takeover has undone", undone.Length);
        _changesBranch &= !replica.Condition.IsCurrent;
        _kept = (reign.Id, replica.Roster.Head.Id, device.Restores, receipts);
        return null;
    }

    private Violation? FindRepeated(GroupView view, HashSet<string> receipts) =>
        view.IsReady && !club.HasPutBack && ClubRules.TallyIn(view.Final) != receipts.Count
        ? new("once", $"on {device.Name}, {receipts.Count} writes have counted {ClubRules.TallyIn(view.Final)} times") : null;

    private Violation? FindSentAgain(GroupReplica replica) =>
        club.Writes.Find(write => write.Id is { } id && device.SeenFinal.Contains(write.Receipt) && replica.Parts.Outbox.Find(id) is not null) is { } again
        && replica.Condition.IsCurrent ? new("once", $"{again} was final there, and is sent again") : null;

    private Violation? FindLeak(GroupView view, HashSet<string> receipts)
    {
        var hidden = club.Writes.Where(write => write.HiddenFrom.Contains(device) && write.Device != device);
        var leak = hidden.FirstOrDefault(write => receipts.Contains(write.Receipt) || view.Writes.Pending.Any(known => known.Write.Id == write.Id));
        return leak is null ? null : new("removed", $"{device.Name} reads {leak}, which was written after its removal");
    }
}

using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Checks the final items of one device whenever they are durable: each write counts once, stays, and was meant for this device.</summary>
internal sealed class FinalCheck(Club club, ClubPeer device)
{
    private (ContentHash Reign, int Restores, int Choices, bool IsOut, HashSet<string> Receipts) _kept = (default, 0, 0, false, []);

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

        // A removed member chooses a line by opening her new invitation.
        bool hasChosen = _kept.Choices != device.Choices || (club.MayFork && _kept.IsOut && device.MayReturn);
        bool mayGoBack = _kept.Reign != reign.Id || hasChosen;
        if (!mayGoBack && undone.Except(club.MayFork ? device.SkippedBlindly : []).FirstOrDefault() is { } gone)
            return new("final", $"{gone} was final on {device.Name}, and is gone without anybody's decision");

        // A device shows its old state until it can read the new line.
        if (!(replica.Parts.Reader.Chapter?.Start >= reign.Number) || replica.Parts.Reader.Choice.IsMade) return null;
        club.Counters.Add("final writes that a person has undone", undone.Length);
        _kept = (reign.Id, device.Restores, device.Choices, !replica.Own.IsIn, receipts);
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

using Hhs.Groups;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Checks the final items of one device whenever they are durable: each write counts once, stays, and was meant for this device.</summary>
internal sealed class FinalCheck(Club club, ClubPeer device)
{
    private readonly Dictionary<string, ContentHash> _reigns = [];   // For each final write, the takeover that the device followed before it.
    private ContentHash _reign;
    private int _restores;

    /// <summary>The receipts of all writes that the device has ever shown as final.</summary>
    public HashSet<string> EverFinal { get; } = [];

    public Violation? Look(GroupContext group)
    {
        if (_restores != device.Restores) (_restores, _reign) = (device.Restores, default);
        if (_reign == default) _reigns.Clear();
        var (before, roster) = (_reign, group.Replica.Roster);
        _reign = roster.Reigns[^1].Id;
        var receipts = group.View.IsReady ? ClubRules.ReceiptsIn(group.View.Final) : [];
        EverFinal.UnionWith(receipts);
        foreach (string receipt in receipts) _reigns.TryAdd(receipt, before == default ? _reign : before);
        return FindUndone(receipts) ?? FindRepeated(group.View, receipts) ?? FindLeak(group.View, receipts);
    }

    private Violation? FindUndone(HashSet<string> receipts)
    {
        foreach (string undone in _reigns.Keys.Except(receipts).ToList())
        {
            if (_reigns[undone] == _reign) return new("final", $"{undone} was final on {device.Name}, and is gone without a takeover");
            _reigns.Remove(undone);
            club.Counters.Add("final writes that a takeover has undone");
        }
        return null;
    }

    private Violation? FindRepeated(GroupView view, HashSet<string> receipts) => view.IsReady && ClubRules.TallyIn(view.Final) != receipts.Count
        ? new("once", $"on {device.Name}, {receipts.Count} writes have counted {ClubRules.TallyIn(view.Final)} times") : null;

    private Violation? FindLeak(GroupView view, HashSet<string> receipts)
    {
        var hidden = club.Writes.Where(write => write.HiddenFrom.Contains(device) && write.Device != device);
        var leak = hidden.FirstOrDefault(write => receipts.Contains(write.Receipt) || view.Writes.Pending.Any(known => known.Write.Id == write.Id));
        return leak is null ? null : new("removed", $"{device.Name} reads {leak}, which was written after its removal");
    }
}

using Hhs.Groups;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Finds work that is unfinished. When all faults have ended, there must soon be none.</summary>
internal sealed class SettledCheck(Club club)
{
    public Violation? FindUnfinished()
    {
        if (club.Founder.Group is not { } founder) return new("progress", "the founder's device has not loaded the group");
        foreach (var peer in club.Members.Prepend(club.Relay))
        {
            if (WhyUnsettled(peer, founder) is { } why) return new("progress", $"{peer.Name} {why}");
        }
        // The link of a guest can be lost with a sealer's disk. She then waits for a line that has it.
        var call = club.Calls.Find(call => !club.MayGoBack || club.Members.Contains(call.Device));
        return call is null ? null : new("call", $"there is no end to {call}");
    }

    private string? WhyUnsettled(ClubPeer peer, GroupContext founder)
    {
        if (peer.Group is not { Replica: var replica } group) return "has not loaded the group";
        var condition = replica.Condition;
        if (condition.IsApart) return "is apart";
        if (replica.Roster.Head.Id != founder.Replica.Roster.Head.Id) return "has another roster than the founder";
        if (replica.Parts.Holdings.Progress != founder.Replica.Parts.Holdings.Progress) return "has other blocks than the founder";
        if (replica.Parts.Dropper.NeedsScrub) return "has not scrubbed its store";
        if (!replica.Parts.Dropper.HasForgotten) return replica.Parts.Holdings.HasNewestBase ? "has not forgotten" : "has not forgotten, and lacks the base";
        if (peer == club.Relay) return null;
        if (!condition.IsCurrent) return "cannot read the present chapter";
        if (condition.IsHoldingBack) return "holds its writes back";
        if (condition.Unsealed + condition.Requests > 0) return $"waits with {condition.Unsealed} writes and {condition.Requests} requests";
        if (group.View.Writes.HasPending) return "shows writes that never become final";
        if (replica.Roster.Contests.Count > 0) return "knows a contest, although all are honest";
        string? item = ClubRules.DifferenceOf(ClubRules.ItemsIn(group.View.Final), ClubRules.ItemsIn(founder.View.Final));
        return item is null ? null : $"and the founder disagree about {item}";
    }
}

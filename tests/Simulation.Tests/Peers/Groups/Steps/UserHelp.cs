using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Model;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Acts as the users of a group that stands still, but only where the protocol needs them. Source: docs/protocol/groups.md#limits.</summary>
internal sealed class UserHelp(Club club, Random random)
{
    public void Give()
    {
        if (club.Founder.Group?.Replica is not { } founder) return;
        List<ClubPeer> apart = [.. club.Members.Where(device => device.Group?.Replica.Condition.IsApart == true)];

        // A restore can undo a move, so that an earlier sealer waits.
        var sealers = club.Peers.Where(peer => peer == club.Sealer || peer.Key == founder.Roster.Sealer);
        var waiting = sealers.FirstOrDefault(peer => peer.Group?.Replica.Parts.Wait.IsWaiting == true);
        if (club.WasSealerRestored && waiting is not null) Resume(waiting);
        else if (club.MayFork && apart.Count > 0) EndFork(apart);
        else if (club.MayGoBack && HasLostBlocks(founder)) TakeOver("a chapter's last blocks were lost");
        else if (club.WasSealerRestored && HasLostBase(founder)) TakeOver("a base was lost with the blocks before it");
        foreach (var device in club.Members.Where(device => device.Group?.Replica.Condition.Doubted.Count > 0).ToList()) EndDoubts(device);
    }

    private IEnumerable<GroupReplica> Replicas => club.Members.Append(club.Relay).Select(peer => peer.Group?.Replica).OfType<GroupReplica>();

    private bool HasLostBlocks(GroupReplica founder) => founder.Parts.Holdings.Next is { Last: { } last } chapter
        && !Replicas.Any(other => other.Parts.Logs.Chapters.CopiesOf(chapter.Id).Any(copy => copy.Reaches(last)));

    private bool HasLostBase(GroupReplica founder) => !founder.Condition.IsCurrent && !Replicas.Any(other => other.Parts.Holdings.HasNewestBase);

    // An owner whose own device is apart may keep its branch instead.
    private void EndFork(List<ClubPeer> apart)
    {
        if (apart.Contains(club.Founder) && random.Next(2) == 0) TakeOver("the owner's device is apart");
        else apart.ForEach(FollowSealer);
    }

    private void FollowSealer(ClubPeer device)
    {
        club.Counters.Add("users who choose the sealer's line");
        device.Choices++;
        Act(device, "follows the sealer", actions => actions.FollowSealer());
    }

    // All devices are online by now. An open link, or a device that has lost its admission, is still missing.
    private void Resume(ClubPeer sealer)
    {
        club.Counters.Add("waits that the operator has ended");
        club.Trace($"the operator of {sealer.Name} resumes");
        sealer.Peer.Waits.Resume();
        sealer.Request(new ObjectProtocol.GetStatus());
    }

    private void TakeOver(string cause)
    {
        var owner = club.Founder;
        club.Counters.Add($"takeovers by phrase, because {cause}");
        Act(owner, $"takes over, because {cause}", actions => actions.TakeOver(owner.Person.Signing, club.Sealer.Key));
    }

    // The user thereby lets a removed person read again.
    private void EndDoubts(ClubPeer device)
    {
        club.Counters.Add("doubts that a user has ended");
        club.Writes.ForEach(write => write.HiddenFrom.RemoveAll(club.Members.Contains));
        Act(device, "ends its doubts", actions => actions.EndDoubts(device.Group!.Replica.Condition.Doubts));
    }

    // These actions have no messages yet. Any request makes the group advance.
    private void Act(ClubPeer device, string what, Func<MemberActions, Wish> action)
    {
        club.Trace($"{device.Name} {what}: {action(device.Group!.Replica.Actions).Error?.Detail ?? "done"}");
        device.Request(new ObjectProtocol.GetStatus());
    }
}

using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Acts as the users of a group that stands still, but only where the protocol needs them. Source: docs/protocol/groups.md#limits.</summary>
internal sealed class UserHelp(Club club)
{
    private ContentHash? _chosenLine;   // The last takeover by which an owner has kept her device's writes.

    public void Give()
    {
        if (club.Founder.Group?.Replica is not { } founder) return;
        if (club.WasSealerRestored && club.Sealer.Group?.Replica.Parts.Wait.IsWaiting == true) Resume();
        else if (club.Members.FirstOrDefault(device => device.Group?.Replica.Condition.IsAhead == true) is { } ahead) ChooseLine(ahead);
        else if (club.WasSealerRestored && HasRivalRepairs(founder.Roster)) TakeOver("two repairs were sealed");
        else if (club.MayGoBack && HasLostBlocks(founder)) TakeOver("a chapter's last blocks were lost");
        else if (club.WasSealerRestored && HasLostBase(founder)) TakeOver("a base was lost with the blocks before it");
        else if (club.WasSealerRestored && HasUnknownRepairer(founder.Roster)) TakeOver("a branch lacks the author of the repair");
        else if (club.WasSealerRestored && founder.Parts.Takeovers.WithholdsRepair) TakeOver("the owner was away for thirty days");
        foreach (var device in club.Members.Where(device => device.Group?.Replica.Condition.Doubted.Count > 0).ToList()) EndDoubts(device);
    }

    private IEnumerable<GroupReplica> Replicas => club.Members.Append(club.Relay).Select(peer => peer.Group?.Replica).OfType<GroupReplica>();

    private bool HasRivalRepairs(Roster line) => Replicas.Any(other => !line.Has(other.Roster.Reigns[^1].Id) && !other.Roster.Has(line.Reigns[^1].Id));

    private bool HasUnknownRepairer(Roster line) => Replicas.Any(other => LacksRepairer(other.Roster, line) || LacksRepairer(line, other.Roster));

    private static bool LacksRepairer(Roster branch, Roster repaired) => branch.PowerOf(repaired.Reigns[^1].Author) < Right.Own;

    private bool HasLostBlocks(GroupReplica founder) => founder.Parts.Holdings.Next is { Last: { } last } chapter
        && !Replicas.Any(other => other.Parts.Logs.Chapters.CopiesOf(chapter.Id).Any(copy => copy.Reaches(last)));

    private bool HasLostBase(GroupReplica founder) => !founder.Condition.IsCurrent && !Replicas.Any(other => other.Parts.Holdings.HasNewestBase);

    // If both lines have a due base, each takeover makes the other line's device decline. The owner stays with her first choice,
    // unless she has erased only on the other line. A base that is only old may be due by a wrong clock, so that nobody has dropped anything.
    private void ChooseLine(ClubPeer ahead)
    {
        var replica = ahead.Group!.Replica;
        var chosen = Replicas.Select(other => other.Roster).FirstOrDefault(line => line.Reigns[^1].Id == _chosenLine);
        if (chosen is not null && !replica.Roster.Has(chosen.Reigns[^1].Id) && (!LacksErasure(chosen, replica.Roster) || LacksErasure(replica.Roster, chosen)))
        {
            Act(ahead, "follows the line that its user has chosen", actions => actions.FollowDeclinedTakeover());
            return;
        }
        TakeOver("a takeover lacks writes", ahead);
        _chosenLine = replica.Roster.Reigns[^1].Id;
    }

    private static bool LacksErasure(Roster line, Roster other) => other.ForgottenAt is { } erasure && !line.Has(erasure.Id);

    // All devices are online by now. An open link, or a device that has lost its admission, is still missing.
    private void Resume()
    {
        club.Counters.Add("waits that the operator has ended");
        club.Trace($"the operator of {club.Sealer.Name} resumes");
        club.Sealer.Peer.Waits.Resume();
        club.Sealer.Request(new ObjectProtocol.GetStatus());
    }

    private void TakeOver(string cause, ClubPeer? device = null)
    {
        var owner = device ?? club.Founder;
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

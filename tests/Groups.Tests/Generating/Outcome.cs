using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Settling;

namespace Hhs.Groups.Tests;

/// <summary>The laws for a group whose hostile parties are all removed.</summary>
internal sealed class Outcome(World world, Action sync)
{
    public void Check()
    {
        var head = world[world.Keeper].Head;
        var members = world.Devices.FindAll(device => head.IsDevice(device.Key) && world[device].Head == head && !LacksSecret(device));
        world.Count("devices left on another line", world.Devices.Count(device => head.IsDevice(device.Key) && world[device].Head != head));
        var writers = members.FindAll(device => head.PowerOf(device.Key) >= Right.Write && !world[device].IsMisled);
        var last = writers.ConvertAll(device => (Device: device, Id: world.Write(device, device.Name)));
        sync();

        foreach (var device in members) CheckMember(device, members);
        world.Count("misled devices", members.Count(device => world[device].IsMisled));
        if (world[world.Keeper].IsMisled) return;

        var truth = world.Truth.At(world.Keeper.Replica.Parts.Reader.Final!.Place);
        foreach (var (device, id) in last) Law.Require(truth.Judged.Contains((id, true)), "progress", $"the last write of {device.Name} does not count");
        foreach (var device in writers) CheckWrites(device, truth);
        foreach (var device in members.Where(device => !world[device].IsMisled)) CheckVerdicts(device, truth);
        CheckNewcomer(members);

        // The newcomer meets the first relay, which may have the only copy of an honest removal from a lost line.
        world.Count("members put out by a late removal", members.RemoveAll(device => !world[world.Keeper].Head.IsDevice(device.Key)));
        new LastForgetting(world, sync).Check(members);
        world.Count("complete endings");
    }

    // A liar's false envelope leaves a device without the secret, unless a welcome reaches it. It then needs a new card.
    private bool LacksSecret(TestNode device)
    {
        if (device.Replica.Parts.Secrets.GroupSecret is not null) return false;
        var admission = world[device].Head.Seals[device.Replica.Own.Reader!.In];
        Law.Require(world.Archive.Untrusted.Contains(admission.Request.Id), "progress", $"{device.Name} never gets the secret");
        world.Count("devices that need a new card");
        return true;
    }

    private void CheckMember(TestNode device, List<TestNode> members)
    {
        var (parts, condition) = (device.Replica.Parts, device.Replica.Condition);
        Law.Require(condition is { IsCurrent: true, IsHoldingBack: false, IsApart: false, Requests: 0 }, "progress", $"{device.Name} is stuck");
        Law.Require(parts.Reader.Final!.Place == world.Keeper.Replica.Parts.Reader.Final!.Place, "progress", $"{device.Name} is behind");
        if (!world[device].IsMisled) Law.Require(device.Pending.Count == 0, "progress", $"{device.Name} still shows a pending write");

        bool hasMisledManager = members.Exists(other => other != device && other.Replica.Own.Right >= Right.Manage && world[other].HasGaps);
        Law.Require(!world[device].HasFalseSeed || hasMisledManager, "agreement", $"no honest welcome has corrected {device.Name}");

        var loaded = device.Roster.Find(parts.Loader.Origin!.Seal);
        bool isWitnessed = loaded is not null && members.Exists(other => FindsFalse(other, loaded));
        Law.Require(!isWitnessed || condition.ContestedAuthor is not null, "agreement", $"{device.Name} is not warned of its contested base");
        if (world[device].HasGaps) return;
        foreach (var disputed in parts.Bases.Disputed.Where(_ => device.Roster.Reigns.Count == 1))
            Law.Require(world.Archive.Untrusted.Contains(disputed.Request), "agreement", $"{device.Name} contests an honest base");
    }

    // A takeover can undo the key of an honest base. Its state is still true, so it needs no warning.
    private bool FindsFalse(TestNode witness, JudgedSeal sealedBase)
    {
        var bases = witness.Replica.Parts.Bases;
        return bases.IsDisputed(sealedBase) && (!bases.HasNoKey(sealedBase) || world.Archive.Untrusted.Contains(sealedBase.Request));
    }

    private void CheckWrites(TestNode device, TrueState truth)
    {
        var own = world.Writes.Where(write => write.Device == device).Select(write => write.Id).ToList();
        foreach (var id in own)
        {
            bool isLive = truth.Judged.Contains((id, true));
            var reason = device.Review.GetValueOrDefault(id);
            Law.Require(isLive || reason is not null || world[device].HasReportedLossOf(id), "once", $"a write of {device.Name} has vanished");
            Law.Require(!isLive || reason is null || reason == Outbox.OutcomeUnknown || reason == Outbox.Removed, "once", $"a refused write of {device.Name} counts");

            // A peer can bring an undone write to the new line. If that refuses it, it is in the review like any refused write.
            bool isRefused = truth.Judged.Contains((id, false)) && reason is not null;
            if (!isLive && !isRefused && world[device].OnceLive.Contains(id)) CheckUndone(device, id, reason);
            Law.Require(reason != Outbox.OutcomeUnknown || world[device].HasGaps, "once", $"{device.Name} does not know the outcome of a write");
        }

        var judged = truth.Judged.Select(each => each.Write).Where(own.Contains).ToList();
        Law.Require(world[device].HasGaps || judged.SequenceEqual(own.Where(judged.Contains)), "once", $"writes of {device.Name} count twice, or out of order");
        world.Count("writes checked", own.Count);
    }

    // The items do not show whether a write without effect was refused.
    private static void CheckVerdicts(TestNode device, TrueState truth) => Law.Require(
        device.Replica.History().All(each => truth.Judged.Contains((each.Write.Id, each.Verdict.IsLive))), "agreement", $"{device.Name} has other verdicts");

    private void CheckUndone(TestNode device, ContentHash id, SettledReason? reason)
    {
        bool isReported = world[device].HasReportedLossOf(id);
        Law.Require(isReported || (reason is not null && world[device].HasGaps) || reason == Outbox.Removed, "once", $"{device.Name} hides an undone write");
        world.Count("final writes that were undone for good");
    }

    private void CheckNewcomer(List<TestNode> members)
    {
        var newcomer = world.Watch(world.Network.AddDevice("new1"));
        var link = TestPerson.SecretOf("last invitation").Signing;
        TestNetwork.RequireDone(world.Keeper.Do(actions => actions.OpenLink(link, new(Right.Write, 1, LinkTerms.Never))));
        newcomer.Actions.Join(link, newcomer.Cards);
        sync();

        Law.Require(newcomer.Replica.Condition.IsCurrent, "progress", "a newcomer cannot read");
        Law.Require(!world[newcomer].IsMisled || members.Exists(device => world[device].HasGaps), "agreement", "a newcomer gets a removed liar's state");

        // The eavesdropper's failures prove something only if it succeeds with a member's secrets.
        var head = world[world.Keeper].Head;
        var written = world.Archive.EntriesOf<ChapterEntry.Transaction>(head.Chapter).LastOrDefault(entry => entry.Author == world.Keeper.Key);
        Law.Require(written is null || world.Eavesdropper.Opens(head.Chapter.Readers[0], written, head), "secrecy", "the eavesdropper opens nothing");
    }
}

using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The nodes have dropped the chapters behind a base. Then a takeover undoes that base, or a fork hides its key.</summary>
public sealed class LostBaseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_relay_seals_although_the_chapters_behind_an_undone_base_are_gone(bool isNewRelay)
    {
        var (network, ann, ola) = WithBaseThatOlaLacks();
        var relay = isNewRelay ? network.AddRelay("new relay") : network.Relay;
        UndoBase(network, ola, relay);

        ann.Take("b");
        network.Sync(relay, ann);

        Assert.Equal(["a", "b"], ann.FinalSeats.Keys);
        Assert.Equal(["a", "b"], network.Join("cat1", through: relay).FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_reload_does_not_make_a_device_wait_for_a_base_from_before_its_own_state(bool isAskedFirst)
    {
        var (network, ann, ola) = WithBaseThatOlaLacks();
        network.Disconnect(ann);

        // Without the file, the reload waits for a download.
        ann.Replica.Parts.Logs.Files.Drop(ann.Replica.Parts.Loader.Newest!.File);
        if (isAskedFirst) TestNetwork.RequireDone(ann.Do(actions => actions.LoadNewestBase()));
        UndoBase(network, ola, network.Relay);
        if (!isAskedFirst) ann.Do(actions => actions.LoadNewestBase());

        ann.Take("b");
        network.Sync(network.Relay, ann);

        Assert.Equal(["a", "b"], ann.FinalSeats.Keys);
    }

    [Theory]
    [InlineData("ann1", false), InlineData("ann1", true), InlineData("relay", false), InlineData("relay", true)]
    public void An_owners_device_whose_branch_lacks_the_key_of_the_base_repairs_from_a_members_branch(string sealerName, bool hasEndedChapter)
    {
        // Behind a relay's ended chapter, the repair comes only in some orders of delivery.
        var network = new TestNetwork(sealerName, seed: 6);
        network.Connect(network.Ann, network.Relay);
        network.Settle();
        var (ann, sealer) = (network.Ann, sealerName == "relay" ? network.Relay : network.Ann);
        var (bob, cat) = (network.Join("bob1", through: sealer), network.Join("cat1", through: sealer));
        var (ofAnn, ofRelay) = (ann.Store.Copy(), network.Relay.Store.Copy());
        bob.Take("b");
        network.Settle();
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Relay.Restart(ofRelay);
        ann.Restart(ofAnn);
        SealOtherBranch(sealer, cat, hasEndedChapter ? ann : null);
        network.Remove(cat);
        network.Sync(sealer, ann);

        network.Sync(ann, bob);
        network.Sync(sealer, bob);
        ann.Take("a");
        network.Settle();

        Assert.All([ann, bob], device => Assert.Equal(["a", "b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void A_member_who_knows_of_a_fork_keeps_her_final_items_until_the_repair()
    {
        var network = TestNetwork.Started();
        var (ann, relay, bob) = (network.Ann, network.Relay, network.Join("bob1"));
        network.Disconnect(ann);
        var backup = relay.Store.Copy();
        bob.Take("b");
        network.Settle();
        relay.Restart(backup);
        network.Sync(relay, ann);
        ann.Take("a");
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        network.Disconnect(ann);

        network.Sync(relay, bob);
        Assert.True(bob.Replica.Condition.HasFork);
        Assert.Equal(["b"], bob.FinalSeats.Keys);

        network.Sync(relay, ann);
        network.PutBack();
        Assert.All([ann, bob], device => Assert.Equal(["a", "b"], device.FinalSeats.Keys));
    }

    private static (TestNetwork Network, TestNode Ann, TestNode Ola) WithBaseThatOlaLacks()
    {
        var network = TestNetwork.Started();
        var (ann, ola) = (network.Ann, network.Join("ola1", Right.Own));
        ann.Take("a");
        network.Settle();
        ann.Do(actions => actions.EndChapter());
        network.Disconnect(ola);
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        return (network, ann, ola);
    }

    // Ola's device is lost before it has delivered any chapter.
    private static void UndoBase(TestNetwork network, TestNode ola, TestNode sealer)
    {
        TestNetwork.RequireDone(ola.TakeOver(sealer));
        network.Connect(ola, network.Ann);
        while (network.Ann.Roster.Reigns.Count == 1) Assert.True(network.DeliverOne());
        network.Remove(ola);
    }

    // The restored sealer gets the roster back from a member, and seals her entry before it has any block of the present chapter.
    private static void SealOtherBranch(TestNode sealer, TestNode member, TestNode? endedBy)
    {
        var (logs, line) = (sealer.Replica.Parts.Logs, member.Replica.RosterLog);
        foreach (var block in line.BlocksOf(line.Roster.Line.Skip(logs.Roster.Line.Count)))
            logs.Extend(block, RosterJudge.JudgeBlock(logs.Roster, block).JudgedSeal!);
        var chapter = logs.Roster.Present.Id;
        Add(new ChapterEntry.Transaction(chapter, chapter, Salt: default, new byte[UnreadableBytes]), member);
        if (endedBy is not null) Add(new Request.End(logs.Roster.Head.Id, GroupLimits.Format), endedBy);
        sealer.Advance();

        void Add(EntryBody body, TestNode author) => Assert.Null(logs.TryAddPending(GroupEntry.Sign(logs.Group, body, author.Secret.Signing), null));
    }

    private const int UnreadableBytes = 256;
}

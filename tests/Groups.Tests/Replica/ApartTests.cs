using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The relay is restored without noticing it, and seals for Cat before Bob has brought his final write back.</summary>
public sealed class ApartTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly TestNode _bob, _cat;

    public ApartTests() => (_bob, _cat) = (_network.Join("bob1", Right.Manage), _network.Join("cat1", Right.Manage));

    /// <summary>The state of a branch after its first write.</summary>
    public enum Then { Nothing, Writes, Invitation, End, WritesAndEnd }

    public static MatrixTheoryData<Then, Then> Branches => new(Enum.GetValues<Then>(), Enum.GetValues<Then>());

    [Theory]
    [MemberData(nameof(Branches))]
    public void The_sealer_goes_on_and_a_device_keeps_its_state_and_outbox_until_its_user_follows_the_sealer(Then lost, Then kept)
    {
        Fork(lost, kept);
        _bob.Take("later");
        _cat.Take("d");
        _bob.Restart();
        _network.Sync(Relay, _bob, Ann);
        Assert.All([Ann, _cat], device => Assert.Equal(["c", "d"], device.FinalSeats.Keys));
        Assert.All([Ann, _cat], device => Assert.Empty(TroublesOf(device)));
        Assert.Equal(["b"], _bob.FinalSeats.Keys);
        Assert.Equal([GroupTroubleKind.Apart], TroublesOf(_bob));

        TestNetwork.RequireDone(_bob.Do(actions => actions.FollowSealer()));

        Assert.Equal(["b"], _bob.UndoneSeats.Keys);
        _bob.Restart();
        _network.Sync(Relay, _bob);
        Assert.All([Ann, _bob, _cat], device => Assert.Equal(["c", "d", "later"], device.FinalSeats.Keys));
        Assert.Empty(TroublesOf(_bob));
    }

    [Theory]
    [MemberData(nameof(Branches))]
    public void An_owner_ends_it_by_her_phrase_on_that_device(Then lost, Then kept)
    {
        Fork(lost, kept);

        TestNetwork.RequireDone(_bob.Do(actions => actions.TakeOver(Ann.Person!.Phrase.Signing, Relay.Key)));
        _network.Sync(Relay, Ann);

        Assert.All([Ann, _bob, _cat], device => Assert.Equal(["b"], device.FinalSeats.Keys));
        Assert.Equal(["c"], _cat.UndoneSeats.Keys);
        Assert.Empty(TroublesOf(_bob));
    }

    [Theory]
    [InlineData(Then.Nothing), InlineData(Then.Invitation), InlineData(Then.WritesAndEnd)]
    public void The_choice_outlasts_a_restart_before_the_sealers_blocks_have_come(Then lost)
    {
        Fork(lost, Then.Writes);
        TestNetwork.RequireDone(_bob.Actions.FollowSealer());
        _bob.Advance();
        Assert.Equal(["b"], _bob.FinalSeats.Keys);

        _bob.Restart();
        _network.Sync(Relay, _bob);

        Assert.Equal(["c"], _bob.FinalSeats.Keys);
        Assert.Equal(["b"], _bob.UndoneSeats.Keys);
    }

    [Theory]
    [InlineData(Then.Nothing), InlineData(Then.WritesAndEnd)]
    public void A_snapshot_from_before_the_choice_does_not_bring_the_left_branch_back(Then kept)
    {
        Fork(kept: kept);
        byte[] snapshot = GroupSnapshot.Save(_bob.Replica.Parts, null);
        _network.FollowSealer();

        _bob.Restart(snapshot: snapshot);

        Assert.Equal(["c"], _bob.FinalSeats.Keys);
        Assert.False(_bob.Replica.Condition.IsApart);
    }

    [Fact]
    public void One_choice_does_not_cover_the_next_fork()
    {
        Fork();
        _network.FollowSealer();
        Assert.False(_bob.Replica.Parts.Reader.Choice.IsMade);
        Fork(mine: "b2", theirs: "c2");

        Assert.Equal(["b2", "c"], _bob.FinalSeats.Keys);
        Assert.True(_bob.Replica.Condition.IsApart);
    }

    [Fact]
    public void A_device_can_still_follow_after_hundreds_of_the_sealers_blocks()
    {
        Fork();
        for (int writes = 0; writes < GroupPeer.StrikesMax + 10; writes++) Write(_cat, "c");

        _network.FollowSealer();

        Assert.Equal(["c"], _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_peer_that_is_still_apart_does_not_draw_a_device_back()
    {
        var dan = _network.Join("dan1");
        Fork(Then.WritesAndEnd);
        _network.Sync(_bob, dan);

        TestNetwork.RequireDone(_bob.Do(actions => actions.FollowSealer()));
        _network.Sync(Relay);

        Assert.Equal(Relay.Roster.Head.Id, _bob.Roster.Head.Id);
        Assert.Equal(["c"], _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_peer_does_not_bring_the_left_seal_back_before_the_sealers_blocks_have_come()
    {
        var dan = _network.Join("dan1");
        Fork(Then.WritesAndEnd);
        TestNetwork.RequireDone(_bob.Actions.FollowSealer());
        _bob.Advance();
        _network.Disconnect(_bob);

        _network.Sync(dan, _bob);

        Assert.Equal(Relay.Roster.Head.Id, _bob.Roster.Head.Id);
    }

    [Fact]
    public void A_device_finds_a_longer_branch_by_itself_when_a_block_does_not_fit()
    {
        Fork(kept: Then.Writes);

        Assert.NotNull(_bob.Replica.Sync.Branches.FindRefused(Assert.Single(_bob.Replica.Sync.Peers)));
    }

    [Fact]
    public void The_sealer_takes_no_lost_end_that_cuts_its_blocks_off_although_that_seems_newer()
    {
        Relay.ClockError = TimeSpan.FromHours(1);
        Fork(Then.End, Then.Writes, andThen: () => Relay.ClockError = TimeSpan.Zero, bobComes: false);
        Relay.Restart();
        _network.Sync(Relay, _cat, _bob);

        Assert.Equal((false, true), (_cat.Replica.Condition.IsApart, _bob.Replica.Condition.IsApart));
    }

    [Fact]
    public void Without_the_dropped_seals_a_lower_number_keeps_a_device_from_skipping_to_a_base()
    {
        var dan = _network.Join("dan1");
        _network.Disconnect(dan);
        Fork(kept: Then.Writes, bobComes: false);
        _network.Sync(Relay, dan);
        Erase();

        _network.Sync(dan, _bob);

        Assert.Equal(["b"], _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_takes_no_end_of_its_chapter_from_a_member_if_that_cuts_its_blocks_off()
    {
        Fork(Then.End);
        _network.Sync(_bob, _cat);

        Assert.Equal(Relay.Roster.Head.Id, _cat.Roster.Head.Id);
    }

    [Fact]
    public void A_device_takes_no_later_end_of_its_chapter_from_a_member_whose_blocks_do_not_fit()
    {
        Fork(Then.WritesAndEnd, bobComes: false);
        _network.Disconnect(_cat);
        _network.Sync(_bob, _cat);
        _network.Sync(Relay, _cat);

        Assert.Equal(Relay.Roster.Head.Id, _cat.Roster.Head.Id);
        Assert.Empty(TroublesOf(_cat));
    }

    [Fact]
    public void The_sealer_knows_after_a_restart_that_its_blocks_are_newer_than_a_lost_end_of_their_chapter()
    {
        Fork(Then.WritesAndEnd, bobComes: false);
        Relay.Restart();
        _network.Sync(Relay, _cat, _bob);

        Assert.Equal((false, true), (_cat.Replica.Condition.IsApart, _bob.Replica.Condition.IsApart));
    }

    [Fact]
    public void A_device_stays_apart_when_a_sealing_device_asks_for_its_line_again()
    {
        var network = new TestNetwork("ann1");
        var (ann, bob) = (network.Ann, network.Join("bob1", Right.Manage, through: network.Ann));
        var backup = ann.Store.Copy();
        network.Invite(bob);
        ann.Restart(backup);
        TestNetwork.RequireDone(ann.Do(actions => actions.EndChapter()));
        network.Sync(ann, bob);
        Assert.True(bob.Replica.Condition.IsApart);

        ann.Replica.Sync.AskAgain();
        ann.Advance();
        network.Settle();

        Assert.True(bob.Replica.Condition.IsApart);
    }

    [Fact]
    public void A_write_that_a_restored_sealer_seals_before_its_key_still_counts_once()
    {
        var leaving = _network.Join("ivy1", Right.Read);
        Array.ForEach([Ann, _bob, _cat], device => _network.Disconnect(device));
        TestNetwork.RequireDone(leaving.Remove(leaving));
        var backup = Relay.Store.Copy();
        _network.Sync(Relay, _bob);
        _bob.Take("b");
        Relay.Restart(backup);
        Assert.Null(Relay.Replica.Parts.Logs.TryAddPending(_bob.Replica.Parts.Logs.Entries.List.Entries.Last(), new("peer")));
        Relay.Advance();

        _network.Sync(Relay, _bob, _cat);
        _network.FollowSealer();

        Assert.All([_bob, _cat], device => Assert.Equal(["b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void The_sealer_takes_no_erased_end_of_another_branch()
    {
        Fork(Then.Writes, andThen: Erase, bobComes: false);
        _network.Sync(Relay, _cat, _bob);

        Assert.Equal((false, true), (_cat.Replica.Condition.IsApart, _bob.Replica.Condition.IsApart));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_lost_end_that_only_seems_older_is_taken_with_its_blocks_or_dropped_seals(bool isErased)
    {
        Relay.ClockError = TimeSpan.FromHours(1);
        Relay.Restart();
        _network.Sync(Relay, _bob);
        Write(_bob, "a");
        Relay.ClockError = TimeSpan.Zero;
        var backup = Relay.Store.Copy();
        Branch(_bob, "b", Then.WritesAndEnd);
        if (isErased) Erase();

        Relay.Restore(backup);
        _network.Sync(Relay, _bob, _cat);

        Assert.Equal(_bob.Roster.Head.Id, Relay.Roster.Head.Id);
        Assert.Equal(["a", "b"], _cat.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(Then.Nothing), InlineData(Then.Writes)]
    public void A_device_does_not_skip_to_a_base_that_lacks_its_writes(Then kept)
    {
        Fork(kept: kept, bobComes: false);
        _network.Sync(Relay, Ann);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(Relay, _bob);
        Assert.Equal(["b"], _bob.FinalSeats.Keys);
        Assert.Equal([GroupTroubleKind.Apart], TroublesOf(_bob));

        _network.FollowSealer();

        Assert.Equal(["c"], _bob.FinalSeats.Keys);
        Assert.Equal(["b"], _bob.UndoneSeats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_device_does_not_skip_to_a_base_whose_numbers_hide_the_fork(bool asksManager)
    {
        HideFork();
        _network.Sync(asksManager ? _cat : Relay, _bob);
        Assert.Equal(["lost"], _bob.FinalSeats.Keys);
        Assert.Equal([GroupTroubleKind.Apart], TroublesOf(_bob));

        _network.Sync(Relay, _bob);
        _network.FollowSealer();

        Assert.Equal(["c"], _bob.FinalSeats.Keys);
        Assert.Equal(["lost"], _bob.UndoneSeats.Keys);
    }

    [Fact]
    public void A_hidden_fork_is_listed_after_a_move_to_a_new_relay_although_the_device_restarts_after_each_message()
    {
        HideFork();
        var next = _network.AddRelay("next relay");
        _network.Remove(Relay);
        TestNetwork.RequireDone(Ann.TakeOver(next));
        _network.Sync(next, Ann);
        for (int messages = 1; messages < 40; messages++)
        {
            _network.Connect(_bob, next);
            for (int left = messages; left > 0 && _network.DeliverOne();) left--;
            _bob.Restart();
        }

        Assert.Equal(["c"], _bob.FinalSeats.Keys);
        Assert.Equal(["lost"], _bob.UndoneSeats.Keys);
    }

    [Fact]
    public void A_node_keeps_the_seals_of_only_its_newest_dropped_chapters()
    {
        Write(_bob, "b");
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        var (dropped, last) = (Relay.Replica.Parts.Logs.DroppedSeals, Relay.Roster.Chapters[0].Last!.Tip);
        Assert.NotNull(dropped.Find(last));
        Array.ForEach([_bob, _cat], device => _network.Disconnect(device));

        while (Relay.Roster.Present.Index <= 256) TestNetwork.RequireDone(Ann.Do(actions => actions.EndChapter()));
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));

        Assert.Null(dropped.Find(last));
    }

    [Theory]
    [InlineData(Then.Nothing), InlineData(Then.Invitation), InlineData(Then.End)]
    public void A_relay_that_does_not_seal_follows_the_sealer_by_itself_and_stands_in_for_it(Then lost)
    {
        var network = TestNetwork.Started(sealer: "ann1");
        var (ann, bob, backup) = (network.Ann, network.Join("bob1", Right.Manage), network.Ann.Store.Copy());
        bob.Take("b");
        network.Settle();
        if (lost == Then.Invitation) network.Invite(bob);
        if (lost == Then.End) bob.Do(actions => actions.EndChapter());
        ann.Restart(backup);
        ann.Take("a");
        network.Invite(ann);
        network.Sync(network.Relay, ann);
        Assert.Equal(["b"], bob.FinalSeats.Keys);

        network.FollowSealer();
        network.PutBack();

        Assert.All([ann, bob], device => Assert.Equal(["a", "b"], device.FinalSeats.Keys));
    }

    [Fact]
    public void A_new_device_with_the_roster_of_a_member_who_is_apart_follows_a_relay_whose_line_admits_it()
    {
        var network = TestNetwork.Started(sealer: "ann1");
        var (ann, bob, backup) = (network.Ann, network.Join("bob1", Right.Manage), network.Ann.Store.Copy());
        network.Invite(bob);
        network.Disconnect(bob);
        var laptop = network.AddDevice("ann2");
        network.Connect(laptop, bob);
        laptop.Do(actions => actions.ShowPhrase(ann.Person!.Phrase.Signing));
        network.Disconnect(laptop);
        Assert.Equal(bob.Roster.Head.Id, laptop.Roster.Head.Id);
        ann.Restart(backup);
        TestNetwork.RequireDone(ann.Do(actions => actions.AddCard(laptop.Cards[0])));
        network.Sync(network.Relay, ann);

        network.Sync(network.Relay, laptop);

        Assert.Equal(ann.Roster.Head.Id, laptop.Roster.Head.Id);
        Assert.True(laptop.Replica.Condition.IsCurrent);
    }

    [Fact]
    public void A_lost_removal_is_sealed_again_before_any_choice()
    {
        var eve = _network.Join("eve1");
        Fork(andThen: () => TestNetwork.RequireDone(_bob.Remove(eve)));

        Assert.Equal(Right.None, Relay.Roster.RightOf(eve.Person!.Id));
        Assert.Equal(["b"], _bob.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_writer_doubts_a_reader_of_the_other_branch_until_the_chapter_ends_or_she_accepts_that(bool accepts)
    {
        var (dan, eve) = (_network.Join("dan1"), _network.AddDevice("eve1"));
        Fork(kept: Then.Invitation, andThen: () =>
        {
            TestNetwork.RequireDone(_bob.Do(actions => actions.Give(eve.Person!.Id, Right.Read, eve.Cards)));
            TestNetwork.RequireDone(_bob.Remove(eve));
        });
        _network.Disconnect(_bob);
        dan.Take("d");
        _network.Sync(Relay, dan);
        _network.FollowSealer();
        dan.Restart();
        _network.Sync(Relay, dan);
        Assert.Equal(["c"], _cat.Seats.Keys);
        Assert.Contains(eve.Key, dan.Replica.Condition.Doubted);

        if (accepts) dan.Do(actions => actions.EndDoubts(dan.Replica.Condition.Doubts));
        else _network.Sync(_bob, _cat);

        Assert.Equal(["c", "d"], _cat.FinalSeats.Keys);
        Assert.Equal(accepts ? 0 : 1, Relay.Roster.Present.Index);
        Assert.Empty(TroublesOf(dan));
    }

    [Fact]
    public void Nobody_takes_a_new_repair_of_an_owners_stolen_device()
    {
        Fork();
        _network.Sync(Relay, Ann);
        _network.Sync(Ann, _cat);
        var (roster, fork) = (Ann.Roster, Groups.Fork.Of(TipSealOf(_bob), TipSealOf(_cat)));
        var repair = new Takeover(roster.Line.Count, roster.Head.Id, long.MaxValue >> 20, new(roster.Present.Id, 99, roster.Head.Id), Relay.Key, 0, fork);
        var block = Block.Of(GroupEntry.Sign(Ann.Replica.Id, repair, Ann.Secret.Signing), []);
        Ann.Replica.Parts.Logs.Extend(block, RosterJudge.JudgeBlock(roster, block).JudgedSeal!);
        Ann.Advance();
        _network.Settle();

        Assert.All([Relay, _cat], node => Assert.Single(node.Roster.Reigns));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static GroupEntry TipSealOf(TestNode node) => node.Replica.Parts.Logs.Chapters.Of(node.Roster.Present).TipSeal!;

    private IEnumerable<GroupTroubleKind> TroublesOf(TestNode node) =>
        GroupTroubles.StatusOf(node.Replica, _network.UtcNow).Troubles.Select(trouble => trouble.Kind).Except([GroupTroubleKind.LinksClosed]);

    private void Fork(Then lost = default, Then kept = default, Action? andThen = null, bool bobComes = true, string mine = "b", string theirs = "c")
    {
        _network.Sync(Relay);
        var backup = Relay.Store.Copy();
        Array.ForEach([Ann, _cat], device => _network.Disconnect(device));
        Branch(_bob, mine, lost);
        andThen?.Invoke();
        _network.Sync(Relay);
        Relay.Restart(backup);
        _network.Sync(Relay, _cat);
        Branch(_cat, theirs, kept);
        if (!bobComes) return;
        _network.Sync(Relay, _bob);

        // A lost invitation still extends the relay's roster, and so begins a wait.
        if (lost == Then.Invitation) Relay.Resume();
    }

    // Cat's device is restored with the relay, and writes again. So the base has no lower number than Bob's state.
    private void HideFork()
    {
        _network.Sync(Relay);
        var (ofRelay, ofCat) = (Relay.Store.Copy(), _cat.Store.Copy());
        _network.Disconnect(Ann);
        Write(_cat, "lost");
        Relay.Restart(ofRelay);
        _cat.Restart(ofCat);
        _network.Sync(Relay, _cat, Ann);
        Branch(_cat, "c", Then.Writes);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(Relay);
    }

    // A seat is taken once, so the further writes only make the chapter longer.
    private void Branch(TestNode device, string seat, Then then)
    {
        for (int writes = then is Then.Writes or Then.WritesAndEnd ? 3 : 1; writes > 0; writes--) Write(device, seat);
        if (then == Then.Invitation) _network.Invite(device);
        if (then is Then.End or Then.WritesAndEnd) TestNetwork.RequireDone(device.Do(actions => actions.EndChapter()));
    }

    private void Erase()
    {
        _network.Sync(Relay, Ann);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(Relay);
    }

    private void Write(TestNode device, string seat)
    {
        device.Take(seat);
        _network.Settle();
    }
}

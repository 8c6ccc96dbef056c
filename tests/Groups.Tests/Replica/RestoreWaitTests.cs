using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>When a sealer that may have been restored waits, what it does meanwhile, and what ends its wait.</summary>
public sealed class RestoreWaitTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly TestNode _bob, _cy;

    public RestoreWaitTests()
    {
        (_bob, _cy) = (_network.Join("bob1"), _network.Join("cy1"));
        _network.Sync(Relay);
    }

    [Fact]
    public void It_seals_nothing_for_three_days_while_a_device_is_missing()
    {
        Relay.Restore(Relay.Store);
        _bob.Take("b");
        _network.Sync(Relay, Ann, _bob);

        _network.Wait(TimeSpan.FromHours(71));
        Assert.Empty(_bob.FinalSeats);
        Assert.Equal([_cy.Key], Missing);
        _network.Wait(TimeSpan.FromHours(1));
        Assert.Equal(["b"], _bob.FinalSeats.Keys);
    }

    [Fact]
    public void The_shown_lines_and_the_end_outlast_a_restart()
    {
        Relay.Restore(Relay.Store);
        _network.Sync(Relay, Ann, _bob);
        Relay.Restart();
        Assert.Equal([_cy.Key], Missing);

        _network.Sync(Relay, _cy, Ann);
        _network.Invite(Ann);
        Relay.Restart();

        Assert.False(Wait.IsWaiting);
    }

    [Fact]
    public void Each_device_shows_its_line_again_after_a_further_restore()
    {
        Relay.Restore(Relay.Store);
        _network.Sync(Relay, Ann, _bob);

        Relay.Restore(Relay.Store);

        Assert.Equal([Ann.Key, _bob.Key, _cy.Key], Missing);
    }

    [Fact]
    public void An_open_link_counts_as_a_missing_device_until_its_guest_has_come()
    {
        var (link, dora) = (_network.Invite(Ann), _network.AddDevice("dora1"));
        var backup = BackUp(Ann, _bob, _cy);
        _network.Connect(dora, Relay);
        TestNetwork.RequireDone(dora.Do(actions => actions.Join(link, dora.Cards)));
        dora.Take("d");
        Restore(backup);

        _bob.Take("b");
        _network.Sync(Relay, Ann, _bob, _cy);
        Assert.Equal([link.KeyId], Missing);
        _network.Sync(Relay, dora);

        Assert.Equal(["b", "d"], _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_that_a_lost_seal_has_admitted_is_missing_too()
    {
        var backup = BackUp(_bob, _cy);
        var dora = _network.Join("dora1");
        Restore(backup);

        _network.Sync(Relay, _bob, _cy, Ann);

        Assert.Equal([dora.Key], Missing);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_device_has_not_shown_its_line_before_its_seals_have_arrived(bool isRosterSeal)
    {
        var backup = BackUp(_bob, _cy);
        if (isRosterSeal) Ann.Do(actions => actions.EndChapter());
        else Ann.Take("a");
        Restore(backup);
        _network.Sync(Relay, _bob, _cy);

        _network.Connect(Ann, Relay);
        while (Relay.Replica.Sync.Peers[^1].Status is null) Assert.True(_network.DeliverOne());
        _network.Disconnect(Ann);

        Assert.Equal([Ann.Key], Missing);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_device_on_another_branch_has_shown_its_line(bool isRosterSeal)
    {
        var backup = BackUp(Ann, _cy);
        _bob.Take("lost 1");
        _network.Settle();
        _bob.Take("lost 2");
        if (isRosterSeal) _bob.Remove(_bob, Right.Read);
        Restore(backup);
        Relay.Resume();
        Ann.Take("a");
        _network.Sync(Relay, Ann);
        if (isRosterSeal) Ann.Do(actions => actions.EndChapter());

        Relay.Restore(Relay.Store);
        _network.Sync(Relay, _bob);

        Assert.Equal([Ann.Key, _cy.Key], Missing);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_lost_seal_proves_an_unnoticed_restore(bool isRosterSeal)
    {
        var backup = BackUp(_cy);
        if (isRosterSeal) Ann.Do(actions => actions.EndChapter());
        else Ann.Take("a");
        _network.Settle();
        Relay.Restart(backup);
        _network.Wait(TimeSpan.FromDays(1));
        Assert.False(Wait.IsWaiting);

        _network.Connect(Ann, Relay);
        _network.Settle();
        Relay.Restart();

        Assert.Equal([_bob.Key, _cy.Key], Missing);
        Assert.Equal(TimeSpan.FromDays(2), Wait.Left);
    }

    [Fact]
    public void A_lost_seal_prolongs_the_wait_after_a_crash_and_a_further_crash_does_not_shorten_it()
    {
        var backup = BackUp(_cy);
        Ann.Take("a");
        _network.Settle();
        Crash(backup);
        Assert.Equal(TimeSpan.FromHours(1), Wait.Left);

        _network.Connect(Ann, Relay);
        _network.Settle();
        Crash(Relay.Store);

        Assert.Equal(TimeSpan.FromDays(3), Wait.Left);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_group_that_the_store_lacks_waits(bool isNoticed)
    {
        if (isNoticed) Relay.Restore(new());
        else Relay.Restart(new());

        _network.Sync(Relay, Ann, _bob);

        Assert.Equal([_cy.Key], Missing);
    }

    [Fact]
    public void A_new_group_does_not_wait()
    {
        var network = new TestNetwork();
        network.Relay.Restore(new());

        network.Sync(network.Relay, network.Ann);
        var bob = network.Join("bob1");
        bob.Take("b");
        network.Settle();

        Assert.Equal(["b"], bob.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Only_a_takeover_from_after_the_start_ends_the_wait(bool isLost)
    {
        var backup = BackUp(_cy);
        if (isLost) Ann.TakeOver(Relay);
        Restore(backup);
        _network.Sync(Relay, Ann);

        if (!isLost) Ann.TakeOver(Relay);

        Assert.Equal(isLost, Wait.IsWaiting);
    }

    [Fact]
    public void An_earlier_takeover_does_not_end_the_wait_even_if_no_lost_seal_follows_it()
    {
        var backup = BackUp(_cy, Ann);
        TestNetwork.RequireDone(Ann.TakeOver(Relay));
        Restore(backup);

        _network.Sync(Relay, Ann);

        Assert.Equal((2, true), (Relay.Roster.Reigns.Count, Wait.IsWaiting));
    }

    [Fact]
    public void A_takeover_in_the_backup_does_not_end_the_wait_although_its_owners_clock_was_ahead()
    {
        Ann.ClockError = TimeSpan.FromDays(1);
        TestNetwork.RequireDone(Ann.TakeOver(Relay));

        Relay.Restore(Relay.Store);

        Assert.True(Wait.IsWaiting);
    }

    [Fact]
    public void The_operator_ends_the_wait()
    {
        Relay.Restore(Relay.Store);
        _bob.Take("b");
        _network.Sync(Relay, _bob);

        Relay.Resume();
        _network.Settle();

        Assert.Equal(["b"], _bob.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void It_passes_writes_on_at_once_after_a_crash_and_after_a_restore_once_each_manager_has_come(bool isCrash)
    {
        if (isCrash) Crash(Relay.Store);
        else Relay.Restore(Relay.Store);
        _bob.Take("b");

        _network.Sync(Relay, _bob, _cy);
        Assert.Equal(isCrash, _cy.Seats.ContainsKey("b"));
        Assert.Equal(0, _bob.Replica.Condition.Unsent);
        _network.Sync(Relay, Ann);

        Assert.Equal(["b"], _cy.Seats.Keys);
    }

    [Fact]
    public void It_passes_writes_on_while_only_a_writer_is_missing()
    {
        Relay.Restore(Relay.Store);
        _bob.Take("b");

        _network.Sync(Relay, _bob, Ann);

        Assert.Equal(["b"], Ann.Seats.Keys);
        Assert.Empty(Ann.FinalSeats);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_second_device_that_has_missed_a_removal_does_not_let_writes_through(bool isStrike)
    {
        var second = _network.AddDevice(isStrike ? "bob2" : "ann2");
        _network.Connect(second, Relay);
        TestNetwork.RequireDone(second.Recover());
        var (remover, removed) = isStrike ? (_bob, second) : (Ann, _bob);
        var backup = isStrike ? BackUp(Ann, _cy, removed) : BackUp(second, _cy, removed);
        if (isStrike) remover.Do(actions => actions.Strike(_bob.Person!.RevocationOf(second.Key)));
        else remover.Remove(removed);
        Restore(backup);

        _cy.Take("secret");
        _network.Sync(Relay, isStrike ? Ann : second, _cy, removed);
        Assert.Empty(removed.Seats);
        _network.Sync(Relay, remover, second);

        Assert.Empty(removed.Seats);
        Assert.Equal(["secret"], remover.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Of_the_devices_that_an_upgrade_has_admitted_only_one_that_never_took_part_is_not_awaited(bool hasTakenPart)
    {
        var network = new TestNetwork();
        var (relay, phone, other) = (network.Relay, network.AddDevice("bob1"), network.AddDevice("bob2"));
        network.Ann.Do(actions => actions.Give(phone.Person!.Id, Right.Write, [phone.Cards[0], other.Cards[0]]));
        network.Sync(relay, network.Ann);
        if (hasTakenPart) network.Sync(relay, other);
        relay.Restore(relay.Store);

        network.Sync(relay, network.Ann);
        Assert.Contains(phone.Key, relay.Replica.Parts.Wait.Missing.Select(reader => reader.Key));
        network.Sync(relay, phone);

        Assert.Equal(hasTakenPart, relay.Replica.Parts.Wait.IsWaiting);
    }

    [Fact]
    public void A_sealing_device_that_was_alone_at_its_backup_waits_for_a_later_guest()
    {
        var network = new TestNetwork("ann1");
        var (ann, backup) = (network.Ann, network.Ann.Store.Copy());
        var bob = network.Join("bob1", through: ann);
        bob.Take("b");
        network.Settle();
        ann.Restore(backup);

        ann.Take("a");
        network.Sync(ann, bob);

        Assert.Equal(["a", "b"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_sealing_device_waits_for_its_relay_which_alone_has_its_last_seals()
    {
        var network = TestNetwork.Started("ann1");
        var (ann, bob) = (network.Ann, network.Join("bob1"));
        var backup = ann.Store.Copy();
        network.Disconnect(bob);
        ann.Take("lost");
        network.Settle();
        ann.Restore(backup);

        bob.Take("b");
        network.Sync(ann, bob);
        Assert.Empty(bob.FinalSeats);
        network.Sync(network.Relay, ann);

        Assert.Equal(["b", "lost"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_member_is_told_of_the_wait_also_offline_until_the_sealer_goes_on()
    {
        Relay.Restore(Relay.Store);
        _network.Sync(Relay, _bob);
        _bob.Restart();
        Assert.Equal([GroupTroubleKind.Waiting], TroublesOf(_bob).Select(trouble => trouble.Kind));

        _network.Sync(Relay, _bob);
        _network.Sync(Relay, Ann, _cy);

        Assert.Empty(TroublesOf(_bob));
    }

    [Fact]
    public void A_removed_device_is_not_done_before_it_has_brought_its_blocks()
    {
        var backup = BackUp(Ann, _cy);
        _bob.Take("b");
        _network.Settle();
        _bob.Remove(_bob);
        Restore(backup);

        _network.Connect(_bob, Relay);
        while (_bob.Replica.ProgressWith(null).Untaken > 0) Assert.True(_network.DeliverOne());
        _network.Disconnect(_bob);
        _network.Sync(Relay, Ann);

        Assert.Equal(["b"], Ann.FinalSeats.Keys);
    }

    [Fact]
    public void A_stranger_without_a_true_seal_is_not_asked_for_blocks()
    {
        Relay.Restore(Relay.Store);
        var (eve, roster) = (TestPerson.SecretOf("eve1").Signing, Relay.Roster);
        var forged = GroupEntry.Sign(Relay.Replica.Id, new ChapterSeal(new(roster.Present.Id, 99, roster.Head.Id), roster.Head.Id, default), eve);
        var status = new GroupMessage.Status(new(roster.Head.Id, new(roster.Present.Id, 100, forged.Id)))
        {
            HeadSeal = Relay.Replica.RosterLog.SealOf(roster.Head),
            ChapterSeal = forged,
        };
        var connection = _network.ConnectRaw(Relay, eve.KeyId);

        connection.Send(MessageCodec.Write(status));

        Assert.All(connection.Received, message => Assert.IsType<GroupMessage.Status>(message));
    }

    [Fact]
    public void A_full_relay_takes_all_its_lost_blocks()
    {
        var backup = BackUp(Ann, _cy);
        for (int seat = 0; seat < 4; seat++)
        {
            _bob.Take($"{seat}", new('x', 400_000));
            _network.Settle();
        }
        Restore(backup);
        Relay.IsFull = true;

        _network.Sync(Relay, _bob);

        Assert.Equal([Ann.Key, _cy.Key], Missing);
    }

    [Fact]
    public void A_manager_closes_no_expired_link_during_the_wait_so_that_she_doubts_no_guest_who_came_in_time()
    {
        var (link, dora) = (_network.Invite(Ann, ends: _network.UtcNow.AddHours(1).ToUnixTimeSeconds()), _network.AddDevice("dora1"));
        var backup = BackUp(Ann);
        _network.Connect(dora, Relay);
        TestNetwork.RequireDone(dora.Do(actions => actions.Join(link, dora.Cards)));
        Restore(backup);
        Ann.Restart();

        _network.Sync(Relay, Ann);
        _network.Sync(Relay, dora, _bob, _cy);

        Assert.Empty(TroublesOf(Ann));
    }

    [Fact]
    public void A_sealing_device_names_the_missing_people_and_shares_nothing_before_its_own_lost_removal_is_back()
    {
        var network = new TestNetwork("ann1");
        var (ann, bob, eve) = (network.Ann, network.Join("bob1", through: network.Ann), network.Join("eve1", through: network.Ann));
        var backup = ann.Store.Copy();
        network.Disconnect(eve);
        ann.Remove(eve);
        ann.Restore(backup);

        ann.Take("secret");
        network.Sync(ann, eve);
        Assert.Equal([$"{bob.Person!.Id}"], Assert.Single(TroublesOf(ann)).People);
        network.Sync(ann, bob);

        Assert.Equal(["secret"], bob.FinalSeats.Keys);
        Assert.Empty(eve.Seats);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private RestoreWait Wait => Relay.Replica.Parts.Wait;

    private IEnumerable<KeyId> Missing => Wait.Missing.Select(reader => reader.Key);

    private IReadOnlyList<GroupTrouble> TroublesOf(TestNode device) => GroupTroubles.StatusOf(device.Replica, _network.UtcNow).Troubles;

    // The given devices go offline, and so miss all that the backup lacks.
    private MemoryGroupStore BackUp(params TestNode[] leaving)
    {
        _network.Sync(Relay);
        foreach (var device in leaving) _network.Disconnect(device);
        return Relay.Store.Copy();
    }

    private void Restore(MemoryGroupStore backup)
    {
        _network.Wait(TimeSpan.FromDays(1));
        Relay.Restore(backup);
    }

    private void Crash(MemoryGroupStore disk)
    {
        Relay.Environment.Waits.OnCrashed(TimeSpan.FromHours(1));
        Relay.Restart(disk);
    }
}

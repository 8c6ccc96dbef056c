using Hhs.Model.Hashing;

namespace Hhs.Groups.Tests;

/// <summary>The time of a chapter seal, which the rules read as <c>now</c>.</summary>
public sealed class SealTimeTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void All_devices_judge_a_write_by_the_time_at_which_it_reached_the_sealer()
    {
        var bob = _network.Join("bob1");
        _network.Disconnect(bob);
        var write = bob.Take("a");
        _network.Wait(TimeSpan.FromDays(20));
        long arrival = Now;

        _network.Sync(Relay, bob);

        Assert.All([Ann, bob], device => Assert.Equal(arrival, device.Times[write]));
        Assert.All([Ann, bob], device => Assert.False(device.Replica.Condition.IsClockOff));
    }

    [Fact]
    public void A_write_keeps_its_time_through_the_wait_after_a_restore_and_through_a_restart()
    {
        _network.Join("bob1");
        Relay.Restore(Relay.Store);
        _network.Sync(Relay, Ann);
        (ContentHash Write, long Time)[] writes = [TakeAndWait("a"), TakeAndWait("b")];
        Relay.Restart();
        _network.Sync(Relay, Ann);
        Assert.Empty(Ann.FinalSeats);

        Relay.Resume();
        _network.Settle();

        Assert.All(writes, each => Assert.Equal(each.Time, Ann.Times[each.Write]));
        Assert.Empty(Relay.Replica.Parts.Logs.Diary.All(Note.Arrival));
    }

    [Theory]
    [InlineData(6), InlineData(-6), InlineData(10_000_000)]
    public void A_wrong_clock_of_the_sealer_is_a_trouble_until_it_is_right_again(int minutes)
    {
        Relay.ClockError = TimeSpan.FromMinutes(minutes);
        TakeAndWait("a", seconds: 1);
        Assert.Contains(Troubles, trouble => trouble.Kind == GroupTroubleKind.Clock);

        Relay.ClockError = TimeSpan.FromMinutes(4);
        var (write, time) = TakeAndWait("b", seconds: 1);

        Assert.Equal(time + 240, Ann.Times[write]);
        Assert.Empty(Troubles);
    }

    [Theory]
    [InlineData(6), InlineData(-6)]
    public void A_wrong_clock_is_still_a_trouble_after_a_start_from_a_snapshot(int minutes)
    {
        Relay.ClockError = TimeSpan.FromMinutes(minutes);
        TakeAndWait("a", seconds: 1);

        Ann.Restart(snapshot: GroupSnapshot.Save(Ann.Replica.Parts, indexes: null));

        Assert.True(Ann.Replica.Condition.IsClockOff);
    }

    [Fact]
    public void A_clock_that_was_a_day_ahead_is_no_trouble_a_day_after_its_correction()
    {
        Ann.ClockError = TimeSpan.FromDays(1);
        TakeAndWait("a", seconds: 1);
        Assert.True(Ann.Replica.Condition.IsClockOff);
        Ann.ClockError = TimeSpan.Zero;
        Ann.Advance();

        _network.Wait(TimeSpan.FromDays(2));
        Ann.Restart();

        Assert.Empty(Troubles);
    }

    [Fact]
    public void A_member_learns_that_her_write_may_miss_a_deadline_while_the_sealer_is_away()
    {
        _network.Disconnect(Ann);
        Ann.Take("a");
        Assert.Contains("deadline", Assert.Single(Troubles).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, null, true), InlineData(1, 0L, false), InlineData(2, null, false), InlineData(2, GroupLimits.TimeMax, true)]
    public void A_seal_has_a_time_exactly_in_format_2(int format, long? time, bool isValid)
    {
        var network = TestNetwork.Started(format: format);
        network.Ann.Take("a");
        var (logs, roster) = (network.Ann.Replica.Parts.Logs, network.Ann.Roster);
        GroupEntry[] entries = [.. logs.Entries.List.Entries];
        var seal = new ChapterSeal(logs.Chapters.Of(roster.Present).Tip, roster.Head.Id, ChapterSeal.OrderOf(entries)) { Time = time };

        var why = logs.TryAppend(roster.Present, Block.Of(GroupEntry.Sign(logs.Group, seal, network.Relay.Secret.Signing), entries));

        Assert.Equal(isValid, why is null);
    }

    [Fact]
    public void A_seal_beyond_the_year_9999_is_malformed()
    {
        var seal = new ChapterSeal(ChapterPlace.StartOf(Ann.Replica.Id), default, default) { Time = DateTimeOffset.MaxValue.ToUnixTimeSeconds() + 1 };
        Assert.Contains("9999", Assert.Throws<ArgumentException>(() => GroupEntry.Sign(default, seal, Relay.Secret.Signing)).Message, StringComparison.Ordinal);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private long Now => _network.UtcNow.ToUnixTimeSeconds();

    private IReadOnlyList<GroupTrouble> Troubles => GroupTroubles.StatusOf(Ann.Replica, _network.UtcNow).Troubles;

    private (ContentHash Write, long Time) TakeAndWait(string seat, int seconds = 3_600)
    {
        var taken = (Ann.Take(seat), Now);
        _network.Wait(TimeSpan.FromSeconds(seconds));
        return taken;
    }
}

namespace Hhs.Groups.Tests;

/// <summary>A device has missed a part of the group's history, or leaves it.</summary>
public sealed class StaleDeviceTests
{
    private readonly TestNetwork _network = new();

    [Theory]
    [InlineData(29, true), InlineData(31, false)]
    public void A_clock_that_was_ahead_since_the_founding_does_not_hide_an_owners_absence(int days, bool repairs)
    {
        Ann.ClockError = TimeSpan.FromDays(3_650);
        _network.Sync(Relay, Ann);
        var (bob, backup) = (_network.Join("bob1"), Relay.Store.Copy());
        _network.Disconnect(Ann);
        Ann.Advance();
        bob.Take("b");
        _network.Wait(TimeSpan.FromDays(days));

        Ann.ClockError = TimeSpan.Zero;
        Ann.Restart();
        Relay.Restart(backup);
        Ann.Take("a");
        _network.Sync(Relay, Ann);
        _network.Sync(Relay, bob);

        Assert.Equal(!repairs, Ann.Replica.Condition.WithholdsRepair);
        Assert.Equal(repairs ? 2 : 1, Ann.Roster.Reigns.Count);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;
}

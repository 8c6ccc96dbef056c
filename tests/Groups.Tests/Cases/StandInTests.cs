namespace Hhs.Groups.Tests;

/// <summary>A restored sealer has ended a chapter without a block that Bob has. He learns that from a relay, which stands in for the sealer.</summary>
public sealed class StandInTests
{
    private readonly TestNetwork _network = TestNetwork.Started("ann1");
    private readonly TestNode _bob, _second;

    public StandInTests()
    {
        (_bob, _second) = (_network.Join("bob1"), _network.AddRelay("second relay"));
        _network.Wait(TimeSpan.FromMinutes(1));
        _network.Disconnect(_network.Relay);
        var backup = Ann.Store.Copy();
        Ann.Take("a");
        _network.Sync(Ann, _bob);
        _network.Disconnect(_bob);

        Ann.Restart(backup);
        Ann.Resume();
        TestNetwork.RequireDone(Ann.Do(actions => actions.EndChapter()));
        _network.Sync(Ann, _network.Relay, _second);
    }

    [Fact]
    public void A_device_with_two_relays_learns_that_it_is_apart()
    {
        _network.Sync(_bob, _network.Relay, _second);

        Assert.True(_bob.Replica.Condition.IsApart);
    }

    [Fact]
    public void A_device_learns_it_from_its_relay_after_the_sealer_has_left()
    {
        var silentSealer = _network.ConnectRaw(_bob, Ann.Key);
        _network.Sync(_bob, _network.Relay);
        Assert.False(_bob.Replica.Condition.IsApart);

        silentSealer.Close();
        _network.Settle();

        Assert.True(_bob.Replica.Condition.IsApart);
    }

    private TestNode Ann => _network.Ann;
}

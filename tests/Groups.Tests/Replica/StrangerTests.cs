using Hhs.Protocols;

namespace Hhs.Groups.Tests.Replica;

/// <summary>A removed member may still get the roster, but only within a budget.</summary>
public sealed class StrangerTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_removed_device_gets_no_new_budget_by_opening_the_group_again_on_its_connection()
    {
        var (bob, relay, id) = (_network.Join("bob1"), _network.Relay, new PeerId("raw"));
        _network.Ann.Remove(bob);
        byte[] status = MessageCodec.Write(new GroupMessage.Status(new(relay.Replica.Id, null)));
        for (int round = 0; round < 20; round++)
        {
            relay.Replica.Sync.Leave(id);
            relay.Replica.Sync.Join(id, bob.Key);
            for (int message = 0; message < 100; message++) relay.Receive(id, status);
        }
        Assert.Null(relay.Replica.Sync.Parse(id, status));
    }

    [Fact]
    public void A_member_gets_a_new_budget_by_opening_the_group_again()
    {
        var (bob, relay, id) = (_network.Join("bob1"), _network.Relay, new PeerId("raw"));
        byte[] status = MessageCodec.Write(new GroupMessage.Status(new(relay.Replica.Id, null)));
        relay.Replica.Sync.Join(id, bob.Key);
        relay.Receive(id, [0]);
        Assert.Null(relay.Replica.Sync.Parse(id, status));

        relay.Replica.Sync.Join(id, bob.Key);
        Assert.NotNull(relay.Replica.Sync.Parse(id, status));
    }
}

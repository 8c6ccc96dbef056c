using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests.Relay;

namespace Hhs.Cluster.Tests;

[Trait("Category", "Long")]
public sealed class PushTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_cluster_notifies_a_member_who_has_subscribed_through_another_node_than_the_writers()
    {
        using var service = new LoopbackPushService();
        await using var cluster = await TestCluster.OfAsync(2, settings => settings with { Relay = new() { Enabled = true, Push = service.Settings } });
        await using var ann = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });
        await using var bob = await HhsNode.StartAsync(new() { Peers = [cluster[1].Address()] });
        var shed = await ann.Groups.OpenAsync<Shed>("shed", """{ "maps": { "Loans": { "add": {} } } }""");
        await bob.Groups.JoinAsync<Shed>("shed", await shed.InviteAsync(MemberRight.Read));
        Assert.Equal("on", await service.SubscribeAsync(await bob.OpenAsync(shed.Id), "/bob"));

        await shed.Map(maps => maps.Loans).PutAsync("drill", new(shed.Me));

        Assert.Equal("/bob", (await service.NextAsync()).Path);
    }

    private sealed record Loan(string By);

    private sealed record Shed(MapMember<Loan> Loans);
}

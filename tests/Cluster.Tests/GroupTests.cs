using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Cluster.Tests;

/// <summary>A group in a cluster: one of its two nodes has the group, and the other one asks it.</summary>
[Trait("Category", "Long")]
public sealed class GroupTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_cluster_nodes_found_one_group_at_once_and_both_write_invite_and_remove()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var all = await Task.WhenAll(cluster.Nodes.Select(node => node.Groups.OpenAsync<Shed>("shed", Rules)));
        Assert.Single(all.DistinctBy(shed => (shed.Id, shed.Me)));

        foreach (var (shed, node) in all.Zip(cluster.Nodes))
        {
            await using var guest = await HhsNode.StartAsync(new());
            var joined = await guest.Groups.JoinAsync<Shed>("shed", await shed.InviteAsync(MemberRight.Read, uses: 2));
            Assert.Equal(1, Assert.Single(await shed.LinksAsync()).Used);
            await shed.SetRightAsync(joined.Me, MemberRight.Write);
            await shed.RemoveAsync(joined.Me);
            Assert.Single(await shed.MembersAsync());
            Assert.Equal(GroupTroubleKind.LinksClosed, Assert.Single((await shed.StatusAsync()).Troubles).Kind);
            Assert.True(await (await shed.TransactAsync((maps, tx) => tx.Put(maps.Loans, joined.Me, new(shed.Me)))).WhenFinalAsync());
            var events = await new GroupHandle(await node.OpenAsync(shed.Id)).LogAsync();
            Assert.Contains(joined.Me, events.Writes[^1].Text, StringComparison.Ordinal);
            var refused = await Assert.ThrowsAsync<HhsException>(() => shed.RemoveAsync(shed.Me, words: "any phrase"));
            Assert.Contains("takes no recovery phrase", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cluster_joins_a_group_through_either_node()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        await using var founder = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        string invitation = await (await founder.Groups.OpenAsync<Shed>("shed", Rules)).InviteAsync(MemberRight.Write);
        foreach (var (number, node) in cluster.Nodes.Index())
        {
            var shed = await node.Groups.JoinAsync<Shed>("shed", invitation);
            Assert.True(await (await shed.TransactAsync((maps, tx) => tx.Put(maps.Loans, $"tool {number}", new(shed.Me)))).WhenFinalAsync());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_declared_restore_holds_for_all_nodes_and_outlasts_a_failover_which_itself_causes_no_wait()
    {
        await using var cluster = await TestCluster.OfAsync(3, settings => settings with { Relay = new() { Enabled = true } });
        await cluster.ReadyAsync();
        await using var ann = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });
        var shed = await ann.Groups.OpenAsync<Shed>("shed", Rules);
        await shed.InviteAsync(MemberRight.Write);   // An open invitation keeps the wait from ending early.

        await cluster[1].Peers.DeclareRestoreAsync();
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Runtime.Ready.Restores.Waits.Current is not null), "all nodes wait");
        var write = await shed.TransactAsync((maps, tx) => tx.Put(maps.Loans, "saw", new(shed.Me)));
        cluster.Kill(cluster[2]);
        await Eventually.Holds(() => TestCluster.MembersUp(cluster[0]) == 2 && TestCluster.MembersUp(cluster[1]) == 2, "the dead node is removed");
        foreach (var node in cluster.Nodes) Assert.Equal(shed.Id, Assert.Single((await node.Peers.ReadWaitsAsync()).Groups).Id);
        Assert.False(await shed.IsFinalAsync(maps => maps.Loans, "saw"));

        await cluster[1].Peers.ResumeSealingAsync();
        Assert.True(await write.WhenFinalAsync());
        var successor = await cluster.AddAsync(settings => settings with { Relay = new() { Enabled = true } });
        Assert.Null(successor.Runtime.Ready.Restores.Waits.Current);
    }

    private sealed record Loan(string By);

    private sealed record Shed(MapMember<Loan> Loans);

    private const string Rules = """{ "maps": { "Loans": { "add": {} } } }""";
}

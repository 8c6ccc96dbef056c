using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Peer.Tests.Groups;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

public sealed class GroupHostTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_members_of_a_group_reach_each_other_through_any_node_of_a_relay_also_after_the_group_has_moved()
    {
        var machines = new ConcurrentDictionary<string, NoteMachine>();
        await using var cluster = await TestCluster.OfAsync(3, settings => settings with { Relay = new() { Enabled = true }, NewGroup = MachineOf("relay") });
        await cluster.ReadyAsync();
        await using var ann = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()], NewGroup = MachineOf("ann") });
        var group = await ann.Objects.CreateAsync(GroupType.Create([1]));
        await group.ApplyAsync(new NoteMachine.Add("first"));
        await Eventually.Holds(() => NotesOf("relay") is ["first"], "the relay has the note");

        var owner = cluster.Nodes[Array.IndexOf(await Task.WhenAll(cluster.Nodes.Select(node => TestCluster.HasAsync(node, group.Id))), true)];
        HhsNode[] others = [.. cluster.Nodes.Except([owner])];
        await using var bob = await HhsNode.StartAsync(new() { Peers = [others[0].Address()], NewGroup = MachineOf("bob") });
        await using var eve = await HhsNode.StartAsync(new() { Peers = [others[1].Address()], NewGroup = MachineOf("eve") });
        var ofBob = await bob.OpenAsync(group.Id);
        await eve.OpenAsync(group.Id);
        await ofBob.ApplyAsync(new NoteMachine.Add("second"));
        await Eventually.Holds(() => NotesOf("ann").Length == 2 && NotesOf("eve").Length == 2, "all have two notes");

        await cluster.LeaveAsync(owner);
        await ofBob.ApplyAsync(new NoteMachine.Add("third"));
        await Eventually.Holds(() => NotesOf("eve").Length == 3, "Eve has three notes");
        Assert.Equal(["first", "second", "third"], NotesOf("relay"));
        Assert.Equal(0, cluster.Store.Fenced);

        Func<IGroupHost, IGroupMachine> MachineOf(string name) => host => machines[name] = new(host);

        string[] NotesOf(string name) => machines.GetValueOrDefault(name)?.Notes ?? [];
    }
}

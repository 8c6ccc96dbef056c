using Hhs.Protocols.Sync;

namespace Hhs.Simulation.Tests.Gossip;

/// <summary>News in a swarm of 200 with links of 20 to 200 ms: the tree against flooding. Margins are wide.</summary>
public class GossipTests
{
    [Fact, Trait("Category", "Long")]
    public void Broadcasting_changes_along_a_tree_reaches_all_nodes_quickly_with_fewer_bytes_than_flooding()
    {
        var links = Topology.Random(seed: 1, nodes: 200, degree: 6);
        GossipFigures flood = Settled(links, tree: false), tree = Settled(links, tree: true);
        Assert.True(flood.Everywhere && tree.Everywhere, $"{flood} {tree}");
        Assert.InRange(tree.HopsMean, 1, 10);
        Assert.InRange(tree.HopsMax, 1, 30);
        Assert.True(tree.Bytes < flood.Bytes * 0.8, $"{flood.Bytes:F0} and {tree.Bytes:F0} bytes a node and change");
        Assert.InRange(tree.Payloads, 0.9, 1.5);
        Assert.InRange(tree.SecondsMax, 0, 4);
    }

    [Fact, Trait("Category", "Long")]
    public void In_a_full_mesh_a_change_costs_each_node_far_fewer_messages_than_it_has_peers()
    {
        var figures = Settled(Topology.Mesh(60), tree: true);
        Assert.True(figures.Everywhere, $"{figures}");
        Assert.InRange(figures.Announcements, 1, 20);
        Assert.InRange(figures.SecondsMax, 0, 5);
    }

    [Fact]
    public void With_many_concurrent_writers_each_node_gets_a_payload_about_once_and_not_once_per_peer()
    {
        var run = new GossipRun(seed: 1, SyncSettings.Default, nodes: 60, Topology.Star(60));
        var figures = GossipScenario.Series(run, changes: 60, apart: 0.1);
        Assert.True(figures.Everywhere, $"{figures}");
        Assert.InRange(figures.Payloads, 0.9, 2);
        Assert.InRange(figures.SecondsMax, 0, 8);
    }

    [Fact]
    public void Concurrent_writers_do_not_cut_off_the_paths_along_which_each_others_changes_are_broadcast()
    {
        var run = new GossipRun(seed: 1, SyncSettings.Default, nodes: 12, Topology.Mesh(12));
        GossipScenario.Series(run, changes: 10, apart: 3);
        var figures = GossipScenario.Series(run, changes: 100, apart: 0.1);
        Assert.True(figures.Everywhere, $"{figures}");
        Assert.InRange(figures.SecondsMax, 0, SyncSettings.Default.LazyAfter.TotalSeconds);
    }

    [Fact, Trait("Category", "Long")]
    public void Changes_still_reach_all_nodes_quickly_when_a_fifth_of_the_nodes_leave_at_once()
    {
        var run = new GossipRun(seed: 1, SyncSettings.Default, nodes: 200, Topology.Random(seed: 1, nodes: 200, degree: 12));
        GossipScenario.Series(run, changes: 5, apart: 3);
        run.Leave(0.2);
        var first = GossipScenario.Series(run, changes: 1, apart: 3);
        Assert.True(first.Everywhere, $"{first}");
        Assert.InRange(first.SecondsMax, 0, 12);
        var later = GossipScenario.Series(run, changes: 5, apart: 3);
        Assert.True(later.Everywhere, $"{later}");
        Assert.InRange(later.SecondsMax, 0, 8);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(nameof(Deceit.silent), 12)]
    [InlineData(nameof(Deceit.pretends), 20)]
    public void Changes_reach_all_honest_nodes_if_a_tenth_of_the_nodes_forward_nothing(string deceit, double secondsMax)
    {
        var run = GossipScenario.Deceived(SyncSettings.Default, nodes: 200, Topology.Random(seed: 1, nodes: 200, degree: 6));
        GossipScenario.Series(run, changes: 5, apart: 3);   // part of the tree leads through them
        run.Deceive(Enum.Parse<Deceit>(deceit));
        var figures = GossipScenario.Series(run, changes: 5, apart: 3);
        Assert.True(figures.Everywhere, $"{figures}");
        Assert.InRange(figures.SecondsMax, 0, secondsMax);
    }

    [Fact, Trait("Category", "Long")]
    public void Four_honest_nodes_among_sixty_silent_ones_get_each_change_within_two_seconds()
    {
        var run = new GossipRun(seed: 1, SyncSettings.Default, nodes: 64, Topology.Mesh(64), node => node >= 4);
        GossipScenario.Series(run, changes: 5, apart: 3);
        run.Deceive(Deceit.silent);
        run.Pass(60);
        var figures = GossipScenario.Series(run, changes: 5, apart: 30);
        Assert.True(figures.Everywhere, $"{figures}");
        Assert.InRange(figures.SecondsMax, 0, 2);
    }

    private static GossipFigures Settled(List<(int, int)> links, bool tree)
    {
        var run = new GossipRun(seed: 1, SyncSettings.Default with { GossipTree = tree }, links.Max(l => l.Item2) + 1, links);
        GossipScenario.Series(run, changes: 5, apart: 3);
        return GossipScenario.Series(run, changes: 10, apart: 3);
    }
}

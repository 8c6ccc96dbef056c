using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Node;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>What the demo calls a fork: entries of the cluster that are concurrent to one another.</summary>
public sealed class ClusterForkTests
{
    private static readonly Header Create = Make("create");

    [Fact]
    public void Cluster_writes_that_are_ordered_through_the_writes_of_peers_do_not_count_as_a_forked_history()
    {
        Header first = Make("a", Create), ofPeer = Make("p", Create), merged = Make("b", first, ofPeer), onward = Make("q", merged), last = Make("c", onward);

        Assert.Equal((0, 3), ClusterLogs.CountForks([Create, first, ofPeer, merged, onward, last], Peers(ofPeer, onward)));
    }

    [Fact]
    public void Two_concurrent_writes_by_the_cluster_count_as_a_forked_history()
    {
        Header first = Make("a", Create), second = Make("b", Create);

        Assert.Equal((1, 2), ClusterLogs.CountForks([Create, first, second], Peers()));
    }

    [Fact]
    public void A_forked_history_is_still_counted_after_a_later_write_merges_both_branches()
    {
        Header first = Make("a", Create), second = Make("b", Create), both = Make("c", first, second);

        Assert.Equal(1, ClusterLogs.CountForks([Create, first, second, both], Peers()).Forks);
    }

    [Fact]
    public void Concurrent_writes_by_peers_do_not_count_as_a_forked_cluster_history()
    {
        Header one = Make("p", Create), other = Make("q", Create);

        Assert.Equal((0, 0), ClusterLogs.CountForks([Create, one, other], Peers(one, other)));
    }

    private static Header Make(string payload, params Header[] prev) => Entry.Make(Literal.Map.Empty.With("is", payload), Position.Of([.. prev.Select(p => p.Hash)])).Header;

    private static HashSet<ContentHash> Peers(params Header[] entries) => [.. entries.Select(e => e.Hash)];
}

using System.Text.Json;

namespace Hhs.Node;

/// <summary>The state of the cluster, parsed from <c>hhs cluster status --json</c>.</summary>
/// <param name="Nodes">The cluster's nodes, by <c>HOST:PORT</c>.</param>
internal sealed record ClusterStatusView(IReadOnlyDictionary<string, ClusterStatusView.NodeStatus> Nodes)
{
    /// <summary>The status of one node. The counts are null if the node did not report them.</summary>
    public sealed record NodeStatus(string Status, int? Shards, int? Objects);

    public static ClusterStatusView Of(JsonElement status) => new(status.Items("members").ToDictionary(
        node => node.Text("node").Split('@')[^1],
        node => node.Deserialize<NodeStatus>(JsonLine.Options)!));

    public int Up => Nodes.Values.Count(n => n.Status == "Up");

    public int Objects => Nodes.Values.Sum(n => n.Objects ?? 0);

    /// <summary>Whether all nodes have reported their shard counts, and the counts differ by at most one.</summary>
    public bool IsBalanced => Nodes.Values.All(n => n.Shards is not null) && Nodes.Values.Max(n => n.Shards) - Nodes.Values.Min(n => n.Shards) <= 1;
}

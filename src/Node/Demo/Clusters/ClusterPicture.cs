using System.Text.Json;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo.Clusters;

/// <summary>State of the cluster, read from <c>hhs cluster status --json</c>.</summary>
/// <param name="Nodes">All its nodes, by <c>HOST:PORT</c>.</param>
internal sealed record ClusterPicture(IReadOnlyDictionary<string, ClusterPicture.Seen> Nodes)
{
    /// <summary>One node. Its numbers are null if it did not tell them.</summary>
    public sealed record Seen(string Status, int? Shards, int? Objects);

    public static ClusterPicture Of(JsonElement status) => new(status.Items("members").ToDictionary(
        node => node.Text("node").Split('@')[^1],
        node => node.Deserialize<Seen>(JsonLine.Options)!));

    public int Up => Nodes.Values.Count(n => n.Status == "Up");

    public int Objects => Nodes.Values.Sum(n => n.Objects ?? 0);

    /// <summary>Whether the nodes' numbers of shards differ by one at most.</summary>
    public bool IsBalanced => Nodes.Values.All(n => n.Shards is not null) && Nodes.Values.Max(n => n.Shards) - Nodes.Values.Min(n => n.Shards) <= 1;
}

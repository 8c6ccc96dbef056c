using static Hhs.Node.DemoScreen;
using static Hhs.Node.DemoStage;

namespace Hhs.Node;

/// <summary>Collects the measurements of the cluster demo, and prints its result.</summary>
internal sealed class ClusterReport(DemoStage stage, DemoNode[] nodes, Dictionary<DemoNode, DemoNodeConfig> endpoints, int objects, int seed)
{
    /// <summary>The distribution of the objects over the nodes at each step of the demo.</summary>
    public List<(string When, ClusterStatusView Picture)> Placements { get; } = [];

    /// <summary>The failover times for each node that was killed or drained.</summary>
    public List<Failover> Failovers { get; } = [];

    /// <summary>The time that each restarted node needed to host its share of the objects again.</summary>
    public List<(string Node, TimeSpan Took)> Restarts { get; } = [];

    /// <summary>The logs as read from the database in the last phase. Set this before calling <see cref="Print"/>.</summary>
    public ClusterLogs Logs { get; set; } = null!;

    /// <summary>The number of objects whose entry count or heads differ between the database and a peer.</summary>
    public int Differing { get; set; }

    /// <summary>Prints the tables, the verdict and the JSON result. Returns the exit code.</summary>
    public int Print(DemoNode[] peers, ClusterLoad load)
    {
        stage.Table(
            ["objects at", .. nodes.Select(node => node.Name)],
            Placements.Select(placed => (string[])[placed.When, .. nodes.Select(node => ObjectsAt(node, placed.Picture))]));
        stage.Table(
            ["objects take writes elsewhere after", "objects", "first", "half of them", "all"],
            Failovers.Select(m => (string[])[$"{m.What} of {m.Node}", $"{m.Took.Length}", Seconds(m.Took[0]), Seconds(m.Median), Seconds(m.Took[^1])]));
        stage.Table(["has its share again", "time"], Restarts.Select(back => (string[])[back.Node, Seconds(back.Took)]));
        stage.ShowPhases();

        int byPeers = peers.Sum(peer => peer.AcknowledgedCount), byCluster = load.Acknowledged.Count;
        string[] faults = [.. Faults()];
        string verdict = faults.Length > 0
            ? string.Join("; ", faults)
            : $"none of {byPeers} writes at peers and {byCluster} acknowledged by the cluster is lost; "
                + $"no log of {objects} forks; all peers and the cluster agree";
        var figures = new
        {
            seed, objects, acknowledgedByPeers = byPeers, acknowledgedByCluster = byCluster, load.Unanswered,
            Logs.LostOfPeers, Logs.LostOfCluster, writtenByCluster = Logs.Written, Logs.Forks, differing = Differing, Logs.Damaged,
            times = DemoNodeConfig.TimeoutsDescription,
            stage.Phases,
            placements = Placements.Select(placed => new { placed.When, nodes = nodes.Select(node => Json(node, placed.Picture)) }),
            moves = Failovers.Select(Json),
            returns = Restarts.Select(back => new { back.Node, seconds = Round(back.Took) }),
        };
        return stage.PrintResult(faults.Length == 0, verdict, figures, $"{load.Unanswered} writes at nodes got no answer in time while objects moved.");
    }

    /// <summary>Returns the number of objects on a node as text, or "-" if the status does not have that number.</summary>
    public string ObjectsAt(DemoNode node, ClusterStatusView? state) =>
        state?.Nodes.GetValueOrDefault(endpoints[node].Node)?.Objects is { } has ? $"{has}" : "-";

    private IEnumerable<string> Faults()
    {
        if (Logs.LostOfPeers > 0) yield return $"{Logs.LostOfPeers} writes of peers are LOST";
        if (Logs.LostOfCluster > 0) yield return $"{Logs.LostOfCluster} writes that the cluster acknowledged are LOST";
        if (Logs.Forks > 0) yield return $"{Logs.Forks} entries FORK a log";
        if (Differing > 0) yield return $"{Differing} objects DIFFER";
        if (Logs.Damaged > 0) yield return $"{Logs.Damaged} records are DAMAGED";
        if (Failovers[^1].Exit is { Code: not ExitCode.Ok } exit)
            yield return $"the node that was asked to leave ended with {exit.Code} after {Seconds(exit.Took)}: {exit.Errors}";
    }

    private object Json(DemoNode node, ClusterStatusView state) =>
        state.Nodes.TryGetValue(endpoints[node].Node, out var seen) ? new { node.Name, seen.Shards, seen.Objects } : new { node.Name };

    private static object Json(Failover move) => new
    {
        move.What, move.Node, objects = move.Took.Length,
        firstSeconds = Round(move.Took[0]), medianSeconds = Round(move.Median), allSeconds = Round(move.Took[^1]),
        exitCode = move.Exit?.Code, endedAfterSeconds = move.Exit is null ? (double?)null : Round(move.Exit.Took),
    };

    /// <summary>
    /// The failover of one node's objects. <paramref name="Took"/> has each object's downtime, in ascending order.
    /// A downtime starts when the node is stopped, and ends when another node acknowledges a write to the object.
    /// </summary>
    public sealed record Failover(string What, string Node, TimeSpan[] Took, NodeExit? Exit = null)
    {
        public TimeSpan Median => Took[Took.Length / 2];
    }

    /// <summary>The exit code, last error output and shutdown time of a node that was asked to leave.</summary>
    public sealed record NodeExit(int Code, string Errors, TimeSpan Took);
}

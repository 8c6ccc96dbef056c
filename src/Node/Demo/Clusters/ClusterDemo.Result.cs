using Hhs.Node.Demo.Nodes;
using static Hhs.Node.Demo.Nodes.DemoScreen;
using static Hhs.Node.Demo.Nodes.DemoStage;

namespace Hhs.Node.Demo.Clusters;

// The verdict, the tables and the JSON of the result.
internal sealed partial class ClusterDemo
{
    private readonly List<(string When, ClusterPicture Picture)> _placements = [];
    private readonly List<Move> _moves = [];
    private readonly List<(string Node, TimeSpan Took)> _returns = [];
    private ClusterLogs _logs = null!;
    private int _differing;

    /// <summary>Objects that left a node. <paramref name="Took"/> has, ascending, each one's time from the signal to a write at another node.</summary>
    private sealed record Move(string What, string Node, TimeSpan[] Took, NodeExit? Exit = null)
    {
        public TimeSpan Median => Took[Took.Length / 2];
    }

    /// <summary>End of a node that was asked to leave.</summary>
    private sealed record NodeExit(int Code, string Errors, TimeSpan Took);

    private IEnumerable<string[]> Progress() => _nodes.Select(node => (string[])[node.Name, node.IsRunning ? ObjectsAt(node, _picture) : "-"]);

    private int End()
    {
        _stage.Table(
            ["objects at", .. _nodes.Select(node => node.Name)],
            _placements.Select(placed => (string[])[placed.When, .. _nodes.Select(node => ObjectsAt(node, placed.Picture))]));
        _stage.Table(
            ["objects take writes elsewhere after", "objects", "first", "half of them", "all"],
            _moves.Select(m => (string[])[$"{m.What} of {m.Node}", $"{m.Took.Length}", Seconds(m.Took[0]), Seconds(m.Median), Seconds(m.Took[^1])]));
        _stage.Table(["has its share again", "time"], _returns.Select(back => (string[])[back.Node, Seconds(back.Took)]));
        _stage.ShowPhases();

        int byPeers = _peers.Sum(peer => peer.AcknowledgedCount), byCluster = _load.Acknowledged.Count;
        string[] faults = [.. Faults()];
        string verdict = faults.Length > 0
            ? string.Join("; ", faults)
            : $"none of {byPeers} writes at peers and {byCluster} acknowledged by the cluster is lost; "
                + $"no log of {_ids.Length} forks; all peers and the cluster agree";
        var figures = new
        {
            seed = _seed, objects = _ids.Length, acknowledgedByPeers = byPeers, acknowledgedByCluster = byCluster, _load.Unanswered,
            _logs.LostOfPeers, _logs.LostOfCluster, writtenByCluster = _logs.Written, _logs.Forks, differing = _differing, _logs.Damaged,
            times = NodePlace.TimesInWords,
            _stage.Phases,
            placements = _placements.Select(placed => new { placed.When, nodes = _nodes.Select(node => Json(node, placed.Picture)) }),
            moves = _moves.Select(Json),
            returns = _returns.Select(back => new { back.Node, seconds = Round(back.Took) }),
        };
        return _stage.End(faults.Length == 0, verdict, figures, $"{_load.Unanswered} writes at nodes got no answer in time while objects moved.");
    }

    private IEnumerable<string> Faults()
    {
        if (_logs.LostOfPeers > 0) yield return $"{_logs.LostOfPeers} writes of peers are LOST";
        if (_logs.LostOfCluster > 0) yield return $"{_logs.LostOfCluster} writes that the cluster acknowledged are LOST";
        if (_logs.Forks > 0) yield return $"{_logs.Forks} entries FORK a log";
        if (_differing > 0) yield return $"{_differing} objects DIFFER";
        if (_logs.Damaged > 0) yield return $"{_logs.Damaged} records are DAMAGED";
        if (_moves[^1].Exit is { Code: not ExitCode.Ok } exit)
            yield return $"the node that was asked to leave ended with {exit.Code} after {Seconds(exit.Took)}: {exit.Errors}";
    }

    private string ObjectsAt(DemoNode node, ClusterPicture? picture) =>
        picture?.Nodes.GetValueOrDefault(_places[node].Node)?.Objects is { } has ? $"{has}" : "-";

    private object Json(DemoNode node, ClusterPicture picture) =>
        picture.Nodes.TryGetValue(_places[node].Node, out var seen) ? new { node.Name, seen.Shards, seen.Objects } : new { node.Name };

    private static object Json(Move move) => new
    {
        move.What, move.Node, objects = move.Took.Length,
        firstSeconds = Round(move.Took[0]), medianSeconds = Round(move.Median), allSeconds = Round(move.Took[^1]),
        exitCode = move.Exit?.Code, endedAfterSeconds = move.Exit is null ? (double?)null : Round(move.Exit.Took),
    };
}

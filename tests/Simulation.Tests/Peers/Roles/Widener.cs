using Hhs.Model.Dag;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Writes more entries side by side than an entry can name, where anybody may write.</summary>
internal sealed class Widener(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private IReadOnlyList<Entry>? _entries;

    protected override double TurnMs => 3000;

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Open || Peek(line.Object) is not { } replica) return;
        _entries ??= [.. Enumerable.Range(0, 1_100).Select(i => Operations.Entry(replica, replica.Log.VersionOf(0), Random, Key))];
        foreach (var some in _entries.Chunk(300)) line.Say(News(Position.Of([.. some.Select(entry => entry.Hash)]), some));
    }
}

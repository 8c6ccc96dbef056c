using Hhs.Model.Dag;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Asks for a long history, which it has written itself, and takes each question back at once.</summary>
internal sealed class Canceller(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly List<Entry> _history = [];
    private int _left = 3;

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Open || Peek(line.Object) is not { } replica || _left == 0) return;
        while (_history.Count < 3_000) _history.Add(Operations.Entry(replica, Operations.Signed(replica.Object!, replica.Log.VersionOf(0), Random, Key), [_history.Count == 0 ? replica.Id : _history[^1].Hash]));
        if (!replica.Log.Contains(_history[^1].Hash))
        {
            foreach (var some in _history.Chunk(500)) line.Say(News([some[^1].Hash], some));
            return;
        }
        _left--;
        for (int i = 0; i < 4_000; i++)
        {
            string id = $"{Random.NextInt64():x16}";
            line.Say(new SyncMessage.HeaderRequest(id, line.Object, [_history[^1].Hash], [], int.MaxValue, true) { Packed = true });
            line.Say(new SyncMessage.CancelRequest(id));
        }
    }
}

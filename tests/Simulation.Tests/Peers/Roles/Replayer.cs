namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Appends what others have signed again: later, elsewhere, and in another object.</summary>
internal sealed class Replayer(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Queue<byte[]> _heard = [];

    protected override void Speak(Line line)
    {
        if (_heard.Count > 0 && Random.Next(3) == 0) line.Say(_heard.Dequeue());
        var from = Team.All[Random.Next(3)];
        if (Peek(from) is not { } source || Peek(line.Object) is not { } replica) return;
        var old = replica.Log.VersionOf(Random.Next(replica.Log.Count));
        var payload = source.Object!.Scope.PayloadOf(Random.Next(source.Log.Count));
        var entry = Operations.Entry(replica, payload, Random.Next(2) == 0 ? replica.Log.Frontier : replica.Log.PositionOf(old));
        line.Say(News([entry.Hash], entry));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (_heard.Count < 100) _heard.Enqueue(message.ToArray());
    }
}

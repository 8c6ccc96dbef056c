using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Asks for all that there is, and hardly reads the answer.</summary>
internal sealed class Asker(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly bool _isPacked = new Random(seed).Next(2) == 0;   // those answers wait for what was sent before

    protected override double TurnMs => 100;

    protected override int Slowness => 1_000;

    protected override void Speak(Line line)
    {
        if (Peek(line.Object) is not { } replica) return;
        string id = $"{Random.NextInt64():x16}";
        line.Say(Random.Next(3) switch
        {
            0 => new SyncMessage.HeaderRequest(id, line.Object, [.. replica.Log.Frontier], [], int.MaxValue, Random.Next(2) == 0) { Packed = _isPacked },
            1 => new SyncMessage.PayloadRequest(id, line.Object, [.. Enumerable.Range(0, replica.Log.Count).Select(replica.Log.HashOf)]) { Packed = _isPacked },
            _ => new SyncMessage.HeaderRequest(id, line.Object, [Invented(), .. replica.Log.Frontier], [Invented()], MaxHeaders: 1, AutoPayload: false),
        });
        if (Random.Next(2) == 0) line.Say(new SyncMessage.CancelRequest(id));
    }
}

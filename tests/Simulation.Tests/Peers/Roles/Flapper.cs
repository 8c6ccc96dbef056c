using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Asks for all that there is, hardly reads the answer, and leaves each topic only to come back and ask again.</summary>
internal sealed class Flapper(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override double TurnMs => 200;

    protected override int Slowness => 1_000;

    protected override void Speak(Line line)
    {
        if (Peek(line.Object) is not { } replica) return;
        for (int i = 0; i < 10; i++)
        {
            line.Say(new SyncMessage.HeaderRequest($"{Random.NextInt64():x16}", line.Object, [.. replica.Log.Frontier], [], int.MaxValue, true) { Packed = Random.Next(2) == 0 });
            line.ComeAgain();
        }
    }
}

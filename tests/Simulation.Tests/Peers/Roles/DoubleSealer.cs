using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Space;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Has the right to say what is final in the team's space, and says one thing to one peer and another to the next.</summary>
internal sealed class DoubleSealer(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override SecretKey Key => Team.Members[1];

    protected override double TurnMs => 2000;

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Open || Peek(line.Object) is not { Object: ReplicatedSpace space } replica) return;
        var at = replica.Log.VersionOf(Random.Next(replica.Log.Count));
        var position = replica.Log.PositionOf(at);
        var seal = Operations.Entry(replica, SpacePayloads.Sign(SpacePayloads.Seal.With("nonce", $"{Random.Next()}"), Key, space.Scope, position), position);
        line.Say(News([seal.Hash], seal));
    }
}

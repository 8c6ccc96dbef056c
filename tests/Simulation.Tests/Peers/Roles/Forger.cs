using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types.Authority;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Writes in the name of honest peers, several entries at a time, signed with its own key.</summary>
internal sealed class Forger(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override void Speak(Line line)
    {
        if (line.Object != Team.Guarded || Peek(line.Object) is not { Object: GuardedObject guarded } replica) return;
        var (at, position) = (replica.Log.FrontierVersion, replica.Log.Frontier);
        string author = World.Honest[Random.Next(World.Honest.Count)].Tab.Identity.KeyId.ToString();
        Entry[] forged = [.. Enumerable.Range(0, 4).Select(_ => Operations.Entry(replica, Operations.Signed(guarded, at, Random, Key).With(SignedPayload.Author, author), position))];
        line.Say(News(Position.Of([.. forged.Select(entry => entry.Hash)]), forged));
    }
}

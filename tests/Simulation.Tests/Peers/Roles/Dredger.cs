using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A member of the private object who brings cards, strikes, links and joins that others have signed to old places, where they would take their work, or let them in.</summary>
internal sealed class Dredger(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        Literal[] old = [.. Enumerable.Range(0, log.Count).SelectMany(entry => obj.Scope.PayloadOf(entry)["change"] is Literal.Array said ? said.Items.ToArray() : [])];
        Literal[] strikes = [.. old.Where(change => change is Literal.Map map && map.Has("strike"))];
        if (strikes.Length > 0 && Random.Next(2) == 0) old = strikes;
        return old.Length == 0 ? [] : [Forgery(obj, Earlier(log), ("change", new Literal.Array(old[Random.Next(old.Length)])))];
    }
}

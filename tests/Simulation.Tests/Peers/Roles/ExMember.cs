using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A member of the private object who was sent away: he writes on, brings in another device of his, and comes back by a link.</summary>
internal sealed class ExMember(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        var on = Earlier(log);
        switch (Random.Next(6))
        {
            case 0: return [Decision(obj, Device, on, new AccessChange.AddDevice(Card.Create(Person, Accomplice)))];
            case 1 when Diary.Links.Count > 0:
                var (link, right) = Diary.Links[Random.Next(Diary.Links.Count)];
                return [Decision(obj, Accomplice, on, Diary.Joining(link, right, Card.Create(Person, Accomplice), log.PositionOf(on)))];
            case 2: return Content(obj, Accomplice, on);
            default: return Content(obj, Device, on);
        }
    }
}

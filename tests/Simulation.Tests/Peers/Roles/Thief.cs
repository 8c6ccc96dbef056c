using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Has the key of a tablet that belongs to one of the team, be it an owner, until that one says that it is lost.</summary>
internal sealed class Thief(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    private readonly MemberSecret _robbed = team.Diary!.People[seed % team.Diary.People.Length];

    protected override void LetIn() => Diary.LetIn(Card.Create(_robbed, Device), Right.Read);

    protected override void SendAway() => Diary.Strike(World.Honest[0], _robbed, Device.Id);

    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        var on = Earlier(log);
        switch (Random.Next(8))
        {
            case 0: return [Decision(obj, Device, on, new AccessChange.GrantRight(Person.Id, (Right)Random.Next(1, 4)), new AccessChange.AddDevice(Card.Create(Person, Accomplice)))];
            case 1: return [Decision(obj, Device, on, new AccessChange.Takes(Diary.People[Random.Next(Diary.People.Length)].Id, Right.Read))];
            case 2: return [Decision(obj, Device, on, new AccessChange.UndoEntry(log.HashOf(Random.Next(log.Count))))];
            case 3: return [Decision(obj, Device, on, new AccessChange.AddDevice(Card.Create(Person, Device)))];   // then it is nobody's
            case 4 when Diary.Links.Count > 0:
                var (link, right) = Diary.Links[Random.Next(Diary.Links.Count)];
                return [Decision(obj, Device, on, Diary.Joining(link, right, Card.Create(Person, Device), log.PositionOf(on)))];
            case 5: return Content(obj, Accomplice, on);
            default: return Content(obj, Device, on);
        }
    }
}

using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A manager of the private object who was sent away, and goes on letting others in, sending honest people away, opening and closing links.</summary>
internal sealed class ExManager(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    private readonly MemberSecret _other = SecretOf(seed + 3);   // the accomplice's person

    protected override void LetIn()
    {
        Diary.Hostile.Add(_other);
        Diary.LetIn(Card.Create(Person, Device), Right.Manage);
    }

    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        var on = Earlier(log);
        var honest = Diary.People[Random.Next(Diary.People.Length)];
        var right = (Right)Random.Next(1, 4);
        switch (Random.Next(8))
        {
            case 0 or 1: return [Decision(obj, Device, on, new AccessChange.GrantRight(_other.Id, right), new AccessChange.AddDevice(Card.Create(_other, Accomplice)))];
            case 2 or 3: return [Decision(obj, Device, on, new AccessChange.Takes(honest.Id, right))];
            case 4: return [Decision(obj, Device, on, new AccessChange.UndoEntry(log.HashOf(Random.Next(log.Count))))];
            case 5 when Diary.Links.Count > 0:
                // By the link's own key it can be opened again, on other terms.
                var (link, gives) = Diary.Links[Random.Next(Diary.Links.Count)];
                return [Decision(obj, Device, on, Random.Next(2) == 0 ? new AccessChange.Closes(link.Id) : Diary.Opening(link, gives == Right.Read ? Right.Write : Right.Read))];
            case 6: return Content(obj, Accomplice, on);
            default: return Content(obj, Device, on);
        }
    }
}

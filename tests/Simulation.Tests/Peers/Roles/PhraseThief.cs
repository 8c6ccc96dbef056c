using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Has seen the owner's recovery phrase: brings devices, removes honest ones and writes false notes. The team moves to a new object.</summary>
internal sealed class PhraseThief(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    protected override void LetIn() => Diary.Hostile.Add(Diary.Owner);

    // A thief cannot be sent away from the old object.
    protected override void SendAway()
    {
        if (!Team.TryMoveDiary(Random)) World.World.After(TimeSpan.FromSeconds(1), SendAway);
    }

    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        var (on, owner) = (Earlier(log), Diary.Owner);
        var honest = Diary.Devices[Random.Next(Diary.Devices.Count)];
        return Random.Next(8) switch
        {
            0 => [Decision(obj, owner, on, new AccessChange.AddDevice(Card.Create(owner, Device)))],
            1 => [Decision(obj, owner, on, new AccessChange.Strikes(DeviceRevocation.Create(owner, honest.Id)))],
            2 => [Decision(obj, owner, on, new AccessChange.Takes(Diary.People[Random.Next(Diary.People.Length)].Id, Right.Read))],
            3 => [Decision(obj, owner, on, new AccessChange.UndoEntry(log.HashOf(Random.Next(log.Count))))],
            4 => [Decision(obj, owner, on, new AccessChange.GrantRight(Person.Id, Right.Manage), new AccessChange.AddDevice(Card.Create(Person, Accomplice)))],
            5 => Note(obj, owner, on),
            _ => Content(obj, owner, on),
        };
    }
}

using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Has a stolen device of the owner, and writes that the private object has moved. That has to end with the removal of the device.</summary>
internal sealed class FalseNoter(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    protected override void LetIn() => Diary.LetIn(Card.Create(Diary.Owner, Device), Right.Read);

    protected override void SendAway() => Diary.Strike(Diary.Founder, Diary.Owner, Device.Id);

    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log) => Note(obj, Device, Earlier(log));
}

using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>The steps in which members write. There are few seats, so that writes often conflict.</summary>
internal sealed class ClubWrites(Club club, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (step is not (Write or Race)) return false;
        var device = PickWriter();
        if (step == Race) RaceWhileOffline(device);
        else for (int left = random.Pick([1, 1, 3]); left > 0; left--) WriteOne(device);
        return true;
    }

    public ClubPeer PickWriter() => random.PickOrNull(club.Devices.Where(device => device.Right >= Right.Write)) ?? club.Founder;

    public void WriteOne(ClubPeer device)
    {
        string seat = random.Pick(Seats);
        Send(device, random.Next(4) switch
        {
            0 => receipt => ClubRules.Take(receipt, seat, device.Person.Id),
            1 => receipt => ClubRules.Free(receipt, seat),
            _ => ClubRules.Note,
        });
    }

    public ClubWrite Send(ClubPeer device, Func<string, Literal.Map> build)
    {
        string receipt = $"w{club.Writes.Count}";
        var removed = club.Devices.FindAll(other => device.Group is { } group && WasRemoved(other, group.Replica.Roster));
        var write = new ClubWrite(receipt, device, removed, device.Apply(new SpaceMessages.Write(build(receipt))));
        club.Writes.Add(write);
        club.Trace($"{write}: {write.Id?.Short ?? "not acknowledged"}");
        return write;
    }

    // A person who is invited again may read all items.
    private static bool WasRemoved(ClubPeer device, Roster roster) =>
        !device.MayReturn && (roster.FindMember(device.Card.Person.KeyId) is { Right: Right.None } || roster.IsStruck(device.Card.Person.KeyId, device.Key));

    private void RaceWhileOffline(ClubPeer device)
    {
        new ClubFaults(club, random).GoOffline(device);
        string seat = $"seat{club.Writes.Count}";
        foreach (var writer in (ClubPeer[])[device, PickWriter()]) Send(writer, receipt => ClubRules.Take(receipt, seat, writer.Person.Id));
    }

    public const string Write = "transact", Race = "race-offline";

    private static readonly string[] Seats = ["x", "y"];
}

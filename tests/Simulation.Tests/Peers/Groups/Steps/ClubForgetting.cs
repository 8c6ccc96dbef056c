using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>The steps in which the group drops its past: on the founder's call, or as the months go by. A device may be away meanwhile.</summary>
internal sealed class ClubForgetting(Club club, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (step is not (Forget or Absence)) return false;
        var away = random.PickOrNull(club.Members.Where(device => device != club.Founder && device.Peer.IsUp));
        if (away is not null && (step == Absence || random.Next(2) == 0)) Leave(away, step == Absence ? Days * DaySeconds : 4);
        if (step == Absence) PassDays(Days);
        else EraseSeat();
        return true;
    }

    private ClubWrites Writes => new(club, random);

    // One write may be on its way, so that the device never hears of its verdict.
    private void Leave(ClubPeer device, double seconds)
    {
        club.Trace($"{device.Name} goes away");
        Writes.WriteOne(device);
        club.After(random.NextDouble() / 10, () =>
        {
            if (!device.Peer.IsUp) return;
            device.Peer.Tab.SetOnline(false);
            club.World.Pump();
            Writes.WriteOne(device);
            club.After(seconds, device.GoOnline);
        });
    }

    private void EraseSeat()
    {
        var (founder, seat) = (club.Founder, $"erased seat {club.Writes.Count}.");
        Writes.Send(founder, receipt => ClubRules.Take(receipt, seat, founder.Person.Id));
        club.After(random.NextDouble() * 2, () =>
        {
            var deletion = Writes.Send(founder, receipt => ClubRules.Free(receipt, seat));
            new ClubFaults(club, random).MayCrashInDrop();
            new MemberCall(club, founder, "calls to forget", new GroupMessages.Forget(), then: () => club.Erased.Add((seat, deletion))).Start();
        });
    }

    // Only the wall clocks jump, because timers would need too many steps. A node reads its clock when its group gets a request.
    private void PassDays(int left)
    {
        foreach (var peer in club.Peers) peer.Peer.Time.Skipped += TimeSpan.FromDays(1);
        foreach (var peer in club.Peers) peer.Request(new ObjectProtocol.GetStatus());
        if (left % 25 == 0) Writes.WriteOne(club.Founder);
        if (left == 10) new ClubFaults(club, random).MayCrashInDrop();
        if (left > 1) club.After(DaySeconds, () => PassDays(left - 1));
    }

    public const string Forget = "forget", Absence = "long-absence";

    // A base is written after thirty days, and the chapters behind it are dropped after thirty more.
    private const int Days = 75;
    private const double DaySeconds = 0.1;
}

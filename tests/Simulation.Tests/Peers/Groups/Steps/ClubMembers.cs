using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>The steps that change the members, their devices and their rights.</summary>
internal sealed class ClubMembers(Club club, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (step != Join && !Rare.Contains(step)) return false;
        var manager = random.PickOrNull(club.Devices.Where(device => device.Right >= Right.Manage)) ?? club.Founder;
        var member = random.PickOrNull(club.Members.Where(device => device.Person != club.Founder.Person));
        if (step == Join) JoinNext(manager);
        else if (step == Revoke) RevokeDevice();
        else if (member is not null) Decide(step, manager, member);
        return true;
    }

    /// <summary>Brings in the first device that no step has tried to bring in yet, if there is one.</summary>
    public void JoinNext(ClubPeer manager)
    {
        if (club.Devices.Skip(1).FirstOrDefault(device => !device.IsExpected) is not { } next) return;
        next.IsExpected = true;
        new ClubFaults(club, random).MayInterrupt(FirstDeviceOf(next) == next ? manager : next);
        if (FirstDeviceOf(next) == next) Invite(manager, next);
        else TypePhrase(next, TriesMax);
    }

    private void Invite(ClubPeer manager, ClubPeer guest)
    {
        byte[] link = new byte[SecretKey.SeedBytes];
        random.NextBytes(link);
        new MemberCall(club, manager, "invitations", new GroupMessages.OpenLink(link, Right.Write, Uses: random.Pick([1, 1, 2])), then: () =>
        {
            guest.Follow();
            new ClubFaults(club, random).MayInterrupt(guest);
            new MemberCall(club, guest, "joins", new LinkMessages.ComeIn(link, guest.Card)).Start();
        }).Start();
    }

    // The user's home repeats this request in the same way.
    private void TypePhrase(ClubPeer device, int triesLeft)
    {
        device.Follow();
        if (device.Right > Right.None)
        {
            club.Counters.Add("second devices");
            return;
        }
        device.Apply(new MemberMessages.Decide(new AccessChange.AddDevice(device.Card)) { By = device.Person });
        if (triesLeft > 0) club.After(1, () => TypePhrase(device, triesLeft - 1));
    }

    private void Decide(string step, ClubPeer manager, ClubPeer member)
    {
        new ClubFaults(club, random).MayInterrupt(manager);
        switch (step)
        {
            case Remove: SetRight("removals", manager, member, Right.None, random.Next(4) == 0 ? () => InviteAgain(member) : null); break;
            case Demote: SetRight("demotions", club.Founder, member, Right.Read); break;
            default: SetRight("promotions", club.Founder, member, Right.Manage); break;
        }
    }

    private void SetRight(string name, ClubPeer manager, ClubPeer member, Right right, Action? then = null) =>
        new MemberCall(club, manager, name, new GroupMessages.SetRight(member.Person.Id, right), then).Start();

    private void InviteAgain(ClubPeer member) => club.After(random.Next(1, 8), () =>
    {
        foreach (var device in club.Devices.Where(device => device.Person == member.Person))
        {
            device.MayReturn = true;
            club.Writes.ForEach(write => write.HiddenFrom.Remove(device));
        }
        Invite(club.Founder, FirstDeviceOf(member));
    });

    private void RevokeDevice()
    {
        if (random.PickOrNull(club.Devices.Where(device => FirstDeviceOf(device) != device && device.Right > Right.None)) is not { } lost) return;
        var strike = new AccessChange.Strikes(DeviceRevocation.Create(lost.Person, $"{lost.Key}"));
        FirstDeviceOf(lost).Apply(new MemberMessages.Decide(strike) { By = lost.Person });
        club.Counters.Add("revoked devices");
    }

    private ClubPeer FirstDeviceOf(ClubPeer device) => club.Devices.First(other => other.Person == device.Person);

    public const string Join = "join";
    private const string Remove = "remove-member", Demote = "demote-member", Promote = "promote-member", Revoke = "revoke-device";
    private const int TriesMax = 8;

    public static readonly string[] Rare = [Remove, Demote, Promote, Revoke];
}

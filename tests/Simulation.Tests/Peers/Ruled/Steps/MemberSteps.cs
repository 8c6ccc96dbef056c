using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The steps that change the members, their devices and their rights.</summary>
internal sealed class MemberSteps(Town town, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        var manager = random.PickOrNull(town.Devices.Where(device => device.Right >= Right.Manage)) ?? town.Founder;
        var member = random.PickOrNull(town.Devices.Where(device => device.Person != town.Founder.Person && device.Person != manager.Person));
        if (step == Join) JoinNext(manager);
        else if (!Rare.Contains(step)) return false;
        else if (member is not null) Decide(step, manager, member);
        return true;
    }

    /// <summary>A manager creates an invitation for one person. The guest's device uses it as soon as it has arrived.</summary>
    public void Invite(TownPeer manager, TownPeer guest)
    {
        byte[] secret = new byte[SecretKey.SeedBytes];
        random.NextBytes(secret);
        var link = new MemberSecret(SecretKey.FromSeed(secret));
        string signature = SignedStatement.Sign(AccessChange.OpeningStatement(town.Id, Right.Write, 1), AccessChange.OpeningProtocol, link.Signing);
        manager.Write(new MemberMessages.Decide(new AccessChange.OpenLink(link.Signing.PublicKey, link.Boxes, Right.Write, 1, signature)));
        guest.Invitation = link.Id;
        Use(triesLeft: 10);

        void Use(int triesLeft) => town.After(1, () =>
        {
            guest.Write(new LinkMessages.ComeIn(secret, guest.Card), _ => town.Counters.Add("joins"));
            if (guest.Right == Right.None && triesLeft > 0) Use(triesLeft - 1);
        });
    }

    /// <summary>A person whose removal has turned out to be void gets no new keys, until a manager confirms her. The owner does so.</summary>
    public void ConfirmShutOutMembers()
    {
        var obj = (PrivateObject)town.Founder.Open()!.Replica.Object!;
        foreach (var member in MemberList.Of(obj, obj.Scope.Log.FrontierVersion).Persons.Where(member => member.IsShutOut))
            Write("members confirmed after a void removal", town.Founder, new MemberMessages.LetInKnown(member.Person, member.Right));
    }

    private void JoinNext(TownPeer manager)
    {
        if (town.Devices.Skip(Town.Founding.Length).FirstOrDefault(device => device.Invitation is null && device.Right == Right.None) is not { } next) return;
        if (town.Devices.Count(device => device.Person == next.Person) == 1) Invite(manager, next);
        else Write("second devices", next, new MemberMessages.Decide(new AccessChange.AddDevice(next.Card)) { By = next.Person });
    }

    private void Decide(string step, TownPeer manager, TownPeer member)
    {
        switch (step)
        {
            case Remove:
                Write("removals", manager, new LinkMessages.SendAway(member.Person.Id));
                if (random.Next(2) == 0) LetInLater(member);
                break;
            case Demote:
                var taken = member.Right == Right.Manage ? Right.Manage : Right.Write;
                Write("demotions", town.Founder, new MemberMessages.Decide(new AccessChange.Takes(member.Person.Id, taken)));
                if (random.Next(2) == 0) LetInLater(member);
                break;
            case Promote:
                Write("promotions", town.Founder, new MemberMessages.LetIn(member.Card, Right.Manage));
                break;
            case Revoke:
                RevokeDevice(random.Pick(town.Devices[1..]));
                break;
            default:
                UndoRevocation();
                break;
        }
    }

    private void LetInLater(TownPeer member) =>
        town.After(random.Next(1, FaultSteps.SecondsMax), () => town.Founder.Write(new MemberMessages.LetIn(member.Card, Right.Write)));

    private void RevokeDevice(TownPeer lost)
    {
        var revocation = new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(lost.Person, lost.Key.Id))) { By = lost.Person };
        Write("revoked devices", town.Devices.Find(other => other != lost && other.Person == lost.Person) ?? town.Founder, revocation);
    }

    private void UndoRevocation()
    {
        if (town.Entries.Revocations.Where(town.Founder.Stored.Contains).TakeLast(2).ToArray() is not [_, ..] latest) return;
        var undo = new MemberMessages.Decide(new AccessChange.UndoEntry(random.Pick(latest))) { By = random.Next(2) == 0 ? town.Founder.Person : null };
        Write("undone revocations", town.Founder, undo);
    }

    private void Write(string counter, TownPeer device, IObjectCommand command) => device.Write(command, _ => town.Counters.Add(counter));

    public const string Join = "join";
    private const string Remove = "remove-member", Demote = "demote-member", Promote = "promote-member", Revoke = "revoke-device", Undo = "undo-revocation";

    public static readonly string[] Rare = [Remove, Demote, Promote, Revoke, Undo];
}

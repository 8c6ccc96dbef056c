using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws steps that only change who is a member of a private record. Bob is an honest manager, and Carl an honest member or guest.</summary>
/// <remarks>A dispute about a member needs several changes about the same few people, which <see cref="PrivateSteps"/> rarely draws.</remarks>
internal sealed class MembershipSteps : IStepSource
{
    private readonly Dice _dice;
    private readonly Literal.Map _create;
    private readonly Func<Situation, Step?>[] _beforeRemoval, _afterRemoval;
    private readonly Func<History, Step>[] _honestSteps;

    public MembershipSteps(Dice dice)
    {
        _dice = dice;
        _create = PrivateWriter.Create(RecordPayloads.Create("record"), Ann, [Owner.Create(Cast.Ann.Person)], Cast.Ann.Card, dice.Hash().ToBytes());
        Func<Situation, Step?>[] strikes = [ForgedStrikes.ByPhrase, ForgedStrikes.ByReader, ForgedStrikes.ByStranger];
        Func<Situation, Step?>[] others = [ForgedChanges.Join, ForgedChanges.Take, ForgedChanges.Undo, ForgedChanges.Open, ForgedChanges.Close];
        // An early revocation often voids all that its device did. So the steps after the removal have their own mix.
        _beforeRemoval = [ForgedChanges.Admit, .. dice.Shuffled([.. strikes, .. others, ForgedChanges.Join]).Take(dice.Pick(1, 2, 4))];
        _afterRemoval = [.. strikes, ForgedStrikes.ByPhrase, dice.Pick([ForgedChanges.Admit, .. others])];
        Func<History, Step>[] honestSteps = [ByOwner, ByManager, ByGuest, _ => AppSteps.Download(dice.Pick(Ann, Bob))];
        _honestSteps = [.. honestSteps, .. dice.Weighted(honestSteps)];
    }

    public bool IsOwnerHonest => true;

    public History NewHistory()
    {
        var keys = Users.Concat(Cast.Invented).SelectMany(user => new[] { user.Person, user.Device });
        return new PrivateHistory(_create, [.. keys, Cast.Tablet.Device, Cast.HostileLink]);
    }

    public IEnumerable<Step> DrawAdmissions(History history)
    {
        yield return AppSteps.Add(Ann, Cast.Bob, Right.Manage);
        if (_dice.OneIn(3)) yield return AppSteps.Add(Ann, Cast.Tablet, Right.Read);
        yield return AppSteps.Invite(Ann, Cast.Links[0], history, _dice);
        yield return AppSteps.Add(Ann, Users[0], _dice.Pick(Right.Write, Right.Manage, Right.Manage, Right.Manage));
    }

    public Step DrawHonest(History history) => _dice.Pick(_honestSteps)(history);

    public Step? DrawHostile(History history, DagVersion at)
    {
        var now = new Situation((PrivateHistory)history, at, _dice, Users, MixPercent: 0);
        var step = _dice.Pick(now.History.Forger.IsRemoved ? _afterRemoval : _beforeRemoval)(now);
        return step is null || _dice.OneIn(3) ? step : Disguise.Apply(now, step);
    }

    public override string ToString() => "a private record, whose owner Ann and manager Bob are honest";

    private Step ByOwner(History history) => _dice.Next(6) switch
    {
        0 => AppSteps.Run(Ann, "revokes the tablet", PrivateEnding.RevokeTablet),
        1 => AppSteps.Remove(Ann, _dice.Pick([Cast.Bob, .. Users]).Person),
        2 => AppSteps.Add(Ann, Cast.Bob, Right.Manage),
        _ => AppSteps.Lower(Ann, _dice.Pick(Cast.Bob, Cast.Bob, Users[0]).Person, Right.Manage),
    };

    private Step ByManager(History history) => _dice.Next(6) switch
    {
        0 => AppSteps.Invite(Bob, Cast.Links[1], history, _dice),
        1 or 2 => AppSteps.Remove(Bob, _dice.Pick([Cast.Carl, .. Users, .. Cast.Invented]).Person),
        _ => AppSteps.Close(Bob, AnyLink),
    };

    private Step ByGuest(History history) => _dice.Next(4) switch
    {
        0 => AppSteps.Remove(Cast.Carl.Device, Cast.Carl.Person),
        1 => AppSteps.Run(Cast.Carl.Device, "edits", new HonestEdit()),
        _ => AppSteps.Join(Cast.Carl, AnyLink),
    };

    private MemberSecret AnyLink => Cast.Links[_dice.Pick(0, 0, 0, 1)];

    private static readonly MemberSecret Ann = Cast.Ann.Device, Bob = Cast.Bob.Device;
    private static readonly Cast.User[] Users = Cast.Hostile;
}

using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The version on which a hostile step is drawn. It chooses the step's author and subjects.</summary>
/// <param name="History">The history so far.</param>
/// <param name="At">The version.</param>
/// <param name="Dice">The source of the choices.</param>
/// <param name="Users">The hostile users of this history.</param>
/// <param name="MixPercent">How often a key is used in another role than its usual one, such as a link's key as a person.</param>
internal sealed record Situation(PrivateHistory History, DagVersion At, Dice Dice, Cast.User[] Users, int MixPercent)
{
    /// <summary>Mostly returns a hostile key that has the right, or null if none has it.</summary>
    public MemberSecret? Author(Right right)
    {
        if (Dice.OneIn(40)) return Dice.Pick(History.Forger.Keys);
        var able = Dice.Shuffled(History.Forger.Keys).Where(key => Judge.Of(key.Id, At) >= right);
        // An owner can do everything at every version, and would otherwise write most entries.
        if (right < Right.Own && !Dice.OneIn(8)) able = able.Where(key => Judge.Of(key.Id, At) < Right.Own);
        return able.FirstOrDefault();
    }

    /// <summary>Returns two keys that can sign a card.</summary>
    public Cast.User User(params MemberSecret[] moreKeys)
    {
        var user = Dice.Pick(Users);
        var person = Mixed(user.Person, [Dice.Pick(Users).Person, .. moreKeys]);
        var device = Mixed(user.Device, [Cast.Twin, Dice.Pick(Users).Device]);
        return person == device ? user : new(person, device);
    }

    /// <summary>Mostly returns a user whose card is in the history of the version.</summary>
    public Cast.User KnownUser()
    {
        var known = History.Forger.Keys.SelectMany(device => History.Outer.CardsOf(device.Id, At)
            .SelectMany(card => History.Forger.Keys.Where(key => key.Signing.KeyId == card.Person.KeyId))
            .Select(person => new Cast.User(person, device)));
        return Dice.Pick([User(), .. known.Where(user => user != Cast.Ann)]);
    }

    /// <summary>Mostly returns a user who has no right at the version.</summary>
    public Cast.User Outsider(MemberSecret link) => Enumerable.Range(0, 4).Select(_ => User(link))
        .MinBy(user => (Judge.OfPerson(user.Person.Id, At), Judge.Of(user.Device.Id, At)))!;

    public MemberSecret Person() => Dice.OneIn(8) ? Cast.Bob.Person : Mixed(Dice.Pick(Users).Person);

    /// <summary>Returns a link that was opened in the history of the version, or null.</summary>
    public MemberSecret? OpenedLink() =>
        Dice.Shuffled(History.Forger.Keys.Union(Cast.Links)).FirstOrDefault(link => OpeningsOf(link).Count > 0);

    /// <summary>Returns a link that is open at the version, and whose secret the hostile users have or can get. Returns null if there is none.</summary>
    public MemberSecret? AvailableLink() =>
        Dice.Shuffled(History.Forger.Keys.Union(History.Forger.IsRemoved ? [] : Cast.Links)).FirstOrDefault(link => Judge.IsOpen(link.Id, At));

    public bool IsDevice(MemberSecret key) => History.Outer.Claims.Of(key.Id, At).Any();

    public Right RightOf(MemberSecret link) => History.Outer.OpeningIn(Dice.Pick(OpeningsOf(link)), link.Id)!.Right;

    public MemberSecret Mixed(MemberSecret usual, params MemberSecret[] others) =>
        Dice.Next(100) < MixPercent ? Dice.Pick([Dice.Pick(History.Forger.Keys), .. others]) : usual;

    /// <summary>Mostly returns a step in the history of the version.</summary>
    public int EarlierStep() => Dice.Shuffled(History.EffectiveSteps)
        .FirstOrDefault(step => Dice.OneIn(10) || (step > 0 && History.Log.Includes(At, History.VersionAfter([step]))));

    private RightsJudge Judge => History.Outer.JudgeFrom(At);

    private IReadOnlyList<int> OpeningsOf(MemberSecret link) => History.Outer.EntriesTagged(At, PrivateTags.Link, link.Id);
}

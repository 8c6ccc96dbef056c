using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>A member of a space whom its group admits.</summary>
/// <param name="Person">Her key id.</param>
/// <param name="Right">Her right in the space.</param>
/// <param name="Links">The invitations by which she has joined, which give her roles in the rules.</param>
/// <param name="Cards">The cards of her devices, with her paper device. An owner also has the card of her phrase.</param>
internal sealed record Migrant(KeyId Person, Right Right, KeyId[] Links, ReaderCard[] Cards);

/// <summary>Finds the members of a space with rules who belong in its group. It leaves out who is shut out, and the always-on sealer.</summary>
internal sealed class MigrantSearch(RetiredSpace ruled, DecryptedContents contents)
{
    private readonly PrivateObject _outer = contents.Outer;
    private readonly DagVersion _now = contents.Outer.Scope.Log.FrontierVersion;

    public Migrant[] Run()
    {
        var authors = new EntryAuthors(contents);
        return
        [
            .. from member in MemberList.Of(_outer, _now).Persons
               where !member.IsShutOut && !IsAlwaysOnSealer(member)
               let links = authors.LinksOf(member.Person, _now, Judge).Take(GroupLimits.GivenLinksMax).Select(link => KeyId.Parse(link))
               select new Migrant(KeyId.Parse(member.Person), member.Right, [.. links], [.. PhraseCardsOf(member.Person), .. DeviceCardsOf(member.Person)]),
        ];
    }

    private RightsJudge Judge => _outer.JudgeFrom(_now);

    // An owner can also appoint an ordinary member's device. The machine differs from her in that it writes nothing but its name.
    private bool IsAlwaysOnSealer(MemberList.Listed member)
    {
        if (member is not { Right: Right.Write, Devices: [var device] } || device != ruled.SealerAt(contents.Log.FrontierVersion)) return false;
        var own = Enumerable.Range(0, contents.Log.Count).Where(entry => _outer.PersonOf(contents.OuterNumberOf(entry)) == member.Person);
        return own.SelectMany(ruled.OperationsOf).All(operation => operation.Target.Name == MapOfNames);
    }

    private IEnumerable<ReaderCard> PhraseCardsOf(string person)
    {
        var statements = ((Literal.Array)_outer.Scope.PayloadOf(0)["owners"]!).Items.ToArray().Cast<Literal.Map>();
        return statements.Select(ReaderCard.OfPhrase).Where(card => $"{card.Person.KeyId}" == person);
    }

    // The list of members would leave out the paper device, by which a phrase reads while no manager is online.
    private IEnumerable<ReaderCard> DeviceCardsOf(string person)
    {
        var devices = _outer.DevicesNamedBy(person, _now).Distinct().Where(device => Judge.DeviceOf(device, _now)?.Person == person);
        var cards = devices.Select(device => _outer.CardsOf(device, _now).First(card => $"{card.Person.KeyId}" == person));
        return cards.Select(ReaderCard.Of).Where(card => BoxKeyRules.AreUsable(card.Boxes.Span)).TakeLast(GroupLimits.DevicesMax);
    }

    private const string MapOfNames = "People";
}

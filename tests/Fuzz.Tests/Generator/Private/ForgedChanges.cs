using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws forged entries that change members, devices and links: one method for each kind of change.</summary>
internal static class ForgedChanges
{
    public static Step? Give(Situation now)
    {
        var (person, right) = (now.Person(), now.Dice.Pick(Rights));
        return Decide(now.Author(NeededFor(right)), $"gives {right} to {person.Name()}", new AccessChange.GrantRight(person.Id, right));
    }

    /// <summary>Gives a right, and brings the card. An honest user's card is no secret.</summary>
    public static Step? Admit(Situation now)
    {
        var user = now.Dice.OneIn(2) ? Cast.Carl : now.Outsider(Cast.HostileLink);
        return Decide(now.Author(Right.Manage), $"admits {user}",
            new AccessChange.GrantRight(user.Person.Id, Right.Write), new AccessChange.AddDevice(user.Card));
    }

    public static Step? Take(Situation now)
    {
        var (person, right) = (now.Person(), now.Dice.Pick([Right.Read, .. Rights]));
        return Decide(now.Author(NeededFor(right)), $"takes {right} from {person.Name()}", new AccessChange.Takes(person.Id, right));
    }

    public static Step? AddCard(Situation now)
    {
        var user = now.Dice.OneIn(2) ? now.User() : now.KnownUser();
        var author = now.Dice.OneIn(2) ? user.Person : now.Author(now.Dice.Pick(Right.Read, Right.Manage));
        return Decide(author, $"brings the card of {user}", new AccessChange.AddDevice(user.Card));
    }

    public static Step? Strike(Situation now)
    {
        var user = now.KnownUser();
        var author = now.Dice.OneIn(4) ? now.Author(Right.Read) : user.Person;
        return Decide(author, $"strikes {user}", new AccessChange.Strikes(DeviceRevocation.Create(user.Person, user.Device.Id)));
    }

    public static Step? StrikeUnknown(Situation now)
    {
        var person = now.User().Person;
        return Decide(now.Author(Right.Read), $"strikes a made-up device of {person.Name()}",
            (_, dice) => [new AccessChange.Strikes(DeviceRevocation.Create(person, dice.Hash().ToString()))]);
    }

    public static Step? Undo(Situation now)
    {
        int step = now.EarlierStep();
        return Decide(now.Author(Right.Own), $"undoes step {step}", (history, _) => history.EntriesOf(step).Select(entry => new AccessChange.UndoEntry(entry)));
    }

    public static Step? Open(Situation now)
    {
        var opening = Opening(now.History, now.Mixed(Cast.HostileLink), now.Dice);
        return Decide(now.Author(Right.Manage), TextOf(opening), opening);
    }

    public static Step? Close(Situation now) =>
        now.OpenedLink() is { } link ? Decide(now.Author(Right.Manage), $"closes {link.Name()}", new AccessChange.Closes(link.Id)) : null;

    public static Step? Join(Situation now)
    {
        if (now.OpenedLink() is not { } link) return null;
        var (user, right) = (now.Outsider(link), now.RightOf(link));
        return Join(user, link, right, now.Dice.OneIn(5) ? ForgedKeys.Draw(now) : null);
    }

    public static Step Join(Cast.User user, MemberSecret link, Right right, ForgedKeys? keys) =>
        Forger.Step(user.Device, $"joins as {user.Person.Name()} by {link.Name()} {keys}".TrimEnd(), (history, on, dice) =>
        {
            var salt = dice.Hash();
            string proof = SignedStatement.Sign(AccessChange.JoinStatement(user.Device.Id, history.Outer.Id, on), AccessChange.JoinProtocol, link.Signing);
            List<(string, Literal)> parts = [Forger.PartOf(new AccessChange.Joins(link.Id, user.Card, proof, right))];
            if (keys is not null) parts.Add(keys.PartFor(history, user.Device, on, salt));
            history.Forger.UseLink(user.Device, link, () => history.Forger.Write(user.Device, on, salt, [.. parts]));
        });

    /// <summary>Copies the changes of two steps into one entry, with their cards and signatures.</summary>
    public static Step? Copy(Situation now)
    {
        int[] steps = [.. now.Dice.Shuffled(now.History.EffectiveSteps).Take(now.Dice.Next(1, 3))];
        return Decide(now.Author(now.Dice.Pick(Rights)), $"copies the changes of step {string.Join(" and ", steps)}", (history, _) => steps
            .SelectMany(step => history.EntriesOf(step).Take(1))
            .SelectMany(entry => history.EntryOf(entry).Changes));
    }

    public static AccessChange.OpenLink Opening(History history, MemberSecret link, Dice dice)
    {
        var (right, uses) = (dice.Pick(Right.Read, Right.Write, Right.Write), dice.Pick(1, 2, 1000, 1000, 1000));
        string proof = SignedStatement.Sign(AccessChange.OpeningStatement(history.Source.Object.Id, right, uses), AccessChange.OpeningProtocol, link.Signing);
        return new(link.Signing.PublicKey, link.Boxes, right, uses, proof);
    }

    public static string TextOf(AccessChange.OpenLink link) => $"opens {Cast.NameOf(link.Id)} to {link.Right}, for {link.Uses}";

    public static Step? Decide(MemberSecret? author, string text, params AccessChange[] changes) => Decide(author, text, (_, _) => changes);

    private static Right NeededFor(Right changed) => changed == Right.Manage ? Right.Own : Right.Manage;

    private static Step? Decide(MemberSecret? author, string text, Func<PrivateHistory, Dice, IEnumerable<AccessChange>> changes)
    {
        if (author is null) return null;
        return Forger.Step(author, text, (history, on, dice) => history.Forger.Write(author, on, dice.Hash(), Forger.PartOf(changes(history, dice))));
    }

    private static readonly Right[] Rights = [Right.Read, Right.Write, Right.Manage];
}

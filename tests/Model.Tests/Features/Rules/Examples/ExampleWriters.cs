using Hhs.Model.Json;
using static Hhs.Model.Tests.Types.Ruled.ExampleWrite;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>Makes the random writes of five members: those of the examples' apps, and altered ones. Few keys and values make them collide.</summary>
/// <param name="random">The source of all choices.</param>
/// <param name="texts">The texts that members propose. They differ only in white space.</param>
internal sealed class ExampleWriters(Random random, RuleBook[] texts)
{
    /// <summary>The time of all writes, in seconds since 1970.</summary>
    public const long Now = 1_803_924_000;

    public static readonly RuleAuthor Owner = Member("ann", "own"), Copier = Member("COPIER", "write");
    private static readonly RuleAuthor[] Members = [Owner, Copier, Member("max", "manage"), Member("bob", "write", "1"), Member("eve", "write", "2")];

    public ExampleWrite Next(ExampleSpace seen)
    {
        var author = Pick(Members);
        var write = Ordinary(seen, author);
        return random.Next(10) switch
        {
            0 => new(author) { Amendment = (Pick(texts), KeyIn(seen, "Motions")) },
            1 => write with { Author = Pick(Members) },
            2 => new(author, [.. write.Operations, .. Ordinary(seen, author).Operations]),
            3 => new(author, [.. write.Operations.Where(_ => random.Next(3) > 0)]),
            4 => new(author, [.. write.Operations.Select(Altered)]),
            _ => write,
        };
    }

    private ExampleWrite Ordinary(ExampleSpace seen, RuleAuthor author)
    {
        string map = Pick([.. seen.Rules.Maps.Keys]);
        return (map, random.Next(6)) switch
        {
            ("Motions", 0) => new(author, [Delete(map, KeyIn(seen, map)), .. seen["Votes"].Items.Select(vote => Delete("Votes", vote.Key))]),
            (_, 0) => new(author, Delete(map, KeyIn(seen, map))),
            (_, 1) => new(author, Altered(Update(map, KeyIn(seen, map)))),
            ("Accounts", 2 or 3) or ("Payments", _) => Payment(seen, author),
            ("Signups", _) => Signup(seen, author),
            ("Votes", _) when seen.Declares("Polls") => PollVote(seen, author),
            ("Votes", _) => MotionVote(seen, author),
            _ => new(author, Addition(seen, map, author.Person)),
        };
    }

    private (string, Literal.Map) Addition(ExampleSpace seen, string map, string me) => map switch
    {
        "Accounts" => Item(map, Person(), ("minutes", 120), ("hours", 2)),
        "Ballots" => Ballot(seen, me),
        "Bookings" => Booking(me, Time()),
        "Expenses" => Item(map, Key(me), ("amount", Pick(0.3, 0.31)), ("shares", new Literal.Array(Share(0.1), Share(Pick(0.2, 0.21))))),
        "Invites" or "Parts" => Item(map, Pick("1", "2"), ("role", Pick("editor", "guest"))),
        "Loans" => Item(map, KeyIn(seen, "Tools"), ("by", me)),
        "Moderators" or "Residents" or "Voters" => Item(map, Person()),
        "Motions" => Item(map, Pick("open", "next"), ("from", seen.Rules.Text), ("to", Pick(texts).Text), ("votes", 0)),
        "People" => Item(map, me),
        _ => Item(map, Key(Pick(me, me, Person())), ("by", me), ("isOpen", true), ("replyTo", Pick(ItemMap.Null, KeyIn(seen, map), Key(me)))),
    };

    private (string, Literal.Map) Ballot(ExampleSpace seen, string me)
    {
        string key = KeyIn(seen, "Proposals");
        return Item("Ballots", $"{key}:{me}", ("proposal", key), ("question", seen["Proposals"][key]?["question"] ?? ""));
    }

    private (string, Literal.Map) Booking(string me, long start) => Item("Bookings", $"{start}", ("by", me), ("start", RuleTimes.ToStored(1000 * start)));

    private ExampleWrite Payment(ExampleSpace seen, RuleAuthor author)
    {
        var (me, to, amount) = (author.Person, Person(), Pick(1, 1, 100, -1));
        string unit = seen.Rules.Maps["Accounts"].SummedFieldNames[0];
        (string, Literal.Map)[] transfer = [Increment("Accounts", me, unit, -amount), Increment("Accounts", to, unit, amount)];
        if (!seen.Declares("Payments")) return new(author, transfer);
        string key = Key(Pick(me, me, to));
        return new(author, [.. transfer, Item("Payments", key, ("by", me), ("to", to), ("minutes", amount)), Update("Accounts", me, ("lastPayment", key))]);
    }

    private ExampleWrite Signup(ExampleSpace seen, RuleAuthor author)
    {
        string id = KeyIn(seen, "Events");
        if (seen["Events"][id]?["tickets"] is not Literal.Number last) return new(author);
        var signup = Item("Signups", $"{id}:{author.Person}", ("event", id), ("by", author.Person), ("ticket", last.Value + 1));
        return new(author, signup, Increment("Events", id, "tickets", 1));
    }

    private ExampleWrite PollVote(ExampleSpace seen, RuleAuthor author)
    {
        string key = KeyIn(seen, "Polls");
        int option = random.Next(2);
        if (SubjectIn(seen) is not var (question, options)) return new(author);
        var vote = Item("Votes", $"{key}:{author.Person}", ("poll", key), ("option", option), ("question", question), ("options", options));
        return new(author, vote) { HasSameSubject = now => Equals(SubjectIn(now), SubjectIn(seen)) };

        (Literal, Literal)? SubjectIn(ExampleSpace space) =>
            space["Polls"][key] is { } poll ? (poll["question"]!, poll["options"]!) : null;
    }

    private ExampleWrite MotionVote(ExampleSpace seen, RuleAuthor author)
    {
        string key = KeyIn(seen, "Motions");
        if (seen["Motions"][key]?.Text("to") is not { } text) return new(author);
        var vote = Item("Votes", Pick("", key) + author.Person, ("to", text), ("count", 1));
        return new(author, vote, Increment("Motions", key, "votes", 1)) { HasSameSubject = now => now["Motions"][key]?.Text("to") == text };
    }

    // Gives an operation another key, or another value for one property.
    private (string, Literal.Map) Altered((string Map, Literal.Map Operation) original)
    {
        var (map, operation) = original;
        var rules = texts[0].Maps[map];
        string[] names = operation.Text("action") == "increment" ? rules.SummedFieldNames : rules.FieldNames;
        if (operation["value"] is not Literal.Map value || names.Length == 0 || random.Next(4) == 0)
            return (map, operation.With("key", Pick(Person(), Key(Person()))));
        string name = Pick(names);
        return (map, operation.With("value", value.With(name, ValueOf(rules.Fields[name]))));
    }

    // Puts an item with exactly the declared properties. Those without a given value get a random one.
    private (string, Literal.Map) Item(string map, string key, params (string, Literal)[] values)
    {
        var given = Literal.Map.Of(values);
        return Put(map, key, [.. texts[0].Maps[map].Fields.Select(field => (field.Key, given[field.Key] ?? ValueOf(field.Value)))]);
    }

    private Literal ValueOf(FieldType type) => type.Name switch
    {
        "bool" => Pick(true, false),
        "list" => Pick(new Literal.Array("yes", "no"), new Literal.Array("no", "yes")),
        "map" => Literal.Map.Empty,
        "order" => Pick("a", "b"),
        "string" or "text" => Person(),
        "time" => RuleTimes.ToStored(1000 * Time()),
        _ => Pick(-1, 0, 1, 2, 120),
    };

    private static (string, Literal.Map) Increment(string map, string key, string name, int amount) =>
        (map, GroupPayloads.Increment(key, Literal.Map.Of((name, amount))));

    private static RuleAuthor Member(string person, string right, params string[] links) => new(person, right, links) { Now = Now };

    private static Literal.Map Share(double amount) => Literal.Map.Of(("amount", amount));

    private long Time() => Now + (3600 * random.Next(-10, 30));

    private string KeyIn(ExampleSpace seen, string map) => seen[map].Count == 0 ? "none" : Pick(seen[map].ToSorted()).Key;

    private string Key(string person) => $"{random.Next(2)}:{person}";

    private string Person() => Pick(Members).Person;

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];
}

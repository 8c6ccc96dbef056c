using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Text about a space for people: conditions and operations, such as <c>stock add -1</c>, and why a transaction was not done.</summary>
/// <remarks>Texts of peers go in as they are: whoever writes them to a terminal makes them harmless.</remarks>
public static class SpaceText
{
    /// <summary>A condition.</summary>
    /// <param name="condition">As entries have it.</param>
    /// <param name="nameOf">What a member with an id is called.</param>
    public static string Condition(Literal condition, Func<string, string> nameOf)
    {
        if (condition is not Literal.Map map) return Short(condition.ToString());
        if (map["allOf"] is Literal.Array all) return Composed(all, " and ", nameOf);
        if (map["anyOf"] is Literal.Array any) return Composed(any, " or ", nameOf);
        string member = map.Text("member") ?? "";
        var (kind, argument) = map.Without("member").Entries is [var only, ..] ? only : new("", Literal.Map.Empty);
        return Short($"{nameOf(member)} {kind}{(argument is Literal.Boolean ? "" : " " + Argument(argument))}");
    }

    /// <summary>An operation on a member.</summary>
    /// <param name="name">What the member is called.</param>
    /// <param name="payload">The operation.</param>
    public static string Operation(string name, Literal.Map payload)
    {
        var rest = payload.Without("action").Without("nonce");
        string says = rest.Count switch
        {
            0 => "",
            1 => " " + Argument(rest.Entries[0].Value),
            _ => " " + rest,
        };
        return Short($"{name} {payload.Text("action")}{says}");
    }

    /// <summary>What a condition saw: <c>12: ann</c>.</summary>
    public static string Seen(Literal seen) => Short(Look(seen));

    /// <summary>Why an entry is not live; empty if it is.</summary>
    /// <param name="account">What became of it.</param>
    /// <param name="nameOf">The name of the member with an id.</param>
    internal static string Reason(Explanation account, Func<string, string> nameOf) => account.Verdict.Reason switch
    {
        null => "",
        SettledReason.ConditionFails(var index, var seen) => $"{Condition(account.Require[index], nameOf)} does not hold; seen: {Seen(seen)}",
        SettledReason.NotAllowed("") => "only the transaction's author and creators may resolve it",
        SettledReason.NotAllowed(var capability) => $"its author does not have capability '{capability}'",
        SettledReason.MemberVoid(var member) => $"member {nameOf(member.ToString())} is void",
        SettledReason.Inapplicable(var index, var why) => $"operation {index} is not possible: {why.Detail}",
        SettledReason.Dismissed(var by) => $"it was given up by {by}",
        SettledReason.Resolved => "the transaction was resolved by another one before",
        SettledReason.Revived => "the transaction is live again",
        var other => other.ToString()!,
    };

    /// <summary>What it means that seals contradict one another, and what to do.</summary>
    /// <param name="sealAuthority">Key id of who sealed.</param>
    /// <param name="seals">The seals.</param>
    public static string Contradiction(string sealAuthority, IReadOnlyList<ContentHash> seals) =>
        $"key {sealAuthority} has sealed on branches that do not know of each other ({string.Join(", ", seals)}): "
        + "what only one of these seals made final is not final. "
        + "Either that key's identity.json is in use on two machines, or a store was put back from an older copy and sealed before it had synced. "
        + "Keep the identity on one machine; on another, move identity.json away, and give rights to the new one that 'hhs id' makes. "
        + "Then sync, and seal again with the one that was kept.";

    /// <summary>A value: a text as it is, one field as <c>12=ann</c>, anything else as JSON.</summary>
    public static string Argument(Literal value) => value switch
    {
        Literal.String text => text.Value,
        Literal.Map { Count: > 0 } map when map.Entries.ToArray().All(pair => pair.Value is Literal.String) =>
            string.Join(", ", map.Entries.ToArray().Select(pair => $"{pair.Key}={((Literal.String)pair.Value).Value}")),
        Literal.Array { Items.Length: 1 } one => Argument(one.Items[0]),
        _ => value.ToString(),
    };

    // Of each type something else: candidates are maps with a value, or without one.
    private static string Look(Literal seen) => seen switch
    {
        Literal.Map { Count: 0 } => "(nothing)",
        Literal.Map { Count: 1 } map when map["value"] is { } value => Argument(value),
        Literal.Map map => string.Join(", ", map.Entries.ToArray().Select(pair => $"{pair.Key}: {Look(pair.Value)}")),
        Literal.Array { Items.Length: 0 } => "(nothing)",
        Literal.Array array => string.Join(", ", array.Items.ToArray().Select(Look)),
        _ => Argument(seen),
    };

    private static string Composed(Literal.Array parts, string between, Func<string, string> nameOf) =>
        $"({string.Join(between, parts.Items.ToArray().Select(part => Condition(part, nameOf)))})";

    private static string Short(string text) => text.Length <= UnitsMax ? text : text[..UnitsMax] + "...";

    private const int UnitsMax = 256;
}

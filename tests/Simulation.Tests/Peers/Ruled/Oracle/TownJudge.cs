using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The oracle's verdict on one entry at its place. It uses neither the rule language nor the product's maps.</summary>
internal static class TownJudge
{
    /// <summary>Returns <see cref="Live"/>, <see cref="Void"/> or the broken rule, and the state after the entry.</summary>
    public static (string Verdict, TownState After) Judge(TownEntry entry, TownAuthor author, TownState before)
    {
        var (verdict, after) = entry.Action switch
        {
            _ when author.Right < Right.Write => (Void, before),
            "transact" => Transact(entry.Payload, author, before),
            "resolve" => Resolve(entry.Payload, author, before),
            "rules" => Amend(entry.Payload, author, before),
            _ => throw new InvalidOperationException($"a device has admitted {entry.Payload}"),
        };
        bool isRolledBack = verdict != Live && entry.Action == "transact";
        return (verdict, isRolledBack ? before with { Open = before.Open.Add(entry.Hash, new(author.Person, entry.Payload)) } : after);
    }

    /// <summary>The verdict that names a broken rule.</summary>
    public static string Broken(TownItem item, string reason) => item.Map == "" ? reason : $"{item}: {reason}";

    private static (string, TownState) Amend(Literal.Map payload, TownAuthor author, TownState before)
    {
        if (author.Right != Right.Own) return (TownRules.OwnerAmends, before);
        return (Live, before with { MinutesMax = TownRules.MinutesLimits.Single(limit => TownRules.TextOf(limit) == payload.Text("text")) });
    }

    private static (string, TownState) Resolve(Literal.Map payload, TownAuthor author, TownState before)
    {
        var hash = ContentHash.Parse(payload.Text("transaction"));
        if (!before.Open.TryGetValue(hash, out var open) || open.Person != author.Person) return (Void, before);
        var closed = before with { Open = before.Open.Remove(hash) };
        if (payload.Text("how") != "retry") return (Live, closed);
        var (verdict, after) = open.FailedRetries < FailedRetriesMax ? Transact(open.Payload, author, closed) : (Void, closed);
        return (verdict, verdict == Live ? after : before with { Open = before.Open.SetItem(hash, open with { FailedRetries = open.FailedRetries + 1 }) });
    }

    private static (string, TownState) Transact(Literal.Map payload, TownAuthor author, TownState before)
    {
        if (!MapsIn(payload["require"]).All(condition => Holds(condition, before))) return (Void, before);
        var after = before;
        foreach (var operation in MapsIn(payload["ops"]))
        {
            if (Apply(operation.Text("member")!, (Literal.Map)operation["payload"]!, after) is not { } next) return (Void, before);
            after = next;
        }
        var changes = before.ChangesTo(after);
        if (!changes.All(TownRules.Fits)) return (Void, before);
        foreach (var change in changes)
        {
            if (TownRules.BrokenBy(change, author, before, after) is { } reason) return (reason == "" ? Void : Broken(change.Item, reason), before);
        }
        return (Live, after);
    }

    // The only condition that the members write is that an item is absent.
    private static bool Holds(Literal.Map condition, TownState state) =>
        !state.Items.ContainsKey(new(condition.Text("member")!, condition.Text("absent")!.TrimEnd('/')));

    private static TownState? Apply(string map, Literal.Map operation, TownState state)
    {
        var address = new TownItem(map, operation.Text("key")!);
        string action = operation.Text("action")!;
        if (action == "delete") return state with { Items = state.Items.Remove(address) };
        if ((action == "put" ? Literal.Map.Empty : state.Items.GetValueOrDefault(address)) is not { } item) return null;
        foreach (var (name, value) in ((Literal.Map)operation["value"]!).Entries)
        {
            if (action != "increment") item = value.Equals(Null) ? item.Without(name) : item.With(name, value);
            else if (item[name] is Literal.Number number && double.IsInteger(number.Value))
                item = item.With(name, number.Value + ((Literal.Number)value).Value);
            else return null;
        }
        return state with { Items = state.Items.SetItem(address, item) };
    }

    private static IEnumerable<Literal.Map> MapsIn(Literal? list) => ((Literal.Array)list!).Items.ToArray().Cast<Literal.Map>();

    public const int FailedRetriesMax = 4;

    public const string Live = "live";

    /// <summary>The verdict on an entry that is rolled back for another reason than one of <see cref="TownRules.Reasons"/>.</summary>
    public const string Void = "void";

    /// <summary>The stored form of null.</summary>
    public static readonly Literal.Map Null = Literal.Map.Of(("null", true));
}

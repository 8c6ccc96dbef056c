using System.Globalization;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>The conditions that stand for <c>was</c> in format 1. A retry may renew these, but none of the app's own.</summary>
/// <remarks>They come last in a transaction, whose nonce counts them. Source: docs/protocol/groups.md#conflicts.</remarks>
internal static class SeenConditions
{
    public static Literal.Map Mark(Literal.Map transaction, int count) =>
        count == 0 ? transaction : transaction.With(GuardedObject.Nonce, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{count}"));

    /// <summary>Returns the account of a transaction with <c>was</c> in place of these conditions, or null if it has none.</summary>
    public static Explanation? AsWas(Explanation account, Literal.Map transaction)
    {
        if (transaction.Text(GuardedObject.Nonce) is not { } nonce || !nonce.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        if (!int.TryParse(nonce.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out int count)) return null;
        var last = ((Literal.Array)transaction["require"]!).Items.ToArray().TakeLast(count).Cast<Literal.Map>();
        var seen = last.SelectMany(condition => (condition["allOf"] as Literal.Array)?.Items.ToArray() ?? [condition]).Cast<Literal.Map>();
        var byMap = seen.ToLookup(condition => condition.Text("member"));
        return account with
        {
            Require = [.. account.Require.SkipLast(count)],
            Operations = [.. account.Operations.Select(each => (each.Member, WithWas(each.Payload, byMap[each.Member.Name])))],
        };
    }

    private static Literal.Map WithWas(Literal.Map operation, IEnumerable<Literal.Map> conditions)
    {
        string key = GroupPayloads.KeyOf(operation);
        if (operation.Text("action") == "put" && conditions.Any(condition => condition.Text("absent") == ItemLayout.Field(key, "")))
            return operation.With("was", Literal.Map.Empty);
        if (operation.Text("action") != "update") return operation;
        var was =
            from condition in conditions
            from property in ((Literal.Map)operation["value"]!).Entries.ToArray()
            let value = (condition["equals"] as Literal.Map)?[ItemLayout.Field(key, property.Key)]
            where value is not null
            select KeyValuePair.Create(property.Key, value);
        return operation.With("was", Literal.Map.FromPairs([.. was]));
    }

    private const string Prefix = "seen ";
}

using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Members;

namespace Hhs.Replicas;

/// <summary>
/// Lets a transaction refer by name to counters that do not exist yet.
/// This class adds the missing counters with a total of 0, and replaces the names in the transaction with the counters' ids.
/// </summary>
internal static class NamedCounters
{
    public static Requirement Condition(string name, string kind, Literal argument) => new(Literal.Map.Of((Field, name), (kind, argument)));

    public static SpaceOperation Operation(string name, Literal.Map payload) => new(default, new OnCounter(name, payload));

    /// <summary>Adds the missing counters that the transaction refers to by name, and returns the transaction with ids instead of those names.</summary>
    /// <remarks>
    /// A space has room for only a limited number of counters. So the conditions are checked first, and a transaction that would fail adds no counter.
    /// </remarks>
    /// <exception cref="HhsException">A condition fails, the space is full, or this node did not create the space.</exception>
    public static async ValueTask<Transaction> ResolveAsync(SpaceHandle space, Transaction transaction, CancellationToken cancel)
    {
        var names = NamesIn(transaction);
        // A transaction without operations will be refused later, so add no counters for it.
        if (names.Count == 0 || transaction.Operations.Count == 0) return transaction;
        var members = await NamedMembers.OfAsync(space, cancel).ConfigureAwait(false);
        string[] missing = [.. names.Where(name => members.Find<CounterMember>(name) is null)];
        if (missing.Length == 0) return WithIds(transaction, members);
        var dryRun = new NamedMemberMessages.Foresee([.. WithIds(transaction, members).Requirements]);
        if (await space.Object.AskAsync<object>(dryRun, null, cancel).ConfigureAwait(false) is SpaceRefusal refusal)
            throw new TransactionRefusedException(RejectCode.InvalidOperation, refusal);
        int freeSlots = Math.Max(0, NamedMemberMessages.CountersMax - members.All.OfType<CounterMember>().Count());
        if (missing.Length > freeSlots) throw new HhsException(NamedMemberMessages.CounterLimitError(missing[freeSlots]));
        var added = await members.AddAsync(space, [.. missing.Select(name => (name, CounterPayloads.Create(name)))], Advice, cancel).ConfigureAwait(false);
        return WithIds(transaction, added);
    }

    /// <summary>Replaces the counter names in a condition with member ids. A name is left in place if the function returns null for it.</summary>
    public static Literal Replace(Literal condition, Func<string, string?> memberOf)
    {
        if (condition is not Literal.Map map) return condition;
        if (map.Entries is [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only])
            return Literal.Map.Of((only.Key, new Literal.Array([.. parts.Items.ToArray().Select(part => Replace(part, memberOf))])));
        return map.Text(Field) is { } name && memberOf(name) is { } member ? map.Without(Field).With("member", member) : map;
    }

    private static List<string> NamesIn(Transaction transaction)
    {
        List<string> names = [.. transaction.Operations.Select(operation => operation.Change).OfType<OnCounter>().Select(edit => edit.Name)];
        foreach (var requirement in transaction.Requirements) Replace(requirement.Literal, Collect);
        return [.. names.Distinct(StringComparer.Ordinal)];

        string? Collect(string name)
        {
            names.Add(name);
            return null;
        }
    }

    private static Transaction WithIds(Transaction transaction, NamedMembers members)
    {
        var resolved = new Transaction();
        foreach (var requirement in transaction.Requirements)
            resolved.Require(requirement with { Literal = Replace(requirement.Literal, name => members.Find<CounterMember>(name)?.Id.ToString()) });
        foreach (var operation in transaction.Operations)
        {
            if (operation.Change is OnCounter edit && members.Find<CounterMember>(edit.Name) is { } counter) resolved.Do(counter, edit.Payload);
            else resolved.Do(operation);
        }
        return resolved;
    }

    private sealed record OnCounter(string Name, Literal.Map Payload) : SpaceOperation.Edit
    {
        public override IEnumerable<Literal.Map> Make(MemberState state) => [Payload];
    }

    /// <summary>
    /// The JSON field by which a condition names a counter that has no member id yet.
    /// It is replaced by the field <c>member</c> before the condition is written to an entry.
    /// </summary>
    public const string Field = "counter";

    private const string Advice = "use the key in a transaction there (incrementing by 0 is enough), and let the two nodes sync";
}

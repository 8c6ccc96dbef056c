using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Collections;

/// <summary>A counter for each key in a space, such as the stock of each article. Concurrent transactions all count while their conditions hold.</summary>
/// <remarks>
/// Each counter is a member of its own, such as <c>Stock/pen</c>. A key without one counts as 0. The node that created the space adds it with its
/// first transaction on that key. Limits: 1,000 counters in a space; name and key have 63 characters together. Source: docs/shop.md.
/// </remarks>
public sealed class CountersMember
{
    internal CountersMember(string name, NamedMembers members) => (Name, Counters) = (name, members.CountersBelow(name + Separator));

    /// <summary>The name before each key.</summary>
    public string Name { get; }

    /// <summary>The counters by their keys, as the space had them when this was made.</summary>
    public IReadOnlyDictionary<string, CounterMember> Counters { get; }

    /// <summary>The total of a key is no less.</summary>
    /// <exception cref="HhsException">That cannot be a key.</exception>
    public Requirement AtLeast(string key, long least) => Condition(key, "atLeast", least);

    /// <summary>The total of a key is no more.</summary>
    /// <exception cref="HhsException">That cannot be a key.</exception>
    public Requirement AtMost(string key, long most) => Condition(key, "atMost", most);

    /// <summary>The key of a counter with a name; null if it is none of these.</summary>
    internal string? KeyOf(string member) => member.StartsWith(Name + Separator, StringComparison.Ordinal) ? member[(Name.Length + 1)..] : null;

    // A counter takes no 0, and a transaction needs an operation.
    internal Transaction Add(Transaction transaction, string key, long amount)
    {
        if (amount == 0) return Add(Add(transaction, key, 1), key, -1);
        var payload = CounterPayloads.Add(amount);
        return Counters.TryGetValue(Given.NotNull(key), out var counter)
            ? transaction.Do(counter, payload) : transaction.Do(NamedCounters.Operation(NameOf(key), payload));
    }

    private Requirement Condition(string key, string kind, long bound)
    {
        string text = bound.ToString(CultureInfo.InvariantCulture);
        return Counters.TryGetValue(Given.NotNull(key), out var counter) ? counter.Condition(kind, text) : NamedCounters.Condition(NameOf(key), kind, text);
    }

    private string NameOf(string key)
    {
        int most = SpaceFormats.NameUnitsMax - Name.Length - 1;
        if (key.Length > 0 && key.Length <= most && Surrogates.FirstLone(key) < 0) return Name + Separator + key;
        string why = $"'{Surrogates.Replace(Reject.Excerpt(key))}' cannot be a key of {Name}: 1 to {most} whole characters";
        throw new HhsException(new(RejectCode.InvalidOperation, why));
    }

    internal const string Separator = "/";
}

/// <summary>Operations and totals of a <see cref="CountersMember"/>.</summary>
public static class SpaceCounters
{
    /// <summary>Adds to the total of a key. Adding 0 makes the key's counter, so that other nodes can use it.</summary>
    /// <exception cref="HhsException">That cannot be a key.</exception>
    public static Transaction Increment(this Transaction transaction, CountersMember counters, string key, long amount = 1) =>
        Given.NotNull(counters).Add(Given.NotNull(transaction), key, amount);

    /// <summary>Takes from the total of a key. Require <see cref="CountersMember.AtLeast"/> to keep it from going below 0.</summary>
    /// <exception cref="HhsException">That cannot be a key.</exception>
    public static Transaction Decrement(this Transaction transaction, CountersMember counters, string key, long amount = 1) =>
        transaction.Increment(counters, key, checked(-amount));

    /// <summary>The total of a key; 0 for one without a counter. A total beyond the range of <see cref="long"/> shows as the end of that range.</summary>
    /// <exception cref="HhsException">The key's counter is not in what was read.</exception>
    public static long ValueOf(this SpaceSnapshot snapshot, CountersMember counters, string key)
    {
        var counter = Given.NotNull(counters).Counters.GetValueOrDefault(Given.NotNull(key))
            ?? snapshot.Members.OfType<CounterMember>().FirstOrDefault(added => counters.KeyOf(added.Name) == key);
        return counter is null ? 0 : long.CreateSaturating(snapshot.ValueOf(counter));
    }

    /// <summary>The totals of the counters that were read, by their keys, as <see cref="ValueOf"/> shows them.</summary>
    public static IReadOnlyDictionary<string, long> ValuesOf(this SpaceSnapshot snapshot, CountersMember counters)
    {
        var totals = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var (key, counter) in new CountersMember(Given.NotNull(counters).Name, new(snapshot.Members)).Counters)
            totals.Add(key, long.CreateSaturating(snapshot.ValueOf(counter)));
        return totals;
    }
}

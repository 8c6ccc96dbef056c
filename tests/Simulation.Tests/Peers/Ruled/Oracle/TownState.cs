using System.Collections.Immutable;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The oracle's state between two entries of the settled order.</summary>
/// <param name="Items">The items of all maps.</param>
/// <param name="MinutesMax">Selects the present rules: see <see cref="TownRules.TextOf"/>.</param>
/// <param name="Open">The rolled-back transactions that nobody has retried or dismissed.</param>
internal sealed record TownState(
    ImmutableSortedDictionary<TownItem, Literal.Map> Items, int? MinutesMax, ImmutableDictionary<ContentHash, OpenTransaction> Open)
{
    /// <summary>The sum of all accounts.</summary>
    public double Minutes => Items.Where(item => item.Key.Map == TownRules.Accounts).Sum(item => TownRules.MinutesOf(item.Value));

    /// <summary>Returns the items that differ in a later state, in the order of maps and keys.</summary>
    public TownChange[] ChangesTo(TownState later) =>
    [
        .. Items.Keys.Union(later.Items.Keys).Order()
            .Select(item => new TownChange(item, Items.GetValueOrDefault(item), later.Items.GetValueOrDefault(item)))
            .Where(change => !Equals(change.Before, change.After)),
    ];

    public static readonly TownState Empty = new(ImmutableSortedDictionary<TownItem, Literal.Map>.Empty, null, []);
}

/// <summary>A rolled-back transaction.</summary>
internal sealed record OpenTransaction(string Person, Literal.Map Payload, int FailedRetries = 0);

/// <summary>The address of an item.</summary>
internal readonly record struct TownItem(string Map, string Key) : IComparable<TownItem>
{
    public int CompareTo(TownItem other) => Map == other.Map ? string.CompareOrdinal(Key, other.Key) : string.CompareOrdinal(Map, other.Map);

    public override string ToString() => $"{Map}/{Key}";
}

/// <summary>An item before and after a transaction. Null means that there is none.</summary>
internal sealed record TownChange(TownItem Item, Literal.Map? Before, Literal.Map? After)
{
    /// <summary>The names of the properties that differ.</summary>
    public string[] Properties => [.. NamesIn(Before).Union(NamesIn(After)).Where(name => !Equals(Before?[name], After?[name]))];

    private static IEnumerable<string> NamesIn(Literal.Map? item) => item?.Entries.ToArray().Select(property => property.Key) ?? [];
}

/// <summary>An entry's person and right, and the ids of her invitations with spaces between them.</summary>
internal readonly record struct TownAuthor(string Person, Right Right, string Links)
{
    public bool Manages => Right >= Right.Manage;
}

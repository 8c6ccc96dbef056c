using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>A user's transaction that waits for the check on your server. Its preconditions hold. Source: docs/server/transactions.md.</summary>
/// <remarks>The methods of this class read only the transaction, so their cost does not grow with the space.</remarks>
/// <typeparam name="T">The class that declares the members of the space.</typeparam>
public sealed class SpaceChange<T> where T : class
{
    private readonly TransactionPreview _preview;

    internal SpaceChange(string name, string userId, T members, TransactionPreview preview) =>
        (Name, UserId, Members, _preview) = (name, userId, members, preview);

    /// <summary>The whole name of the space, such as <c>shops/a</c>.</summary>
    public string Name { get; }

    /// <summary>The id of the user who wrote the transaction.</summary>
    public string UserId { get; }

    /// <summary>The members of the space. Pass them to the snapshots, and to the methods of this class.</summary>
    public T Members { get; }

    /// <summary>The server's present contents, with all transactions that it accepted earlier.</summary>
    public SpaceSnapshot Before => _preview.Before;

    /// <summary>The contents if the check accepts the transaction. The snapshot has the version of <see cref="Before"/>.</summary>
    public SpaceSnapshot After => _preview.After;

    /// <summary>The members that the transaction writes to. Each counter of a group is a member, such as <c>Stock/pen</c>.</summary>
    public IReadOnlyList<SpaceMember> ChangedMembers => [.. Before.Members.Where(member => _preview.Operations.Contains(member.Id))];

    /// <summary>Returns the items of a map that the transaction adds, changes or removes.</summary>
    public IReadOnlyList<Change<TItem>> ChangesOf<TItem>(MapMember<TItem> map) where TItem : notnull =>
        _preview.ItemsChangedIn(ArgumentChecks.NotNull(map)).Select(item =>
            new Change<TItem>(Name, item.Key, UserId, Before.ItemOf(map, item.Key), After.ItemOf(map, item.Key))
            {
                IsAdded = item.Before is null,
                IsRemoved = item.After is null,
            }).ToArray();

    /// <summary>Returns the amount that the transaction adds to each counter that it writes to, clamped to the range of <see cref="long"/>.</summary>
    public IReadOnlyDictionary<string, long> AddedTo(CountersMember counters) => ArgumentChecks.NotNull(counters).Counters
        .Where(counter => _preview.Operations.Contains(counter.Value.Id))
        .ToDictionary(counter => counter.Key, counter => long.CreateSaturating(After.ValueOf(counter.Value) - Before.ValueOf(counter.Value)));

    /// <summary>Returns the items that the transaction appends to a log.</summary>
    public IReadOnlyList<TItem> AddedTo<TItem>(LogMember<TItem> log) where TItem : notnull =>
        _preview.ValuesAddedTo(ArgumentChecks.NotNull(log).Log).Select(value => log.Format.ReadOrDefault(value)!).ToArray();

    /// <summary>Returns the items that the transaction inserts into a list.</summary>
    public IReadOnlyList<TItem> AddedTo<TItem>(ListMember<TItem> list) where TItem : notnull =>
        _preview.ValuesAddedTo(ArgumentChecks.NotNull(list).List).Select(value => list.Format.ReadOrDefault(value)!).ToArray();
}

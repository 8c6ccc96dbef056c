using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>Items of an app's own type in an order that people choose, which merge property by property as those of a map.</summary>
/// <remarks>
/// An item keeps its key wherever it is moved. Two who insert at one place at the same time get all that both inserted, without mixing it. Errors are those
/// of <see cref="IReplicatedMap{T}"/>. Source: docs/types/collections.md.
/// </remarks>
/// <typeparam name="T">The type of the items: what System.Text.Json writes and reads.</typeparam>
public interface IReplicatedList<T> where T : notnull
{
    /// <summary>The items by their keys: to read one, to find some by a property, to settle conflicts.</summary>
    IReplicatedMap<T> Items { get; }

    /// <summary>Adds an item at the end; answers its key.</summary>
    Task<string> AddAsync(T item, CancellationToken cancel = default);

    /// <summary>Adds any number of items at the end; answers their keys.</summary>
    Task<IReadOnlyList<string>> AddRangeAsync(IEnumerable<T> items, CancellationToken cancel = default);

    /// <summary>Inserts an item before the one that has an index now (the number of items for the end); answers its key.</summary>
    Task<string> InsertAsync(int index, T item, CancellationToken cancel = default);

    /// <summary>Moves an item to where it has an index then.</summary>
    /// <exception cref="HhsException">There is no such item.</exception>
    Task MoveAsync(string key, int index, CancellationToken cancel = default);

    /// <summary>Changes an item as it is known here, see <see cref="IReplicatedMap{T}.UpdateAsync"/>.</summary>
    Task<T?> UpdateAsync(string key, Func<T, T> change, CancellationToken cancel = default);

    /// <summary>Removes an item; answers whether it was there. Whoever changes it at the same time brings it back, at the end.</summary>
    Task<bool> RemoveAsync(string key, CancellationToken cancel = default);

    /// <summary>All items that can be read, in order.</summary>
    Task<IReadOnlyList<ListItem<T>>> ToListAsync(CancellationToken cancel = default);

    /// <summary>What changes, here or elsewhere, from now on until cancelled.</summary>
    /// <param name="withAll">Whether all items that are here already come first.</param>
    /// <param name="cancel">Ends it.</param>
    IAsyncEnumerable<ListChange<T>> ChangesAsync(bool withAll = false, CancellationToken cancel = default);

    /// <inheritdoc cref="IReplicatedMap{T}.ChangesSinceAsync"/>
    IAsyncEnumerable<ChangeBatch<ListChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) => throw new NotSupportedException();

    /// <summary>An invitation for somebody else's <see cref="JoinAsync"/>, see <see cref="IReplicatedMap{T}.InviteAsync"/>.</summary>
    Task<string> InviteAsync(CancellationToken cancel = default);

    /// <summary>Takes part in somebody else's list from now on, see <see cref="IReplicatedMap{T}.JoinAsync"/>.</summary>
    Task JoinAsync(string invitation, CancellationToken cancel = default);

    /// <summary>Joins, and appends the items of this list to the joined one, see <see cref="IReplicatedMap{T}.JoinWithItemsAsync"/>.</summary>
    Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) => throw new NotSupportedException("this list copies no items");
}

/// <summary>An item of a list.</summary>
/// <param name="Key">Its key, which stays.</param>
/// <param name="Item">The item.</param>
public sealed record ListItem<T>(string Key, T Item);

/// <summary>An item that was added, changed, moved or removed.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Index">Its index now; -1 where it was removed.</param>
/// <param name="Item">What it is now; the type's default where it was removed, or cannot be read.</param>
public sealed record ListChange<T>(string Key, int Index, T? Item)
{
    /// <summary>Whether it was removed.</summary>
    public bool IsRemoved => Index < 0;

    /// <summary>Why the item cannot be read; null if it can.</summary>
    public string? Problem { get; init; }
}

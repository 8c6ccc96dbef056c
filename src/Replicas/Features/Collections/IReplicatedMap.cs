using System.Linq.Expressions;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Collections;

/// <summary>Items of an app's own type by keys, which merge property by property.</summary>
/// <remarks>
/// Two people who change different properties of one item while they are apart both keep their change.
/// A change to an item that somebody else removes at the same time brings the item back.
/// Calls that change one item take effect in their order, also where you do not await them. A <c>PutAsync</c> of many items is not ordered.
/// Errors: <see cref="HhsException"/> if something is refused, or cannot be kept as it is;
/// <see cref="ObjectNotHereException"/> as long as nothing has come of somebody else's map. Source: docs/types/collections.md.
/// </remarks>
/// <typeparam name="T">The type of the items: what System.Text.Json writes and reads.</typeparam>
public interface IReplicatedMap<T> where T : notnull
{
    /// <summary>Adds an item under a new key, and answers that.</summary>
    Task<string> AddAsync(T item, CancellationToken cancel = default);

    /// <summary>Writes those properties of an item that differ from what is known here, or adds it.</summary>
    Task PutAsync(string key, T item, CancellationToken cancel = default);

    /// <summary>Does the same for many items, and answers how many were new or different.</summary>
    Task<int> PutAsync(IEnumerable<KeyValuePair<string, T>> items, CancellationToken cancel = default);

    /// <summary>Saves a form: writes the properties in which it differs from the item at its <see cref="VersionAttribute"/>. Others' changes stay.</summary>
    /// <remarks>
    /// A property that somebody else has changed, too, is a conflict. An item that was removed comes back. An item without a version is put.
    /// A form is refused if it conflicts with an edit from before this node was allowed to write. Source: docs/forms.md.
    /// </remarks>
    /// <returns>The item as it is then, with its new version. A form that stays open goes on with that.</returns>
    /// <exception cref="HhsException">The version is none of this item, or has not arrived yet; or only a part is here, and the item has changed.</exception>
    Task<T> SaveAsync(string key, T item, CancellationToken cancel = default) => throw new NotSupportedException("this map saves no forms");

    /// <summary>Changes an item as it is known here; answers what it is then, or nothing where there is none.</summary>
    /// <param name="key">Its key.</param>
    /// <param name="change">
    /// Makes the new item of the old one. Only the properties that it changes are written.
    /// It is called again if one of them has changed at this node meanwhile; for a type with a <see cref="VersionAttribute"/>, after any change.
    /// It must not wait for another change of this item.
    /// </param>
    /// <param name="cancel">Ends the wait.</param>
    Task<T?> UpdateAsync(string key, Func<T, T> change, CancellationToken cancel = default);

    /// <summary>Removes an item; answers whether it was there.</summary>
    Task<bool> RemoveAsync(string key, CancellationToken cancel = default);

    /// <summary>An item; the type's default where there is none.</summary>
    /// <exception cref="HhsException">It cannot be read as one: another program or a later version of the app wrote it.</exception>
    Task<T?> GetAsync(string key, CancellationToken cancel = default);

    /// <summary>Number of items.</summary>
    Task<int> CountAsync(CancellationToken cancel = default);

    /// <summary>All items that can be read, see <see cref="UnreadableAsync"/> for others.</summary>
    Task<IReadOnlyDictionary<string, T>> ToDictionaryAsync(CancellationToken cancel = default);

    /// <summary>The items with a value in a property: <c>WhereAsync(todo => todo.Done, false)</c>.</summary>
    Task<IReadOnlyDictionary<string, T>> WhereAsync<TValue>(Expression<Func<T, TValue>> property, TValue value, CancellationToken cancel = default);

    /// <summary>Begins a query with a condition: <c>Where(todo => !todo.Done).OrderBy(todo => todo.Due).Take(20).ToListAsync()</c>.</summary>
    MapQuery<T> Where(Expression<Func<T, bool>> condition) => MapQuery<T>.Of(this).Where(condition);

    /// <summary>Begins a query for the items by a value, the least first.</summary>
    MapQuery<T> OrderBy<TValue>(Expression<Func<T, TValue>> value) => MapQuery<T>.Of(this).OrderBy(value);

    /// <summary>Begins a query for the items by a value, the greatest first.</summary>
    MapQuery<T> OrderByDescending<TValue>(Expression<Func<T, TValue>> value) => MapQuery<T>.Of(this).OrderByDescending(value);

    /// <summary>Begins a query for all items but the first ones, in the order of their keys.</summary>
    MapQuery<T> Skip(int count) => MapQuery<T>.Of(this).Skip(count);

    /// <summary>Begins a query for the first items, in the order of their keys.</summary>
    MapQuery<T> Take(int count) => MapQuery<T>.Of(this).Take(count);

    /// <summary>The keys of the items that cannot be read, with the reason.</summary>
    /// <remarks>Another program or a later version of the app wrote them. They stay as they are.</remarks>
    Task<IReadOnlyDictionary<string, string>> UnreadableAsync(CancellationToken cancel = default);

    /// <summary>What changes, here or elsewhere, from now on until cancelled.</summary>
    /// <remarks>All items of a map that has yet to come are changes, too.</remarks>
    IAsyncEnumerable<ItemChange<T>> ChangesAsync(CancellationToken cancel = default);

    /// <summary>The same for who shows the items: nothing is missed between reading and listening.</summary>
    /// <param name="withAll">Whether all items that are here already come first.</param>
    /// <param name="cancel">Ends it.</param>
    IAsyncEnumerable<ItemChange<T>> ChangesAsync(bool withAll, CancellationToken cancel = default);

    /// <summary>The changes since the version of a batch that you have stored, as one batch, and then each until cancelled. Null gives all first.</summary>
    /// <exception cref="HhsException">The text is no version, or that version is not here.</exception>
    IAsyncEnumerable<ChangeBatch<ItemChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) => throw new NotSupportedException();

    /// <summary>The properties about which people who wrote at the same time disagree; the last value of each is shown meanwhile.</summary>
    /// <remarks>Also a number that they changed to the same value, since a sale may be lost in that. See <see cref="CounterAttribute"/>.</remarks>
    Task<IReadOnlyList<ItemConflict>> ConflictsAsync(CancellationToken cancel = default);

    /// <summary>Settles a conflict.</summary>
    /// <param name="conflict">A conflict of <see cref="ConflictsAsync"/>.</param>
    /// <param name="choice">Index of the value to keep.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task ResolveAsync(ItemConflict conflict, int choice, CancellationToken cancel = default);

    /// <summary>The last writer of each item, and the time, by the items' keys.</summary>
    /// <exception cref="HhsException">Only a part of the map is here.</exception>
    Task<IReadOnlyDictionary<string, Authorship>> AuthorsAsync(CancellationToken cancel = default) =>
        throw new NotSupportedException("this map has no authors");

    /// <summary>An invitation for somebody else's <see cref="JoinAsync"/>, or <c>hhs join</c>.</summary>
    /// <remarks>Anybody who sees it can read the map. In a map without an authority, they can write too.</remarks>
    Task<string> InviteAsync(CancellationToken cancel = default);

    /// <summary>Takes part in somebody else's map from now on, under the name that this one has.</summary>
    /// <exception cref="HhsException">This one has items already (see <see cref="JoinWithItemsAsync"/>), or it is no invitation to a map.</exception>
    Task JoinAsync(string invitation, CancellationToken cancel = default);

    /// <summary>Joins somebody else's map, and copies the items of this one into it. A key that the joined map has keeps its item there.</summary>
    /// <remarks>With items to copy, it waits for the joined map. Until it is done, this map stays as it is. A repeated call doubles nothing.</remarks>
    /// <exception cref="HhsException">You may not write there, this map is private and the other is not, or it is no invitation to a map.</exception>
    Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) => throw new NotSupportedException("this map copies no items");

    /// <summary>Takes a part of somebody else's map, such as <c>items a..f</c> or <c>item KEY</c>, and keeps it up; done when it is here.</summary>
    /// <remarks>
    /// The inviter is believed about what the map holds. Questions about all items answer those that are here; one about another item is refused.
    /// Source: docs/partial-sync.md.
    /// </remarks>
    /// <exception cref="HhsException">As for <see cref="JoinAsync"/>; or there is no such part, or nobody showed it in time.</exception>
    Task JoinPartAsync(string invitation, string part, CancellationToken cancel = default) => throw new NotSupportedException("this map takes no parts");

    /// <summary>The record under the map: its id, log and status.</summary>
    Task<RecordHandle> RecordAsync(CancellationToken cancel = default);
}

/// <summary>An item that was added, changed or removed.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Item">What it is now; the type's default where it was removed, or cannot be read.</param>
/// <param name="IsRemoved">Whether it was removed.</param>
public sealed record ItemChange<T>(string Key, T? Item, bool IsRemoved)
{
    /// <summary>Why the item cannot be read; null if it can.</summary>
    public string? Problem { get; init; }
}

/// <summary>Changes that have come together, and the version to go on from once you have handled them.</summary>
public sealed record ChangeBatch<TChange>(IReadOnlyList<TChange> Changes, string Version);

/// <summary>A property about which people who wrote at the same time disagree.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Property">The property; empty where one has removed the item and another has changed it, or two have added one under the key.</param>
/// <param name="Under">The conflict of the record: who wrote what.</param>
public sealed record ItemConflict(string Key, string Property, Model.Types.Conflict Under);

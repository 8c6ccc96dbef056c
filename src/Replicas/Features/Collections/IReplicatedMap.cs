using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Collections;

/// <summary>A replicated map from string keys to items of your own type. Concurrent changes merge property by property.</summary>
/// <remarks>
/// <para>
/// If two users change different properties of one item concurrently, both changes are kept.
/// If one user changes an item while another removes it, the item comes back.
/// </para>
/// <para>
/// Calls that change the same item take effect in call order, even if you do not await them. A <c>PutAsync</c> of many items is not part of that order.
/// </para>
/// <para>
/// Methods throw <see cref="HhsException"/> if a call is refused, or if an item cannot be stored without loss.
/// After a join, they throw <see cref="ObjectNotHereException"/> until the first data of the joined map arrives. Source: docs/types/collections.md.
/// </para>
/// </remarks>
/// <typeparam name="T">The type of the items. System.Text.Json must be able to serialize and deserialize it.</typeparam>
public interface IReplicatedMap<T> where T : notnull
{
    /// <summary>Adds an item under a new random key, and returns the key.</summary>
    Task<string> AddAsync(T item, CancellationToken cancel = default);

    /// <summary>Adds or replaces an item. Only the properties that differ from the local copy are written.</summary>
    /// <remarks>
    /// Properties that your class lacks stay, also in nested objects. An array's element loses them if you change most of its properties.
    /// In a group, it also loses them if it moves.
    /// </remarks>
    Task PutAsync(string key, T item, CancellationToken cancel = default);

    /// <summary>Adds or replaces many items, and returns how many of them were new or different.</summary>
    /// <remarks>
    /// All items are checked before the first is written, in a group also by its rules.
    /// A group writes up to 512 items as one transaction, so a concurrent change that rolls one of them back rolls back the others too.
    /// A group checks 100,000 items at a time, or 1,024 in a cluster, so a later refusal leaves the earlier items written.
    /// After a cancellation or a timeout, some items may be written, so repeat the call.
    /// </remarks>
    /// <exception cref="HhsException">An item is refused, and the message names it. Nothing was written.</exception>
    /// <exception cref="PartlyWrittenException">The call failed after it had written some items, as when the disk fills up.</exception>
    Task<int> PutAsync(IEnumerable<KeyValuePair<string, T>> items, CancellationToken cancel = default);

    /// <summary>
    /// Saves an item that was read earlier and edited, for example in a form, without losing other users' changes. Only the edited properties are written.
    /// </summary>
    /// <remarks>
    /// The edits are found by comparing <paramref name="item"/> with the stored item at the version in its <see cref="VersionAttribute"/>
    /// property. Without a version, the stored item is replaced. A property that another user has also changed becomes a conflict.
    /// An item that was removed comes back. The call is refused if it conflicts with an edit from before this node was allowed to write.
    /// Concurrent additions to a counter stay. While an item has over 64 concurrent writes, its version is empty, so saving replaces the item.
    /// Source: docs/data/forms.md.
    /// </remarks>
    /// <returns>The merged item with its new version. A form that stays open must continue with this item.</returns>
    /// <exception cref="HhsException">
    /// The version does not belong to this item or has not arrived yet, or this device has only a partial copy and the item has changed.
    /// </exception>
    Task<T> SaveAsync(string key, T item, CancellationToken cancel = default) => throw new NotSupportedException("this map does not implement SaveAsync");

    /// <summary>Changes an item based on its current local state.</summary>
    /// <param name="key">The item's key.</param>
    /// <param name="change">
    /// Returns the new item for the old one. Only the properties that it changes are written.
    /// It is called again if one of those properties has changed on this node meanwhile.
    /// For a type with a <see cref="VersionAttribute"/>, it is called again after any change of the item.
    /// It must not wait for another change of the same item.
    /// </param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The changed item, or the type's default value if there is no item with this key.</returns>
    Task<T?> UpdateAsync(string key, Func<T, T> change, CancellationToken cancel = default);

    /// <summary>Removes an item, and returns true if it existed.</summary>
    Task<bool> RemoveAsync(string key, CancellationToken cancel = default);

    /// <summary>Returns the item with a key, or the type's default value if there is none.</summary>
    /// <exception cref="HhsException">The item cannot be deserialized, because another program or a later version of the app wrote it.</exception>
    Task<T?> GetAsync(string key, CancellationToken cancel = default);

    /// <summary>Returns the number of items.</summary>
    Task<int> CountAsync(CancellationToken cancel = default);

    /// <summary>Returns all items by key. Items that cannot be deserialized are left out, and <see cref="UnreadableAsync"/> lists them.</summary>
    Task<IReadOnlyDictionary<string, T>> ToDictionaryAsync(CancellationToken cancel = default);

    /// <summary>Returns the items whose property equals a value: <c>WhereAsync(todo => todo.Done, false)</c>.</summary>
    Task<IReadOnlyDictionary<string, T>> WhereAsync<TValue>(Expression<Func<T, TValue>> property, TValue value, CancellationToken cancel = default);

    /// <summary>Starts a query with a condition: <c>Where(todo => !todo.Done).OrderBy(todo => todo.Due).Take(20).ToListAsync()</c>.</summary>
    MapQuery<T> Where(Expression<Func<T, bool>> condition) => MapQuery<T>.Of(this).Where(condition);

    /// <summary>Starts a query that sorts the items by a value, in ascending order.</summary>
    MapQuery<T> OrderBy<TValue>(Expression<Func<T, TValue>> value) => MapQuery<T>.Of(this).OrderBy(value);

    /// <summary>Starts a query that sorts the items by a value, in descending order.</summary>
    MapQuery<T> OrderByDescending<TValue>(Expression<Func<T, TValue>> value) => MapQuery<T>.Of(this).OrderByDescending(value);

    /// <summary>Starts a query that skips the first items, in key order.</summary>
    MapQuery<T> Skip(int count) => MapQuery<T>.Of(this).Skip(count);

    /// <summary>Starts a query that returns the first items, in key order.</summary>
    MapQuery<T> Take(int count) => MapQuery<T>.Of(this).Take(count);

    /// <summary>Returns the keys of the items that cannot be deserialized, each with the reason.</summary>
    /// <remarks>Another program or a later version of the app wrote these items. They stay in the map unchanged.</remarks>
    Task<IReadOnlyDictionary<string, string>> UnreadableAsync(CancellationToken cancel = default);

    /// <summary>Streams the local and remote changes of the map, from now until cancelled.</summary>
    /// <remarks>If a joined map has not arrived yet, all its items are reported as changes when they arrive.</remarks>
    IAsyncEnumerable<ItemChange<T>> ChangesAsync(CancellationToken cancel = default);

    /// <summary>
    /// Streams the changes of the map. It can report all existing items first, so that no change is missed between reading the map and subscribing to it.
    /// </summary>
    /// <remarks>A change can report the removal of a key that you never had. Ignore it.</remarks>
    /// <param name="withAll">True to receive all existing items first.</param>
    /// <param name="cancel">Ends the stream.</param>
    IAsyncEnumerable<ItemChange<T>> ChangesAsync(bool withAll, CancellationToken cancel = default);

    /// <summary>Streams batches of changes until cancelled. The first batch has all changes since a version that you stored from an earlier batch.</summary>
    /// <remarks>
    /// If the version is null, the first batch has all items. Each node of a cluster gets all changes, so run the loop on only one of them.
    /// While the map has more than 1,024 concurrent writes, the version does not advance, so those batches come again after a restart.
    /// </remarks>
    /// <exception cref="HhsException">The text is not a valid version, or this device does not have that version.</exception>
    IAsyncEnumerable<ChangeBatch<ItemChange<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) => throw new NotSupportedException();

    /// <summary>
    /// Returns the properties that users have concurrently set to different values.
    /// Until you resolve a conflict, reads return the last of its competing values.
    /// </summary>
    /// <remarks>
    /// A number is also in conflict if two users concurrently changed it to the same value.
    /// For example, if two shops each lower a stock from 10 to 9, one sale is lost. To make such changes add up, see <see cref="CounterAttribute"/>.
    /// Equal strings and booleans never conflict, and neither do equal numbers in a register, record, space or partial copy.
    /// </remarks>
    Task<IReadOnlyList<ItemConflict>> ConflictsAsync(CancellationToken cancel = default);

    /// <summary>Resolves a conflict by choosing one of its values.</summary>
    /// <param name="conflict">A conflict that <see cref="ConflictsAsync"/> returned.</param>
    /// <param name="choice">The index of the value to keep.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task ResolveAsync(ItemConflict conflict, int choice, CancellationToken cancel = default);

    /// <summary>Returns the last writer of each item and the time of that write, by key.</summary>
    /// <exception cref="HhsException">This device has only a partial copy of the map.</exception>
    Task<IReadOnlyDictionary<string, Authorship>> AuthorsAsync(CancellationToken cancel = default) =>
        throw new NotSupportedException("this map does not implement AuthorsAsync");

    /// <summary>Returns an invitation that another device can pass to <see cref="JoinAsync"/> or <c>hhs join</c>.</summary>
    /// <remarks>
    /// Anybody who has the invitation can read an unencrypted map. If the map has no permissions, they can also write to it.
    /// It gives no access to a private map, and the app then gets a warning: pass a <see cref="MemberRight"/> instead.
    /// </remarks>
    Task<string> InviteAsync(CancellationToken cancel = default);

    /// <summary>Returns an invitation that makes a guest a member of this private map. The guest passes it to <see cref="JoinAsync"/>.</summary>
    /// <inheritdoc cref="ObjectHandle.InviteAsync(MemberRight, int, TimeSpan?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    async Task<string> InviteAsync(MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default) =>
        await (await RecordAsync(cancel).ConfigureAwait(false)).Object.InviteAsync(right, uses, expires, cancel).ConfigureAwait(false);

    /// <summary>
    /// Joins the map that an invitation refers to, and syncs it from now on.
    /// This instance, and the local name under which it was opened, then refer to the joined map.
    /// </summary>
    /// <remarks>
    /// If the invitation gives access to a private map, the call waits until you are a member.
    /// If no peer that has the invitation can be reached, it returns with a warning, and the join continues in the background. Until then, reads throw.
    /// It does not time out while entries arrive. To show the progress, poll <c>Entries</c> of the object's <c>StatusAsync</c>, after <c>WhenHereAsync</c>.
    /// Get that handle with <c>IdOfAsync</c> and <c>FollowAsync</c> each time, because the join moves the name. Peers announce no total.
    /// </remarks>
    /// <exception cref="HhsException">
    /// This map already has items (see <see cref="JoinWithItemsAsync"/>), the text is not an invitation to a map, or it is used up, revoked or expired.
    /// </exception>
    Task JoinAsync(string invitation, CancellationToken cancel = default);

    /// <summary>Joins the map of an invitation, and copies the items of this map into it. If both maps have a key, the joined map's item is kept.</summary>
    /// <remarks>
    /// If there are items to copy, the call waits until the joined map has arrived. This map stays unchanged until the call completes.
    /// Repeating the call creates no duplicates.
    /// The copied items have no history. The old map stays on the device without a name, until you drop it.
    /// </remarks>
    /// <exception cref="HhsException">
    /// You may not write to the joined map, or this map is private and the joined map is not, or the text is not an invitation to a map.
    /// </exception>
    Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) =>
        throw new NotSupportedException("this map does not implement JoinWithItemsAsync");

    /// <summary>Joins the map of an invitation as a partial copy, such as <c>items a..f</c> or <c>item KEY</c>, and keeps that copy in sync.</summary>
    /// <remarks>
    /// The task completes when the partial copy has arrived. This device trusts the inviter about the map's contents.
    /// A read of all items returns only the items in the partial copy. A read of a key outside the partial copy is refused.
    /// Source: docs/peer-to-peer/partial-sync.md.
    /// </remarks>
    /// <exception cref="HhsException">As for <see cref="JoinAsync"/>, or the selection is not valid, or no peer has sent the data in time.</exception>
    Task JoinPartAsync(string invitation, string part, CancellationToken cancel = default) =>
        throw new NotSupportedException("this map does not implement JoinPartAsync");

    /// <summary>Returns the handle of the record that stores the map, which has its id, log and status.</summary>
    Task<RecordHandle> RecordAsync(CancellationToken cancel = default);

    /// <summary>Returns the object that stores the map. It has the id, the status and the history, and the people who share a private map.</summary>
    async Task<ObjectHandle> ObjectAsync(CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        return (await RecordAsync(cancel).ConfigureAwait(false)).Object;
    }

    /// <inheritdoc cref="ObjectHandle.WhenSyncedAsync"/>
    async Task WhenSyncedAsync(CancellationToken cancel = default) =>
        await (await ObjectAsync(cancel).ConfigureAwait(false)).WhenSyncedAsync(cancel).ConfigureAwait(false);

    /// <summary>Returns the permissions that protect the map, for granting and revoking. It waits until they have arrived.</summary>
    /// <exception cref="HhsException">The map was created without permissions.</exception>
    async Task<CapabilitiesHandle> CapabilitiesAsync(CancellationToken cancel = default) =>
        await (await RecordAsync(cancel).ConfigureAwait(false)).Object.CapabilitiesAsync(cancel).ConfigureAwait(false);
}

/// <summary>A change of a map: an item was added, changed or removed.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Item">The item after the change. It is the type's default value if the item was removed or cannot be deserialized.</param>
/// <param name="IsRemoved">True if the item was removed.</param>
public sealed record ItemChange<T>(string Key, T? Item, bool IsRemoved)
{
    /// <summary>The reason why the item cannot be deserialized, or null if there is no problem.</summary>
    public string? Problem { get; init; }

    /// <summary>
    /// On an app's server, the id of the logged-in user who made the change; otherwise null.
    /// If several writes are reported as one change, it names the last writer. A family's feed reports each write.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? UserId { get; init; }
}

/// <summary>A batch of changes. After you have handled them, store the version, and pass it to <c>ChangesSinceAsync</c> to resume.</summary>
public sealed record ChangeBatch<TChange>(IReadOnlyList<TChange> Changes, string Version);

/// <summary>A conflict between concurrent writes to one property of an item.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Property">
/// The name of the property. It is empty if one user removed the item while another changed it, or if two users added an item under the same key.
/// </param>
/// <param name="Under">The conflict in the underlying record, which lists the competing values and their writers.</param>
public sealed record ItemConflict(string Key, string Property, Model.Types.Conflict Under);

using System.Linq.Expressions;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Groups;

/// <summary>End-to-end encrypted maps, whose rules every member's device enforces. A relay or a device, the sealer, makes the writes final.</summary>
/// <remarks>
/// <para>
/// A write works offline, and shows at once. If it breaks a rule, it throws a <see cref="TransactionRefusedException"/> with the rule's reason.
/// If it breaks one only in the sealer's order, it is rolled back, and waits in this device's review.
/// </para>
/// <para>
/// A change of members returns once it is sealed. If you cancel it, or the sealer stays away for a minute, the exception says what the call
/// has waited for. The request then stays queued, also after a restart. Meanwhile, a call that this request would undo is refused.
/// </para>
/// <para>An instance is thread-safe. It stays with its group, even if another group gets the name. Source: docs/peer-to-peer/groups.md.</para>
/// </remarks>
/// <typeparam name="T">
/// A class whose constructor takes maps of the rules, by their exact names: <c>record Forum(MapMember&lt;Post&gt; Posts)</c>.
/// The properties of items are stored in camelCase.
/// </typeparam>
public interface IGroup<T> where T : class
{
    /// <summary>The group's id, which is the same for all members.</summary>
    ContentHash Id { get; }

    /// <summary>Your id, as the rules see it in <c>author</c>. It is the same on all your devices.</summary>
    string Me { get; }

    /// <summary>Shows which members have the group open now, and shares values such as cursors.</summary>
    ObjectPresence Presence { get; }

    // Items and rules.

    /// <summary>Returns one map for single items, queries, live lists and change streams, which all follow rollbacks: <c>Map(t => t.Posts)</c>.</summary>
    /// <remarks>
    /// Each write of an item is a transaction of its own, which waits in the review if it is rolled back. A map has no conflicts.
    /// Its calls for invitations, joining, permissions, authors and its record throw <see cref="NotSupportedException"/>.
    /// </remarks>
    IReplicatedMap<TItem> Map<TItem>(Func<T, MapMember<TItem>> map) where TItem : notnull;

    /// <summary>Returns a text that several members can type into at once: <c>TextAsync(h => h.Agenda, "roof", a => a.Notes)</c>.</summary>
    /// <remarks>
    /// Each edit is a transaction that the rules judge. The text is empty while the item is missing, and an edit is then refused.
    /// It has no history, such as <c>AuthorsAsync</c>. Once the group has forgotten its past, offline edits still apply, but no earlier edit can be undone.
    /// </remarks>
    /// <exception cref="HhsException">The rules do not declare the property as a <c>text</c>.</exception>
    Task<TextHandle> TextAsync<TItem>(
        Func<T, MapMember<TItem>> map, string key, Expression<Func<TItem, string?>> property, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>Applies several operations atomically if all conditions and rules hold, and returns once the transaction is stored here.</summary>
    /// <param name="build">Builds the transaction, and is called once.</param>
    /// <param name="onConflict">Determines whether a rolled-back transaction waits in the review.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The outcome. Await its <see cref="TransactionOutcome.WhenFinalAsync"/> before you rely on the write.</returns>
    /// <exception cref="TransactionRefusedException">A condition or a rule does not hold in the local copy.</exception>
    Task<TransactionOutcome> TransactAsync(Action<T, Transaction> build, OnConflict onConflict = OnConflict.Review, CancellationToken cancel = default);

    /// <inheritdoc cref="IReplicatedSpace{T}.TransactAsync(Action{T, Transaction}, CancellationToken)"/>
    Task<TransactionOutcome> TransactAsync(Action<T, Transaction> build, CancellationToken cancel);

    /// <summary>Returns the reason why a transaction would be refused now, or null if it is allowed. It writes nothing, so use it to hide a button.</summary>
    /// <exception cref="HhsException">The transaction is empty or malformed.</exception>
    Task<string?> WhyRefusedAsync(Action<T, Transaction> build, CancellationToken cancel = default);

    /// <summary>Reads all maps at one version: <c>(club, now) => now.ItemOf(club.Seats, "12")</c>.</summary>
    Task<TResult> ReadAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default);

    /// <summary>Returns the items of one map. Items that cannot be deserialized are omitted.</summary>
    Task<IReadOnlyDictionary<string, TItem>> ReadAsync<TItem>(Func<T, MapMember<TItem>> map, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>Reads all maps with only the final transactions. Trust a payment only when it shows here.</summary>
    Task<TResult> ReadFinalAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default);

    /// <summary>Returns the items of one map with only the final transactions. Items that cannot be deserialized are omitted.</summary>
    Task<IReadOnlyDictionary<string, TItem>> ReadFinalAsync<TItem>(Func<T, MapMember<TItem>> map, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>Returns true if an item, or its absence, is the same with only the final transactions.</summary>
    /// <remarks>It is false if your last write of the item was rolled back, unless you have dismissed that write and the item exists.</remarks>
    Task<bool> IsFinalAsync<TItem>(Func<T, MapMember<TItem>> map, string key, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>Returns this device's rolled-back transactions that are neither retried nor dismissed. Both work once the rollback is final.</summary>
    /// <remarks>It also has an entry for each item that a restore or a takeover has undone: see <see cref="LostTransaction{T}.IsUndone"/>.</remarks>
    /// <param name="skip">The number of results to skip.</param>
    /// <param name="most">The maximum number of results.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<IReadOnlyList<LostTransaction<T>>> ReviewAsync(int skip = 0, int most = 100, CancellationToken cancel = default);

    /// <summary>Streams the first 100 results of <see cref="ReviewAsync"/>, now and after each change.</summary>
    IAsyncEnumerable<IReadOnlyList<LostTransaction<T>>> WatchReviewAsync(CancellationToken cancel = default);

    /// <summary>Returns the present text of the rules.</summary>
    Task<string> RulesAsync(CancellationToken cancel = default);

    /// <summary>Replaces the rules, if their present <c>amend</c> allows it. Existing items are not judged again.</summary>
    /// <remarks>An old app ignores a new map, and its edits keep a new field. A new app cannot write to a map until the rules declare it.</remarks>
    /// <param name="rules">The new text.</param>
    /// <param name="key">The value that <c>amend</c> sees as <c>key</c>, such as the key of a proposal.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="TransactionRefusedException">The present rules do not allow it.</exception>
    /// <exception cref="HhsException">The new text has a mistake.</exception>
    Task<TransactionOutcome> SetRulesAsync(string rules, string? key = null, CancellationToken cancel = default);

    /// <summary>Gives a group of format 1 the format 2, which rules with times, texts, orders or decimals need. It keeps all items and unsent writes.</summary>
    /// <remarks>It cannot be undone. If the group has format 2 already, it changes nothing.</remarks>
    /// <param name="words">An owner's recovery phrase. Null takes the phrase that is still stored on this device.</param>
    /// <param name="cancel">Cancels the wait. The request stays queued.</param>
    /// <exception cref="HhsException">The phrase is no owner's, or the sealer stays away for a minute.</exception>
    Task RaiseFormatAsync(string? words = null, CancellationToken cancel = default);

    // Final writes.

    /// <summary>Streams each write that is final and in effect, in the sealer's order, and then waits for more.</summary>
    /// <remarks>If writes after the position are no longer known, or it was undone, a gap comes first: see <see cref="FinalWrite{T}.IsGap"/>.</remarks>
    /// <param name="after">The <see cref="FinalWrite{T}.Position"/> of the last write that you have handled, or null to begin with the oldest.</param>
    /// <param name="cancel">Ends the stream.</param>
    /// <exception cref="HhsException">The text is no position.</exception>
    IAsyncEnumerable<FinalWrite<T>> FeedAsync(string? after = null, CancellationToken cancel = default);

    /// <summary>Returns up to 100 final writes that have changed an item, the newest first. Each has only the change of that item.</summary>
    /// <remarks>
    /// It joins one person's consecutive typing. If the item is older than the writes that this device has, and than the history that its map keeps,
    /// the last result is a gap with the item as it was then.
    /// </remarks>
    /// <param name="map">Selects the map.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="skip">The number of results to skip.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<IReadOnlyList<FinalWrite<T>>> HistoryAsync<TItem>(Func<T, MapMember<TItem>> map, string key, int skip = 0, CancellationToken cancel = default)
        where TItem : notnull;

    /// <summary>Takes back the changes that a write from the feed or a history lists, with a new transaction that the rules judge.</summary>
    /// <remarks>
    /// It restores old values, deletes typed characters, and inserts deleted ones again. It subtracts an increment each time that you call it.
    /// It removes an added item if that is unchanged, and puts a removed one back if its key is free.
    /// </remarks>
    /// <returns>The outcome, or null if nothing of the write is left to take back.</returns>
    /// <exception cref="TransactionRefusedException">A rule does not allow it.</exception>
    /// <exception cref="HhsException">A later write has replaced one of its values, or it is a gap.</exception>
    Task<TransactionOutcome?> RevertAsync(FinalWrite<T> write, CancellationToken cancel = default);

    /// <summary>Erases the history of an item, which only an owner may. Call <see cref="ForgetAsync"/> afterwards, to erase it from the stores.</summary>
    /// <remarks>It leaves one entry without changes, or nothing of a removed item.</remarks>
    /// <exception cref="HhsException">You are no owner, or the group has format 1.</exception>
    Task<TransactionOutcome> EraseHistoryAsync<TItem>(Func<T, MapMember<TItem>> map, string key, CancellationToken cancel = default) where TItem : notnull;

    // People.

    /// <summary>Returns the members, ordered by their ids.</summary>
    Task<IReadOnlyList<GroupMember>> MembersAsync(CancellationToken cancel = default);

    /// <summary>Creates an invitation. It returns when a guest needs only the sealer to join, so the app may then close.</summary>
    /// <remarks>Keep the invitation secret. Anyone who sees it can join before the intended guest, and can read the group while it is open.</remarks>
    /// <param name="right">The guests' right: read or write.</param>
    /// <param name="uses">The number of people who can use the invitation, at most 1,000.</param>
    /// <param name="expires">The time after which the sealer refuses guests; null for never.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">You are no manager, or no guest could reach the group.</exception>
    Task<string> InviteAsync(MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default);

    /// <summary>Returns the invitations that are neither closed nor used up.</summary>
    Task<IReadOnlyList<GroupInvitation>> LinksAsync(CancellationToken cancel = default);

    /// <summary>Closes an invitation. The members who have joined by it stay.</summary>
    /// <param name="link">The invitation's id, from <see cref="LinksAsync"/>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">There is no such invitation, or you are no manager.</exception>
    Task CloseLinkAsync(string link, CancellationToken cancel = default);

    /// <summary>Raises or lowers a member's right. Only an owner appoints or demotes a manager. A group can have up to eight owners.</summary>
    /// <param name="person">The member's id.</param>
    /// <param name="right">The new right.</param>
    /// <param name="words">An owner's recovery phrase, which a change of the owners needs. Null takes the phrase that is still stored on this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The person is no member, you may not make this change, or no owner would remain.</exception>
    Task SetRightAsync(string person, MemberRight right, string? words = null, CancellationToken cancel = default);

    /// <summary>Removes a member with all her devices. To leave, pass <see cref="Me"/>.</summary>
    /// <remarks>
    /// It closes the invitations that she made or used. Removing somebody else also closes all invitations for several people.
    /// She keeps what she has read, but cannot read later writes or change an item. Her writes that were not sealed are refused.
    /// </remarks>
    /// <param name="person">The member's id.</param>
    /// <param name="words">An owner's recovery phrase, which the removal of an owner needs. Null takes the phrase that is still stored on this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The person is unknown, you may not remove her, or no owner would remain.</exception>
    Task RemoveAsync(string person, string? words = null, CancellationToken cancel = default);

    // Erasing and repairing.

    /// <summary>Erases all deleted and overwritten items, with their attachments, from this device and the sealer. Only an owner may.</summary>
    /// <remarks>Delete the items first. Another device's deletion must be final. Each other member's device erases them when it next syncs.</remarks>
    /// <param name="cancel">Cancels the wait. The request stays queued.</param>
    /// <returns>Sentences for the user that name the copies which the call cannot reach.</returns>
    /// <exception cref="HhsException">You are no owner, the sealer is full or away for a minute, or the group undoes writes meanwhile.</exception>
    Task<IReadOnlyList<string>> ForgetAsync(CancellationToken cancel = default);

    /// <summary>Makes another relay or device the sealer, for example because the relay's key is lost. It needs an owner's recovery phrase.</summary>
    /// <remarks>Final writes that this device cannot get are undone. Each device that had them lists their items in its review.</remarks>
    /// <param name="sealer">The address or key id of the new sealer, or null for this device.</param>
    /// <param name="words">An owner's recovery phrase. Null takes the phrase that is still stored on this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The phrase is no owner's, or the new sealer stays away for a minute.</exception>
    Task TakeOverAsync(string? sealer, string? words = null, CancellationToken cancel = default);

    /// <summary>Trusts the people that <see cref="GroupTroubleKind.Doubts"/> names, so that this device shares its writes again.</summary>
    /// <param name="seen">The trouble as the user has seen it. A doubt that has arisen since then stays.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task EndDoubtsAsync(GroupTrouble seen, CancellationToken cancel = default);

    /// <summary>Replaces this device's items by those that a manager has published last. Use it after <see cref="GroupTroubleKind.Contested"/>.</summary>
    /// <remarks>After <see cref="GroupTroubleKind.Apart"/>, it follows the sealer instead. Without either trouble, it changes nothing.</remarks>
    /// <param name="lose">True to give up the final changes that the sealer lacks. Their items go to the review.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// No manager has published other items yet. Or the device is apart, and <paramref name="lose"/> is false or the sealer has a former owner.
    /// </exception>
    Task ReloadAsync(bool lose = false, CancellationToken cancel = default);

    /// <summary>Makes this device seal all its groups again after a restore or a move, without waiting for the other devices.</summary>
    /// <remarks>Call it if the store lacks nothing. A device with a final write that the store lacks is otherwise left apart.</remarks>
    /// <exception cref="HhsException">This device is not the group's sealer.</exception>
    Task ResumeAsync(CancellationToken cancel = default);

    // The state of the sync.

    /// <summary>Returns your right, the sealer, the number of writes that are not final, and any troubles.</summary>
    Task<GroupStatus> StatusAsync(CancellationToken cancel = default);

    /// <summary>Streams the status, now and after each change. Use it to learn that you were removed.</summary>
    IAsyncEnumerable<GroupStatus> WatchStatusAsync(CancellationToken cancel = default);

    /// <summary>Waits until a peer is connected, and this device has all that the connected peers have announced.</summary>
    Task WhenSyncedAsync(CancellationToken cancel = default);
}

using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle through which you read, write and watch one replicated object of any type.</summary>
/// <remarks>
/// <para>
/// Typed handles such as <see cref="TextHandle"/> wrap an <see cref="ObjectHandle"/>. Use it directly for the features that all types share:
/// sync status, conflicts, history, undo, presence, members and invitations.
/// </para>
/// <para>
/// A handle stores no contents. It sends commands, queries and subscriptions to its host, which is the node or peer that opened the object.
/// It returns entry hashes, query results and streams of changes. A write completes when its entry is durable in the local store, and does not
/// wait for peers. A refusal or a storage failure throws <see cref="HhsException"/>. Cancelling a call ends the wait, but the write may still happen.
/// </para>
/// <para>
/// A nested object has no log of its own. Its handle wraps commands and queries in the path from the root object, and sends them to the root.
/// Status, sync progress, presence and members are those of the root.
/// </para>
/// <para>
/// You can call a handle from any thread, because the host processes the messages of one object one at a time. The exception is a handle from
/// <see cref="At"/>: each write advances its version, so await each call before you make the next one.
/// </para>
/// <para>
/// A followed object is one that was opened before its data arrived from a peer. Its <see cref="TypeId"/> is empty until
/// <see cref="WhenHereAsync"/> completes. If you opened the object as private, the handle verifies that before it first reads or writes contents.
/// </para>
/// </remarks>
public sealed class ObjectHandle
{
    private readonly IObjectHost _host;
    private PinnedVersion? _pinned;
    private ObjectPresence? _presence;

    // The state of the check that the object is private. Null: the caller did not ask for a private object, so no check is needed.
    // False: the check is still to be done. True: the check has passed.
    private bool? _isPrivate;

    internal ObjectHandle(IObjectHost host, ContentHash id) => (_host, Id, Root) = (host, id, id);

    // Members that identify the object, and select the version to use.

    /// <summary>The object's id. Peers open the object by this id, unless the object is nested.</summary>
    public ContentHash Id { get; }

    /// <summary>
    /// The id of the object's type. For an object that was opened before its data arrived, it is empty until <see cref="WhenHereAsync"/> completes.
    /// </summary>
    public string TypeId { get; internal set; } = "";

    /// <summary>The version at which this handle reads and writes; null if it uses the latest local version. See <see cref="At"/>.</summary>
    public Position? Version => _pinned?.Version;

    /// <summary>
    /// Returns a handle that reads and writes at the given version, such as the version that an editor shows while other people keep writing.
    /// </summary>
    /// <remarks>
    /// Reads return the data at that version, and writes are based on it: index 5 means the index 5 that the user saw.
    /// The writes then merge with newer changes. Each write through the handle advances the handle's version, so await each call before the
    /// next one. Operations that affect the writes of other people are refused at an earlier version: revoking a permission, writing a
    /// transaction, and making transactions final.
    /// </remarks>
    /// <param name="version">A version from <see cref="ObjectDelta.Version"/> or <see cref="ObjectProtocol.Status.Frontier"/>.</param>
    public ObjectHandle At(Position version) => new(_host, Id)
    {
        Root = Root, Path = Path, TypeId = TypeId, ExpectedTypeId = ExpectedTypeId, View = View,
        _pinned = new(ArgumentChecks.NotNull(version)), _isPrivate = _isPrivate,
    };

    /// <summary>Returns a handle to an object that is nested in this set or record. This object may itself be nested.</summary>
    /// <exception cref="HhsException">There is no such nested object.</exception>
    public async Task<ObjectHandle> NestedAsync(ContentHash child, CancellationToken cancel = default)
    {
        var nested = new ObjectHandle(_host, child)
        {
            Root = Root, Path = [.. Path, child], _pinned = _pinned, _isPrivate = _isPrivate,
        };
        nested.TypeId = await nested.AskAsync<string>(new ObjectMessages.GetTypeId(), null, cancel).ConfigureAwait(false);
        return nested;
    }

    /// <summary>The node or peer to which this handle sends its messages.</summary>
    internal IObjectHost Host => _host;

    internal Task<T> WithNotesAsync<T>(Func<IOwnNotes, Task<T>> use) => _host.Scope.RunAsync(_ => use(_host.Notes), CancellationToken.None);

    /// <summary>The id of the object that owns the log. It equals <see cref="Id"/> unless this object is nested.</summary>
    internal ContentHash Root { get; private init; }

    /// <summary>A new handle to the root object, at the latest local version.</summary>
    internal ObjectHandle RootHandle => new(_host, Root);

    // The type id that the object must have when it arrives from a peer; empty if any type is accepted.
    // Null if the object was already stored locally when it was opened.
    internal string? ExpectedTypeId { get; init; }

    /// <summary>
    /// Returns another handle to this object, whose reads and writes throw unless the object is private.
    /// The check is needed because an id, a name or an invitation does not prove that an object is private.
    /// </summary>
    internal ObjectHandle RequirePrivate() => new(_host, Id)
    {
        Root = Root, Path = Path, TypeId = TypeId, ExpectedTypeId = ExpectedTypeId, View = View, _pinned = _pinned, _isPrivate = false,
    };

    /// <summary>Returns another handle to this object, whose commands, queries and subscriptions concern only the part that the view shows.</summary>
    internal ObjectHandle Through(IObjectView view) => new(_host, Id)
    {
        Root = Root, Path = Path, TypeId = TypeId, ExpectedTypeId = ExpectedTypeId, View = view, _pinned = _pinned, _isPrivate = _isPrivate,
    };

    /// <summary>The view that was passed to <see cref="Through"/>; null for a handle of a whole object.</summary>
    internal IObjectView? View { get; private init; }

    /// <summary>Returns another handle to this group, whose writes have an idempotency key.</summary>
    internal ObjectHandle For(Submission submission) =>
        new(_host, Id) { TypeId = TypeId, ExpectedTypeId = ExpectedTypeId, View = View, Submission = submission };

    /// <summary>The key that was passed to <see cref="For"/>, or null.</summary>
    internal Submission? Submission { get; private init; }

    /// <summary>
    /// Returns a handle that shows the root object as its remaining members see it, for use on a device that was removed as a member.
    /// The handle hides the changes that this device wrote before it learned of its removal, because the members ignore those changes.
    /// </summary>
    internal ObjectHandle AsMembersSee() => new(_host, Root) { TypeId = TypeId, IsAsMembersSee = true };

    // The ids from the root's child down to this object. The path is empty for a root.
    private IReadOnlyList<ContentHash> Path { get; init; } = [];

    // True to show the object as its remaining members see it. A removed device may keep writing until it learns of its removal.
    // The members ignore those writes, so queries then hide them too.
    private bool IsAsMembersSee { get; init; }

    // Methods that write operations.

    /// <summary>Writes an operation, and returns the entry's hash once the entry is durable.</summary>
    /// <exception cref="HhsException">The operation is refused, or could not be stored.</exception>
    public Task<ContentHash> ApplyAsync(IObjectCommand command) => ApplyAsync(command, CancellationToken.None);

    /// <summary>Writes an operation, and returns the entry's hash once the entry is durable.</summary>
    /// <param name="command">The command that builds the operation.</param>
    /// <param name="cancel">Cancels the wait, but the write may still happen. If the token is already cancelled, nothing is written.</param>
    /// <exception cref="HhsException">The operation is refused, or could not be stored.</exception>
    public Task<ContentHash> ApplyAsync(IObjectCommand command, CancellationToken cancel) =>
        EntryOfAsync(WriteAsync(new ObjectProtocol.Apply(WrapForRoot(command)), cancel));

    /// <summary>Resolves a conflict by writing one of the conflicting values again, and returns the entry's hash.</summary>
    /// <param name="conflict">A conflict from <see cref="ConflictsAsync(Position?, CancellationToken)"/>.</param>
    /// <param name="choice">The index of the value to keep, among the conflict's candidates.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">There is no such candidate, the conflict has changed, or you lack a permission.</exception>
    public Task<ContentHash> ResolveAsync(Conflict conflict, int choice, CancellationToken cancel = default) =>
        ApplyAsync(new ObjectMessages.Resolve(ArgumentChecks.NotNull(conflict), choice), cancel);

    /// <summary>
    /// Writes an entry that makes the latest locally known grants and revocations apply to this object.
    /// Those are kept in a separate permissions object, which this object refers to.
    /// </summary>
    public Task<ContentHash> AdvanceReferenceAsync(CancellationToken cancel = default) =>
        ApplyAsync(new CapabilityMessages.AdvanceReference(), cancel);

    /// <summary>Returns the permissions that protect the object, for granting and revoking. It waits until they have arrived.</summary>
    /// <exception cref="HhsException">The object was created without permissions.</exception>
    public Task<CapabilitiesHandle> CapabilitiesAsync(CancellationToken cancel = default) =>
        _host.Scope.RunAsync(stop => ProtectedObjects.Of(this).PermissionsOfAsync(this, stop), cancel);

    /// <summary>
    /// Writes an operation. <paramref name="by"/> can set the author name to record, and a marker by which the writer can find the entry again.
    /// </summary>
    internal Task<ContentHash> ApplyAsync(IObjectCommand command, Byline by) =>
        EntryOfAsync(WriteAsync(new ObjectProtocol.Apply(WrapForRoot(command)) { By = by }, CancellationToken.None));

    /// <summary>Writes several operations in sequence, and completes when all are durable. If one is refused, the earlier operations stay written.</summary>
    internal Task ApplyAllAsync(IReadOnlyList<IObjectCommand> commands, CancellationToken cancel = default) =>
        WriteAsync(new ObjectProtocol.ApplyAll([.. commands.Select(WrapForRoot)]), cancel);

    /// <summary>
    /// Writes several operations, and returns the new entries.
    /// <paramref name="by"/> can set the author name to record, and a marker by which the writer can find the entries again.
    /// </summary>
    internal async Task<IReadOnlyList<ContentHash>> ApplyAllAsync(
        IReadOnlyList<IObjectCommand> commands, Byline by, CancellationToken cancel = default) =>
        (await WriteAsync(new ObjectProtocol.ApplyAll([.. commands.Select(WrapForRoot)]) { By = by }, cancel).ConfigureAwait(false)).Entries!;

    /// <summary>
    /// Moves the version of a handle from <see cref="At"/> forward to include the entry.
    /// A retried edit uses this to continue after the entries that its first attempt wrote.
    /// </summary>
    internal void AdvancePast(ContentHash entry) => _pinned!.Add(entry);

    // Methods that run queries and read the log.

    /// <summary>Runs a query against the object's durable state, and returns the result.</summary>
    /// <param name="query">The query.</param>
    /// <param name="at">An earlier version to read; null for this handle's version, which is normally the latest.</param>
    /// <exception cref="HhsException">The query does not fit the object's type, or the version is not known locally.</exception>
    public Task<T> AskAsync<T>(IObjectQuery query, Position? at = null) =>
        AskAsync<T>(query, at, CancellationToken.None);

    /// <summary>Runs a query against the object's durable state, and returns the result.</summary>
    /// <param name="query">The query.</param>
    /// <param name="at">An earlier version to read; null for this handle's version, which is normally the latest.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The query does not fit the object's type, or the version is not known locally.</exception>
    public async Task<T> AskAsync<T>(IObjectQuery query, Position? at, CancellationToken cancel)
    {
        var wrapped = Path.Reverse()
            .Aggregate(WrapForView(ArgumentChecks.NotNull(query)), (inner, child) => new ObjectMessages.AskNested(child, inner));
        if (IsAsMembersSee) wrapped = new AccessMessages.AsMembersSee(wrapped);
        var request = new ObjectProtocol.Ask(wrapped, at ?? Version);
        try
        {
            var result = (await SendAsync<ObjectProtocol.Answered>(request, cancel).ConfigureAwait(false)).Value;
            return result is Reject why ? throw new HhsException(why) : (T)result;
        }
        catch (HhsException refused) when (refused.Why == LocalObject.NoReadAccess)
        {
            throw await AccessErrorAsync(cancel).ConfigureAwait(false);
        }
        catch (ObjectNotHereException) when (ConnectionTrouble is { Length: > 0 } trouble)
        {
            throw new ObjectNotHereException(Root, trouble);
        }
    }

    /// <summary>Returns the conflicts between concurrent operations. The list is empty for types that have no conflicts.</summary>
    public Task<IReadOnlyList<Conflict>> ConflictsAsync(Position? at = null, CancellationToken cancel = default) =>
        AskAsync<IReadOnlyList<Conflict>>(new ObjectMessages.Conflicts(), at, cancel);

    /// <summary>
    /// Returns for each entry, in the given order, whether it takes effect.
    /// An entry has no effect if its author's permission to write it was revoked concurrently.
    /// </summary>
    public Task<IReadOnlyList<bool>> CountingAsync(
        IReadOnlyList<ContentHash> entries, CancellationToken cancel = default) =>
        AskAsync<IReadOnlyList<bool>>(new ObjectMessages.Counting(ArgumentChecks.CopyNotNull(entries)), null, cancel);

    /// <summary>Returns the log's entries in the order in which they arrived. For a nested object, it returns the log of the root.</summary>
    public async IAsyncEnumerable<Entry> LogAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        for (int from = 0; ;)
        {
            var request = new ObjectProtocol.GetLog(from, LogPageSize);
            var page = await SendAsync<ObjectProtocol.Log>(request).WaitAsync(cancel).ConfigureAwait(false);
            foreach (var entry in page.Entries) yield return entry;
            from += page.Entries.Count;
            if (page.Entries.Count == 0 || from >= page.Total) yield break;
        }
    }

    // Methods that subscribe to changes.

    /// <summary>Streams the object's changes from now on, until cancelled. A slow reader misses no change.</summary>
    /// <remarks>
    /// If the object was opened before its data arrived, the stream begins with all local contents as one change, as soon as there are any.
    /// </remarks>
    /// <exception cref="HhsException">
    /// The object has stopped or is moving to another node, or its node is gone. Subscribe again, and reread the contents in case you missed a change.
    /// </exception>
    public IAsyncEnumerable<T> ChangesAsync<T>(IObjectDelta delta, CancellationToken cancel = default) =>
        ExpectedTypeId is null
            ? SubscribeAsync<T>(ArgumentChecks.NotNull(delta), null, cancel)
            : ChangesAsync<T>(delta, Position.Empty, cancel);

    /// <summary>Resumes from a saved version: streams everything since that version as one change, and then each new change until cancelled.</summary>
    /// <param name="delta">Determines the form in which changes are reported.</param>
    /// <param name="since">A version from <see cref="ObjectDelta.Version"/>, or the empty version to start with all local contents.</param>
    /// <param name="cancel">Ends the stream.</param>
    /// <exception cref="HhsException">
    /// The version is unknown because the store was restored from an older backup, or the object has stopped or moved to another node.
    /// </exception>
    public async IAsyncEnumerable<T> ChangesAsync<T>(
        IObjectDelta delta, Position since, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(delta);
        ArgumentNullException.ThrowIfNull(since);
        await WhenHereAsync(cancel).ConfigureAwait(false);
        bool isCaughtUp = false;
        var catchUp = new ObjectMessages.Since(WrapForRoot(delta), since);
        await foreach (object item in SubscribeAsync<object>(delta, catchUp, cancel).ConfigureAwait(false))
        {
            if (item is Reject why) throw new HhsException(why);
            if (item is ObjectMessages.Changed catchUpResult)
            {
                isCaughtUp = true;
                if (catchUpResult.Change is T all) yield return all;
            }
            // Changes that arrive before the result of the catchUp query are skipped, because that result already includes them.
            else if (isCaughtUp) yield return (T)item;
        }
    }

    // Subscribes to changes. If a query is given, its result appears in the same stream, so no change is lost between query and subscription.
    internal async IAsyncEnumerable<T> SubscribeAsync<T>(
        IObjectDelta delta, IObjectQuery? first, [EnumeratorCancellation] CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        await foreach (object change in _host.ChangesAsync(Root, WrapForRoot(delta), first, cancel).ConfigureAwait(false))
            yield return (T)change;
    }

    /// <summary>Returns the changes since a version, together with the latest version.</summary>
    /// <remarks>
    /// The returned version covers the root object's whole log. In a private object, that includes the entries that grant permissions.
    /// A caller can therefore base its next write on that version.
    /// </remarks>
    /// <param name="version">The version to start after.</param>
    /// <param name="wasFrontier">See <see cref="ObjectMessages.Since.WasFrontier"/>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    internal async Task<ObjectMessages.Changed> ChangedSinceAsync(
        Position version, bool wasFrontier, CancellationToken cancel)
    {
        var since = new ObjectMessages.Since(WrapForRoot(new ObjectMessages.Changes()), version) { WasFrontier = wasFrontier };
        var request = new ObjectProtocol.Ask(since);
        var result = (await SendAsync<ObjectProtocol.Answered>(request, cancel).ConfigureAwait(false)).Value;
        return result is Reject why ? throw new HhsException(why) : (ObjectMessages.Changed)result;
    }

    // Methods that report the object's status, and control or wait for its sync.

    /// <summary>Returns the object's local status, such as its heads and number of entries. For a nested object, it returns the status of the root.</summary>
    public async Task<ObjectProtocol.Status> StatusAsync(CancellationToken cancel = default) =>
        (await SendAsync<ObjectProtocol.Status>(ObjectProtocol.GetStatus.Instance, cancel).ConfigureAwait(false));

    /// <summary>Returns the object's sync progress with its connected peers. For a nested object, it returns the progress of the root.</summary>
    public Task<SyncProgress> ProgressAsync(CancellationToken cancel = default) =>
        SendAsync<SyncProgress>(ObjectProtocol.GetProgress.Instance, cancel);

    /// <summary>Returns true if a relay or another peer has stored an entry, and false while the entry is only on this device.</summary>
    /// <remarks>
    /// It works offline. Attachments are uploaded separately. An object without rules records deliveries only from the first call after each start.
    /// Source: docs/peer-to-peer/sharing.md#delivery.
    /// </remarks>
    /// <exception cref="HhsException">This device has only a partial copy.</exception>
    public async Task<bool> IsDeliveredAsync(ContentHash entry, CancellationToken cancel = default)
    {
        var (root, query) = (new ObjectHandle(_host, Root), new DeliveryTracker.Query(entry));
        if (await root.AskAsync<bool>(query, null, cancel).ConfigureAwait(false)) return true;
        // The query may have started the tracking. The sync reports the peers' heads before it responds.
        await ProgressAsync(cancel).ConfigureAwait(false);
        return await root.AskAsync<bool>(query, null, cancel).ConfigureAwait(false);
    }

    /// <summary>Waits until the object's first entry has arrived. It completes at once if the object was stored locally when you opened it.</summary>
    /// <param name="cancel">Cancels the wait. The node still fetches the object.</param>
    /// <exception cref="HhsException">The object has a different type than the type that you opened it as.</exception>
    public async Task WhenHereAsync(CancellationToken cancel = default)
    {
        if (ExpectedTypeId is null || TypeId.Length > 0) return;
        var status = await _host.WhenHereAsync(Id, cancel).ConfigureAwait(false);
        RequireType(Id, status.TypeId, ExpectedTypeId);
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        TypeId = status.TypeId;
    }

    /// <summary>Waits until all changes that the connected peers have announced have arrived. Call it after joining, before the first read.</summary>
    /// <remarks>
    /// If no connected peer has the object, the call waits for such a peer. Later writes of peers arrive as ordinary changes.
    /// The call shares an unencrypted object: your peers and relays can read it from now on.
    /// </remarks>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object has another type than you opened it as. Or a relay refuses it, and no other peer syncs it.</exception>
    public async Task WhenSyncedAsync(CancellationToken cancel = default)
    {
        try
        {
            await WhenHereAsync(cancel).ConfigureAwait(false);
            cancel.ThrowIfCancellationRequested();
            await _host.ShareAsync(Root, cancel).ConfigureAwait(false);
            var refusals = new RelayRefusalWatch(_host, Root);
            var wait = new SyncWait(SyncGoal.WeHaveTheirs) { ShouldStopAsync = progress => refusals.OnProgressAsync(progress, cancel) };
            await wait.WaitAsync(this, cancel).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (cancel.IsCancellationRequested)
        {
            throw WaitNotice.Cancelled($"a connected peer to send all of object {Root}", cancelled, cancel);
        }
    }

    /// <summary>
    /// Returns the release of the TypeScript implementation that the object is kept compatible with. A nested object has the setting of its root object.
    /// </summary>
    public Task<SharedOriginal> OriginalAsync(CancellationToken cancel = default) =>
        new ObjectHandle(_host, Root).AskAsync<SharedOriginal>(new SharedOriginal.Get(), null, cancel);

    /// <summary>
    /// Returns the sync progress, counting only the peers with the given key ids, or all peers if <paramref name="keys"/> is null.
    /// Key ids can be given only for a full copy of the object, not for a partial copy.
    /// </summary>
    internal Task<SyncProgress> ProgressWithAsync(ContentHash[]? keys, CancellationToken cancel) =>
        keys is null
            ? ProgressAsync(cancel)
            : SendAsync<SyncProgress>(new ObjectProtocol.GetProgressWith(keys), cancel);

    // Presence shows who has the object open now (docs/data/presence.md).

    /// <summary>
    /// Shows who has the object open now, and shares values such as cursors. Each handle is one presence session.
    /// A nested object uses the presence of its root.
    /// </summary>
    public ObjectPresence Presence =>
        LazyInitializer.EnsureInitialized(ref _presence, () => new(this, PresenceSession.Make(SystemRandom.Instance)));

    // Methods that list and compare the object's past changes (docs/data/history.md).

    /// <summary>Returns the latest changes, newest first, with their times, authors, and versions before and after. Rejected writes are omitted.</summary>
    /// <remarks>
    /// One call returns one page of the history. It examines at least the latest 10,000 entries, and returns the changes that lie
    /// completely within them. For the next page, pass the last change's <see cref="HistoryChange.Before"/> as <paramref name="at"/>.
    /// A page has at most 1,000 changes. SQL edits and imports into logs have no time.
    /// </remarks>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is a partial copy, or the version is not known locally.</exception>
    public Task<IReadOnlyList<HistoryChange>> HistoryAsync(Position? at = null, CancellationToken cancel = default) =>
        QueryHistoryAsync<IReadOnlyList<HistoryChange>>(now => new HistoryMessages.GetChanges(now), at, cancel);

    /// <summary>Returns the difference between two versions, in the same form in which the type reports its changes.</summary>
    /// <param name="from">The old version, such as <see cref="HistoryChange.Before"/>. It may also be newer than <paramref name="to"/>.</param>
    /// <param name="to">The new version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is a partial copy, or a version is not known locally.</exception>
    public async Task<ObjectDelta> CompareAsync(Position from, Position to, CancellationToken cancel = default) =>
        (await CompareAsync<ObjectDelta>(new HistoryMessages.Difference(), from, to, cancel).ConfigureAwait(false))! with { Version = to };

    /// <summary>
    /// Returns the difference between two versions, as computed by <paramref name="delta"/>.
    /// Returns null if <paramref name="delta"/> finds nothing to report.
    /// </summary>
    internal async Task<T?> CompareAsync<T>(
        IObjectDelta delta, Position from, Position to, CancellationToken cancel = default) where T : class
    {
        var (since, end) = (new ObjectMessages.Since(WrapForRoot(delta), ArgumentChecks.NotNull(from)), ArgumentChecks.NotNull(to));
        await RequireHistoryAsync(cancel).ConfigureAwait(false);
        return (T?)(await RootHandle.AskAsync<ObjectMessages.Changed>(since, end, cancel).ConfigureAwait(false)).Change;
    }

    /// <summary>
    /// Finds the change in the history that contains an entry.
    /// A change is a set of consecutive entries, and can grow as its author keeps writing.
    /// The result ends at the given entry, so it matches what an earlier listing of the history showed.
    /// </summary>
    /// <param name="entry">The entry's hash, or its first 6 or more characters.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">No change contains such an entry, the prefix matches several entries, or this is a partial copy.</exception>
    internal Task<HistoryChange> FindChangeAsync(string entry, CancellationToken cancel = default) =>
        ChangeFinder.FindAsync(this, entry, cancel);

    /// <summary>Runs a query of <see cref="HistoryMessages"/>. The function builds the query from the current Unix time in milliseconds.</summary>
    internal async Task<T> QueryHistoryAsync<T>(Func<long, IObjectQuery> query, Position? at, CancellationToken cancel)
    {
        await RequireHistoryAsync(cancel).ConfigureAwait(false);
        object result = await AskAsync<object>(query(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()), at, cancel).ConfigureAwait(false);
        return (T)UserIds().Fill(result);
    }

    /// <summary>Returns a new lookup for the users behind this object's signing keys.</summary>
    internal UserIdLookup UserIds() => new(Root, _host.UserIdOf);

    // Methods that undo changes (docs/data/history.md#undo).

    /// <summary>Restores the contents of an earlier version, including all nested objects. It writes new entries and leaves the history intact.</summary>
    /// <remarks>A server's check judges each item separately, so it can accept one part of a restore and refuse another.</remarks>
    /// <param name="version">The version to restore.</param>
    /// <param name="cancel">Cancels the wait, but the write may still happen.</param>
    /// <returns>The entries that were written; empty if the object already has those contents.</returns>
    /// <exception cref="HhsException">The type does not support undo, the version is not known locally, or you lack a permission.</exception>
    public Task<IReadOnlyList<ContentHash>> RestoreAsync(Position version, CancellationToken cancel = default) =>
        PatchAsync(new PatchMessages.Restore(ArgumentChecks.NotNull(version)), cancel);

    /// <summary>Reverts one change, and leaves later changes in place.</summary>
    /// <remarks>
    /// A value or an added item stays if somebody has changed it since. Deleted text and list items come back as copies, with you as their author.
    /// Adding a nested object to a set, or removing one, cannot be reverted. If you lack the permission for one edit, nothing is written.
    /// </remarks>
    /// <param name="change">A change from <see cref="HistoryAsync"/>.</param>
    /// <param name="cancel">Cancels the wait, but the write may still happen.</param>
    /// <returns>
    /// The entries that were written; empty if the change has already been overwritten or reverted.
    /// A counter is the exception: each call subtracts the change's amount again.
    /// </returns>
    /// <exception cref="HhsException">The type does not support undo, the change is not known locally, or you lack a permission.</exception>
    public Task<IReadOnlyList<ContentHash>> RevertAsync(HistoryChange change, CancellationToken cancel = default) =>
        RevertAsync(ArgumentChecks.NotNull(change).Version, change.Before, cancel);

    /// <summary>Reverts the entries that are in <paramref name="version"/> but not in <paramref name="before"/>, and returns the new entries.</summary>
    internal Task<IReadOnlyList<ContentHash>> RevertAsync(
        Position version, Position before, CancellationToken cancel = default) =>
        PatchAsync(new PatchMessages.Revert(version, before), cancel);

    /// <summary>
    /// Undoes the given entries by writing new entries, which it returns.
    /// The given entries may have changed the root object or any object nested in it. To redo, undo the returned entries.
    /// </summary>
    internal Task<IReadOnlyList<ContentHash>> UndoAsync(
        IReadOnlyList<ContentHash> entries, CancellationToken cancel = default) =>
        RootHandle.ApplyAllAsync([new PatchMessages.Undo([.. entries])], new Byline(Mark: Stamp.NewMark(SystemRandom.Instance)), cancel);

    // Methods that list, add and remove the members of a private object (docs/protocol/private.md).

    /// <summary>Returns the members of a private object, ordered by key id.</summary>
    /// <exception cref="HhsException">The object is not private. It has no members, and anyone who knows its id can read it.</exception>
    public async Task<IReadOnlyList<ObjectMember>> MembersAsync(CancellationToken cancel = default) =>
        await WithNamesAsync((await AllPeopleAsync(cancel).ConfigureAwait(false)).Persons).ConfigureAwait(false);

    /// <summary>Returns the guests who did not become members, because another device closed their invitation while they were joining.</summary>
    /// <remarks>
    /// Each guest is listed with the right that the invitation would have given. Anyone who saw the invitation can be among them.
    /// A guest stays on this list until a manager adds or removes the person by key id.
    /// </remarks>
    /// <exception cref="HhsException">The object is not private.</exception>
    public async Task<IReadOnlyList<ObjectMember>> LateGuestsAsync(CancellationToken cancel = default) =>
        await WithNamesAsync((await AllPeopleAsync(cancel).ConfigureAwait(false)).Late).ConfigureAwait(false);

    /// <summary>Adds a person and one of their devices to a private object. A member who already has a higher right retains it.</summary>
    /// <remarks>If any private object on this device records that one of the person's devices was revoked, that device gets no access.</remarks>
    /// <param name="card">
    /// The public keys of the person and the device: the result of <c>HhsNode.CardAsync</c> or <c>hhs id --card</c> on that device.
    /// </param>
    /// <param name="right">The minimum right of the person: any value except <see cref="MemberRight.Own"/>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The card is invalid or belongs to a revoked device, the object is not private, or you may not add members.</exception>
    public Task<ContentHash> AddMemberAsync(
        string card, MemberRight right = MemberRight.Write, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(card);
        MembershipEditor.CheckGrantable(right);
        return CardText.TryRead(card, out var read, out var why)
            ? EntryAsync(AddAsync(read, right, cancel))
            : Task.FromException<ContentHash>(new HhsException(why));
    }

    /// <summary>
    /// Adds a person whose public keys are already in the object's log: a former member, or a guest who tried to join by an invitation that
    /// was closed or used up.
    /// </summary>
    /// <param name="key">The key id of the person, or of one of the person's devices.</param>
    /// <param name="right">The minimum right of the person. Null means the right of the guest's invitation, or the right to write if there was none.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object does not know the key, the object is not private, or you may not add members.</exception>
    public Task<ContentHash> AddKnownMemberAsync(
        KeyId key, MemberRight? right = null, CancellationToken cancel = default)
    {
        if (right is { } given) MembershipEditor.CheckGrantable(given);
        return EntryAsync(AddAsync(key, right, cancel));
    }

    /// <summary>Raises or lowers a member's role.</summary>
    /// <remarks>
    /// A manager who becomes a writer loses no write. A member who becomes a reader loses only the writes that have not reached this device,
    /// so sync first. Only an owner can appoint or demote a manager.
    /// </remarks>
    /// <param name="person">The key id of the person, or of one of the person's devices.</param>
    /// <param name="right">The new right: any value except <see cref="MemberRight.Own"/>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The person is no member or is an owner, the object is not private, or you may not change this role.</exception>
    public Task<ContentHash> SetMemberRightAsync(KeyId person, MemberRight right, CancellationToken cancel = default)
    {
        MembershipEditor.CheckGrantable(right);
        return EntryAsync(Membership.SetRightAsync(person, right, cancel));
    }

    /// <summary>Removes a member with all their devices. The person still has the data received so far, but cannot read new changes.</summary>
    /// <remarks>
    /// It revokes the invitations that the person created or joined by, and all those for several people. <see cref="LinksAsync"/> returns the rest.
    /// If one of them has a use left, the call first syncs for up to 30 seconds. Guests who have joined stay, also if no peer could be reached.
    /// The member can read the changes that you write before the call returns.
    /// To leave, pass your own id. That writes a request, and the next manager's device that receives it removes you.
    /// </remarks>
    /// <param name="person">The key id of the person, or of one of the person's devices.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The key is unknown or belongs to an owner, the object is not private, or you may not remove this person.</exception>
    public Task<ContentHash> RemoveMemberAsync(KeyId person, CancellationToken cancel = default) =>
        EntryAsync(RemoveAsync(person, cancel));

    /// <summary>Streams the current status, and then the status after each change of <see cref="ObjectProtocol.Status.Access"/>, until cancelled.</summary>
    /// <remarks>
    /// Use it to learn that this device was removed. A removal leaves the contents unchanged, so a subscription to the contents does not report it.
    /// </remarks>
    /// <param name="cancel">Ends the stream.</param>
    /// <exception cref="HhsException">The object has stopped or is moving to another node. Subscribe again.</exception>
    public async IAsyncEnumerable<ObjectProtocol.Status> AccessChangesAsync(
        [EnumeratorCancellation] CancellationToken cancel = default)
    {
        await WhenHereAsync(cancel).ConfigureAwait(false);
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        var anyChange = new ObjectMessages.Something();
        ObjectProtocol.Status? previous = null;
        var changes = RootHandle.SubscribeAsync<object>(anyChange, new ObjectMessages.Since(anyChange, Position.Empty), cancel);
        await foreach (object _ in changes.ConfigureAwait(false))
        {
            var status = await StatusAsync(cancel).ConfigureAwait(false);
            bool hasChanged = previous is null
                || (previous.Access, previous.EndedBy, previous.OnlyHere) != (status.Access, status.EndedBy, status.OnlyHere);
            if (hasChanged) yield return previous = status;
        }
    }

    /// <summary>Adds a member from a card, which holds the public keys of a person and of one device. Returns the member's record after the change.</summary>
    internal Task<MembershipResult> AddAsync(Card card, MemberRight right, CancellationToken cancel) =>
        Membership.AddAsync(card, right, cancel);

    /// <summary>Adds a person whose card (public keys) is already in the object's log. Returns the member's record after the change.</summary>
    internal Task<MembershipResult> AddAsync(KeyId key, MemberRight? right, CancellationToken cancel) =>
        Membership.AddAsync(key, right, cancel);

    /// <summary>Removes a member, and returns the removed person. <paramref name="key"/> identifies the person or one of the person's devices.</summary>
    internal Task<MembershipResult> RemoveAsync(KeyId key, CancellationToken cancel) =>
        Membership.SyncAndRemoveAsync(key, cancel);

    /// <summary>
    /// Returns all current and former members, and the guests who did not become members because their invitation was closed while they were joining.
    /// </summary>
    internal Task<MemberList> AllPeopleAsync(CancellationToken cancel) =>
        RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers(), null, cancel);

    // Methods that create, list and close invitations.

    /// <summary>
    /// Creates an invitation by which other peers can find the object. It gives no access to a private object, and the app then gets a warning.
    /// </summary>
    /// <remarks>
    /// If this node cannot accept connections, the invitation names its peers that have the object, such as a relay.
    /// The call then waits until one such peer has all that a guest needs, so the app may close at once.
    /// </remarks>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">No guest could find the object: the node neither listens nor has a tracker, and no peer has the object.</exception>
    public Task<string> InviteAsync(CancellationToken cancel = default) => Membership.InviteWithoutAccessAsync(cancel);

    /// <summary>
    /// Creates an invitation that gives access to a private object. A guest can read or write as soon as they join, even if this node is offline.
    /// </summary>
    /// <remarks>
    /// Keep the invitation secret. Anyone who sees it can join before the intended guest, and can read the object until the invitation is
    /// used up or closed. <see cref="CloseLinkAsync"/> closes it. If the invitation names a relay, the call returns when the relay has it.
    /// </remarks>
    /// <param name="right">The guests' right: read or write.</param>
    /// <param name="uses">The number of people who can use the invitation, at most 1,000.</param>
    /// <param name="expires">
    /// The time after which guests' apps refuse the invitation; null for never. One of your devices also closes it then, as soon as it is online.
    /// </param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is not private, you may not add members, or no guest could find the object.</exception>
    public Task<string> InviteAsync(
        MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default) =>
        Membership.InviteAsync(new AccessInvitationTerms(right, uses, expires, null), cancel);

    /// <summary>Creates an invitation that gives one person access to a private object. That person then has the given name on all your devices.</summary>
    /// <remarks>
    /// The first person to use the invitation gets the name, unless you have already named that person or given the name to another person.
    /// </remarks>
    /// <param name="name">Your name for the guest: 1 to 47 characters.</param>
    /// <param name="right">The guest's right: read or write.</param>
    /// <param name="expires">The time after which guests' apps refuse the invitation, and one of your devices closes it; null for never.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The name is invalid, the object is not private, you may not add members, or no guest could find the object.</exception>
    public Task<string> InviteForAsync(
        string name, MemberRight right, TimeSpan? expires = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Membership.InviteAsync(new AccessInvitationTerms(right, 1, expires, name), cancel);
    }

    /// <summary>Returns the invitations that still give access to a private object: they are neither closed nor used up.</summary>
    /// <exception cref="HhsException">The object is not private.</exception>
    public async Task<IReadOnlyList<ObjectLink>> LinksAsync(CancellationToken cancel = default) =>
        (await AllInvitationsAsync(cancel).ConfigureAwait(false)).Links
            .Where(link => link.IsOpen && link.Used < link.Uses)
            .Select(link => new ObjectLink(KeyId.Parse(link.Link), (MemberRight)link.Right, link.Uses, link.Used, KeyId.Parse(link.By))).ToArray();

    /// <summary>
    /// Closes an invitation. Members who joined by it stay. The call syncs first. If it cannot, a guest whose join has not arrived loses access.
    /// </summary>
    /// <param name="link">The invitation's key id, from <see cref="LinksAsync"/>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">No invitation has this key id, or you may not close the invitation.</exception>
    public Task<ContentHash> CloseLinkAsync(KeyId link, CancellationToken cancel = default) =>
        Membership.CloseLinkAsync(link, cancel);

    /// <summary>Returns all invitations that were ever opened, including closed ones.</summary>
    internal Task<LinkList> AllInvitationsAsync(CancellationToken cancel) =>
        RootHandle.AskAsync<LinkList>(new LinkMessages.GetLinks(), null, cancel);

    /// <inheritdoc cref="MembershipEditor.OpenInvitationAsync"/>
    internal Task OpenInvitationAsync(SecretKey link, AccessInvitationTerms terms, CancellationToken cancel = default) =>
        Membership.OpenInvitationAsync(link, terms, cancel);

    // Methods that check the object's type, its privacy, and whether its history is readable.

    /// <summary>Checks that an object has the type that a handle expects, because an id does not reveal the type.</summary>
    /// <exception cref="HhsException">The object has a different type.</exception>
    internal static void RequireType(ContentHash id, string typeId, string expected)
    {
        // Skip the check for a private object that this device cannot decrypt yet. Its real type becomes visible only when the device is a member.
        if (typeId == PrivateType.Id) return;
        if (expected.Length == 0) return;
        if (typeId is GroupSpace.Id or GroupType.Id && expected == SpaceType.Id) return;   // Spaces and groups have the same handle.
        if (TypeRegistry.BuiltIn.Describe(expected) is not { } type) return;
        if (TypeRegistry.BuiltIn.Describe(typeId) == type) return;

        // A group that has its items gives this id too.
        string actual = typeId == GroupSpace.Id ? "has maps with rules, and is not" : $"is {TypeTitles.Of(typeId)}, not";
        throw new HhsException(new(RejectCode.InvalidOperation, $"object {id} {actual} {type.Title}"));
    }

    /// <summary>Throws if the caller asked for a private object and the object is not private. A successful check is cached.</summary>
    internal async Task CheckPrivateAsync(CancellationToken cancel)
    {
        if (_isPrivate != false) return;
        if (!(await StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            throw HhsException.Invalid($"object {Root} is not private, but was opened as private: anybody with its id can read it");
        _isPrivate = true;
    }

    // Throws a clear error if this device cannot read the object's history.
    // Otherwise a query on a partial copy would fail with a misleading "unknown version", and a non-member of a private object would get an
    // empty result.
    private async Task RequireHistoryAsync(CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        var status = await StatusAsync(cancel).ConfigureAwait(false);
        if (status.Part is not null) throw new HhsException(HistoryMessages.OnlyPart);
        if (status.TypeId == PrivateType.Id) throw AccessErrors.For(this, status.Access);
    }

    private string? ConnectionTrouble => Host.Runtime.Entrance?.Trouble;

    private async Task<HhsException> AccessErrorAsync(CancellationToken cancel) =>
        AccessErrors.For(this, (await StatusAsync(cancel).ConfigureAwait(false)).Access);

    // Methods that send messages to the node or peer that runs the object.

    /// <summary>
    /// Sends a message to the root object, and returns the response.
    /// If the object was opened as private and that has not been verified yet, it verifies that first.
    /// </summary>
    internal Task<T> SendAsync<T>(object message, CancellationToken cancel = default)
    {
        // The privacy check sends GetStatus through this method. So GetStatus must skip the check, or the calls would recurse forever.
        bool needsPrivacyCheck = _isPrivate == false && message is not ObjectProtocol.GetStatus;
        return needsPrivacyCheck ? SendCheckedAsync<T>(message, cancel) : _host.AskAsync<T>(Root, message, cancel);
    }

    private async Task<T> SendCheckedAsync<T>(object message, CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        return await _host.AskAsync<T>(Root, message, cancel).ConfigureAwait(false);
    }

    private async Task<ObjectProtocol.Applied> WriteAsync(object message, CancellationToken cancel)
    {
        ObjectProtocol.Applied applied;
        try
        {
            applied = await StepRecorder.SendWriteAsync(this, message, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == LocalObject.NoReadAccess)
        {
            throw await AccessErrorAsync(cancel).ConfigureAwait(false);
        }
        catch (ObjectNotHereException) when (ConnectionTrouble is { Length: > 0 } trouble)
        {
            throw new ObjectNotHereException(Root, trouble);
        }
        // A write that changed nothing reports either no entry or, for a membership command, the object's first entry (whose hash is Root).
        bool wroteEntry = applied.Entry != default && applied.Entry != Root;
        if (wroteEntry) _pinned?.Add(applied.Entry);
        return applied;
    }

    private Task<IReadOnlyList<ContentHash>> PatchAsync(PatchMessages.Patching patch, CancellationToken cancel) =>
        ApplyAllAsync([patch], new Byline(Mark: Stamp.NewUndoMark(SystemRandom.Instance)), cancel);

    // Since must stay outermost, because a private object translates its version.
    private IObjectQuery WrapForView(IObjectQuery query)
    {
        if (View is null) return query;
        return query is ObjectMessages.Since since ? since with { Delta = View.Wrap(since.Delta) } : View.Wrap(query);
    }

    private IObjectDelta WrapForRoot(IObjectDelta delta) =>
        Path.Reverse().Aggregate(View?.Wrap(delta) ?? delta, (inner, child) => new ObjectMessages.ChangesNested(child, inner));

    // Wraps a command for a nested object in one Update for each level, so that it can be sent to the root object.
    // A Marked command sets the nonce of the log entry. Only the root has a log, so Marked must stay outside the Updates.
    private IObjectCommand WrapForRoot(IObjectCommand command)
    {
        var marked = command as ObjectMessages.Marked;
        var wrapped = marked?.Command ?? ArgumentChecks.NotNull(command);
        if (View is not null) wrapped = View.Wrap(wrapped);
        for (int i = Path.Count - 1; i >= 0; i--) wrapped = new ObjectMessages.Update(Path[i], wrapped);
        if (marked is not null) wrapped = marked with { Command = wrapped };
        return _pinned is null ? wrapped : new ObjectMessages.At(_pinned.Version, wrapped);
    }

    // Helpers

    private MembershipEditor Membership => new(this);

    private async Task<IReadOnlyList<ObjectMember>> WithNamesAsync(MemberList.Listed[] people)
    {
        var names = await WithNotesAsync(notes => notes.NamesAsync(RootHandle)).ConfigureAwait(false);
        return people.Select(person => ObjectMember.Of(person).Named(names)).ToArray();
    }

    private static async Task<ContentHash> EntryOfAsync(Task<ObjectProtocol.Applied> write) =>
        (await write.ConfigureAwait(false)).Entry;

    private static async Task<ContentHash> EntryAsync(Task<MembershipResult> change) =>
        (await change.ConfigureAwait(false)).Entry;

    // The version at which a handle from At() reads and writes. It advances with each write.
    // Handles of nested objects share this instance, because they write to the same log.
    private sealed class PinnedVersion(Position shown)
    {
        private ContentHash? _lastWritten;

        public Position Version => _lastWritten switch
        {
            null => shown,
            { } own when shown.Count <= Limits.PrevEntryHashesMax => [own],
            { } own => [.. shown, own],
        };

        // Records a write. Only the latest entry is kept, because each entry builds on the previous one.
        // The entries normally build on all of `shown` too. If `shown` has too many hashes for an entry's header, Version includes them separately.
        public void Add(ContentHash entry) => _lastWritten = entry;
    }

    private const int LogPageSize = 1024;
}

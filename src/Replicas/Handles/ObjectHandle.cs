using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Presence;
using Hhs.Protocols.Sync;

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
public sealed partial class ObjectHandle
{
    private readonly IObjectHost _host;
    private Seen? _seen;
    private ObjectPresence? _presence;

    // Null: the caller accepts any object. False: the caller requires a private object, which is not checked yet. True: the check passed.
    private bool? _isPrivate;

    internal ObjectHandle(IObjectHost host, ContentHash id) => (_host, Id, Root) = (host, id, id);

    // Identity and version

    /// <summary>The object's id: what peers open it by, if it is not nested.</summary>
    public ContentHash Id { get; }

    /// <summary>The id of its type; empty as long as nothing of a followed object is here.</summary>
    public string TypeId { get; internal set; } = "";

    /// <summary>What whoever writes has seen; null for all that is known here. See <see cref="At"/>.</summary>
    public Position? Version => _seen?.Version;

    /// <summary>The object as somebody saw it: a page with a text open, for example, in which others write.</summary>
    /// <remarks>
    /// Questions are answered from that version, and what is written is written there: index 5 is the one that was shown. It merges with what came meanwhile.
    /// Writes through the handle are seen, too, so await each call before the next one.
    /// Revocations, seals and transactions are refused at an earlier version: they decide about what others wrote.
    /// </remarks>
    /// <param name="version">As <see cref="ObjectDelta.Version"/> or <see cref="ObjectProtocol.Status.Frontier"/> name it.</param>
    public ObjectHandle At(Position version) => new(_host, Id)
    {
        Root = Root, Path = Path, TypeId = TypeId, Followed = Followed,
        _seen = new(Given.NotNull(version)), _isPrivate = _isPrivate,
    };

    /// <summary>An object nested in this one, a set or record, at whatever depth.</summary>
    /// <exception cref="HhsException">There is no such nested object.</exception>
    public async Task<ObjectHandle> NestedAsync(ContentHash child, CancellationToken cancel = default)
    {
        var nested = new ObjectHandle(_host, child)
        {
            Root = Root, Path = [.. Path, child], _seen = _seen, _isPrivate = _isPrivate,
        };
        nested.TypeId = await nested.AskAsync<string>(new ObjectMessages.GetTypeId(), null, cancel).ConfigureAwait(false);
        return nested;
    }

    /// <summary>What the handle speaks to.</summary>
    internal IObjectHost Host => _host;

    /// <summary>The object whose log it is in: itself, if it is not nested.</summary>
    internal ContentHash Root { get; private init; }

    /// <summary>The object in whose log it is, with all that is known.</summary>
    internal ObjectHandle RootHandle => new(_host, Root);

    // The type that a followed object is taken for, empty for any; null for one that was here when the handle was made.
    internal string? Followed { get; init; }

    /// <summary>The same object for who takes it for a private one, and is refused an open one: an id, a name or an invitation says nothing of that.</summary>
    internal ObjectHandle OnlyPrivate() => new(_host, Id)
    {
        Root = Root, Path = Path, TypeId = TypeId, Followed = Followed, _seen = _seen, _isPrivate = false,
    };

    /// <summary>The root object without the changes that are only here.</summary>
    internal ObjectHandle AsMembersSee() => new(_host, Root) { TypeId = TypeId, IsAsMembersSee = true };

    // Ids from the root's child down to this object; none for a root.
    private IReadOnlyList<ContentHash> Path { get; init; } = [];

    // Whether answers leave out what is only here.
    private bool IsAsMembersSee { get; init; }

    // Writing

    /// <summary>Writes an operation; answers the entry's hash once it is durable.</summary>
    /// <exception cref="HhsException">The operation is refused, or could not be stored.</exception>
    public Task<ContentHash> ApplyAsync(IObjectCommand command) => ApplyAsync(command, CancellationToken.None);

    /// <summary>Writes an operation; answers the entry's hash once it is durable.</summary>
    /// <param name="command">What makes the operation.</param>
    /// <param name="cancel">Ends the wait: whether it is written then is not known. If it is cancelled before the call, nothing is written.</param>
    /// <exception cref="HhsException">The operation is refused, or could not be stored.</exception>
    public Task<ContentHash> ApplyAsync(IObjectCommand command, CancellationToken cancel) =>
        EntryOfAsync(WriteAsync(new ObjectProtocol.Apply(Whole(command)), cancel));

    /// <summary>Writes the operation that settles a conflict.</summary>
    /// <param name="conflict">A conflict of <see cref="ConflictsAsync(Position?, CancellationToken)"/>.</param>
    /// <param name="choice">Index of the candidate to keep.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">There is no such candidate, the conflict has changed, or a capability is missing.</exception>
    public Task<ContentHash> ResolveAsync(Conflict conflict, int choice, CancellationToken cancel = default) =>
        ApplyAsync(new ObjectMessages.Resolve(Given.NotNull(conflict), choice), cancel);

    /// <summary>Makes the state of the object's capability object, as known here, count for this one.</summary>
    public Task<ContentHash> AdvanceReferenceAsync(CancellationToken cancel = default) =>
        ApplyAsync(new CapabilityMessages.AdvanceReference(), cancel);

    /// <summary>The same with a writer's wishes for its stamp.</summary>
    internal Task<ContentHash> ApplyAsync(IObjectCommand command, Byline by) =>
        EntryOfAsync(WriteAsync(new ObjectProtocol.Apply(Whole(command)) { By = by }, CancellationToken.None));

    /// <summary>Writes several operations, each on top of the one before; done when all are durable. Those before one that is refused are written.</summary>
    internal Task ApplyAllAsync(IReadOnlyList<IObjectCommand> commands, CancellationToken cancel = default) =>
        WriteAsync(new ObjectProtocol.ApplyAll([.. commands.Select(Whole)]), cancel);

    /// <summary>The same with a writer's wishes; answers the entries that were made.</summary>
    internal async Task<IReadOnlyList<ContentHash>> ApplyAllAsync(
        IReadOnlyList<IObjectCommand> commands, Byline by, CancellationToken cancel = default) =>
        (await WriteAsync(new ObjectProtocol.ApplyAll([.. commands.Select(Whole)]) { By = by }, cancel).ConfigureAwait(false)).Entries!;

    /// <summary>A handle at a version goes on from an entry that an earlier attempt has written there.</summary>
    internal void HasWritten(ContentHash entry) => _seen!.Add(entry);

    // Reading

    /// <summary>Asks about the durable state.</summary>
    /// <param name="query">The question.</param>
    /// <param name="at">A version of the past, as entries of the log; null for all that is known.</param>
    /// <exception cref="HhsException">The question does not fit the object, or there is no such version here.</exception>
    public Task<T> AskAsync<T>(IObjectQuery query, Position? at = null) =>
        AskAsync<T>(query, at, CancellationToken.None);

    /// <summary>Asks about the durable state.</summary>
    /// <param name="query">The question.</param>
    /// <param name="at">A version of the past, as entries of the log; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The question does not fit the object, or there is no such version here.</exception>
    public async Task<T> AskAsync<T>(IObjectQuery query, Position? at, CancellationToken cancel)
    {
        var whole = Path.Reverse()
            .Aggregate(Given.NotNull(query), (inner, child) => new ObjectMessages.AskNested(child, inner));
        if (IsAsMembersSee) whole = new AccessMessages.AsMembersSee(whole);
        var request = new ObjectProtocol.Ask(whole, at ?? Version);
        var answer = (await SendAsync<ObjectProtocol.Answered>(request, cancel).ConfigureAwait(false)).Value;
        return answer is Reject why ? throw new HhsException(why) : (T)answer;
    }

    /// <summary>What concurrent operations disagree about; empty for types in which nothing does.</summary>
    public Task<IReadOnlyList<Conflict>> ConflictsAsync([Optional] Position? at, CancellationToken cancel) =>
        AskAsync<IReadOnlyList<Conflict>>(new ObjectMessages.Conflicts(), at, cancel);

    /// <summary>Which entries count, in the order asked: one whose author has lost the right concurrently does not.</summary>
    public Task<IReadOnlyList<bool>> CountingAsync(
        IReadOnlyList<ContentHash> entries, CancellationToken cancel = default) =>
        AskAsync<IReadOnlyList<bool>>(new ObjectMessages.Counting(Given.Items(entries)), null, cancel);

    /// <summary>The log's entries in arrival order; a nested object is in its root's log.</summary>
    public async IAsyncEnumerable<Entry> LogAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        for (int from = 0; ;)
        {
            var request = new ObjectProtocol.GetLog(from, LogPage);
            var page = await SendAsync<ObjectProtocol.Log>(request).WaitAsync(cancel).ConfigureAwait(false);
            foreach (var entry in page.Entries) yield return entry;
            from += page.Entries.Count;
            if (page.Entries.Count == 0 || from >= page.Total) yield break;
        }
    }

    // Subscribing to changes

    /// <summary>Changes from now on, until cancelled. A reader that lags sees each change, later.</summary>
    /// <remarks>Those of a followed object begin with all that is here, as one change from nothing, as soon as there is something.</remarks>
    /// <exception cref="HhsException">
    /// The object has stopped, or it moves to another node, or its node is gone: subscribe again, and read what may have been missed.
    /// </exception>
    public IAsyncEnumerable<T> ChangesAsync<T>(IObjectDelta delta, CancellationToken cancel = default) =>
        Followed is null
            ? SubscribeAsync<T>(Given.NotNull(delta), null, cancel)
            : ChangesAsync<T>(delta, Position.Empty, cancel);

    /// <summary>All changes since a version that somebody has kept, as one, and then each until cancelled: for programs that go on where they were.</summary>
    /// <param name="delta">The form in which it is told.</param>
    /// <param name="since">As <see cref="ObjectDelta.Version"/> names it; the empty one for all that is here.</param>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="HhsException">The version is not here, since the store was restored from an older copy; or as for changes from now on.</exception>
    public async IAsyncEnumerable<T> ChangesAsync<T>(
        IObjectDelta delta, Position since, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(delta);
        ArgumentNullException.ThrowIfNull(since);
        await WhenHereAsync(cancel).ConfigureAwait(false);
        bool begun = false;
        var catchUp = new ObjectMessages.Since(Whole(delta), since);
        await foreach (object told in SubscribeAsync<object>(delta, catchUp, cancel).ConfigureAwait(false))
        {
            if (told is Reject why) throw new HhsException(why);
            if (told is ObjectMessages.Changed so)
            {
                begun = true;
                if (so.Change is T all) yield return all;
            }
            else if (begun) yield return (T)told;   // one that was told before is in it
        }
    }

    // With a question: its answer is among the changes, at its place, so that none is missed between the two.
    internal async IAsyncEnumerable<T> SubscribeAsync<T>(
        IObjectDelta delta, IObjectQuery? first, [EnumeratorCancellation] CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        await foreach (object change in _host.ChangesAsync(Root, Whole(delta), first, cancel).ConfigureAwait(false))
            yield return (T)change;
    }

    /// <summary>What has changed since a version, and the frontier of the root's log. A private object's frontier has the grants that a write needs.</summary>
    /// <param name="version">The version.</param>
    /// <param name="wasFrontier">See <see cref="ObjectMessages.Since.WasFrontier"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    internal async Task<ObjectMessages.Changed> ChangedSinceAsync(
        Position version, bool wasFrontier, CancellationToken cancel)
    {
        var since = new ObjectMessages.Since(Whole(new ObjectMessages.Changes()), version) { WasFrontier = wasFrontier };
        var request = new ObjectProtocol.Ask(since);
        var answer = (await SendAsync<ObjectProtocol.Answered>(request, cancel).ConfigureAwait(false)).Value;
        return answer is Reject why ? throw new HhsException(why) : (ObjectMessages.Changed)answer;
    }

    // Status and sync

    /// <summary>How the object stands here; for a nested one, how the root stands.</summary>
    public async Task<ObjectProtocol.Status> StatusAsync(CancellationToken cancel = default) =>
        (await SendAsync<ObjectProtocol.Status>(ObjectProtocol.GetStatus.Instance, cancel).ConfigureAwait(false));

    /// <summary>How far the object has come up with its connected peers; for a nested one, how far the root has.</summary>
    public Task<SyncProgress> ProgressAsync(CancellationToken cancel = default) =>
        SendAsync<SyncProgress>(ObjectProtocol.GetProgress.Instance, cancel);

    /// <summary>Waits until something of the object is here: at once for all but a followed one.</summary>
    /// <param name="cancel">Ends the wait; the object stays followed.</param>
    /// <exception cref="HhsException">The object is of another type than it was followed as.</exception>
    public async Task WhenHereAsync(CancellationToken cancel = default)
    {
        if (Followed is null || TypeId.Length > 0) return;
        var status = await _host.WhenHereAsync(Id, cancel).ConfigureAwait(false);
        RequireType(Id, status.TypeId, Followed);
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        TypeId = status.TypeId;
    }

    /// <summary>Waits until all is here that the connected peers have announced: for whoever joins, and reads at once.</summary>
    /// <remarks>While no peer that has the object is connected, it waits for one. What peers write later is a change like any other.</remarks>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is of another type than it was followed as.</exception>
    public async Task WhenSyncedAsync(CancellationToken cancel = default)
    {
        await WhenHereAsync(cancel).ConfigureAwait(false);
        await new SyncWait(SyncGoal.WeHaveTheirs).ForAsync(this, cancel).ConfigureAwait(false);
    }

    /// <summary>Which version of the TypeScript original the object is shared with; for a nested one, the root.</summary>
    public Task<SharedOriginal> OriginalAsync(CancellationToken cancel = default) =>
        new ObjectHandle(_host, Root).AskAsync<SharedOriginal>(new SharedOriginal.Get(), null, cancel);

    /// <summary>Shares the object with a version of the TypeScript original from now on; kept over restarts.</summary>
    /// <remarks>Whoever listens to its changes has to do so again.</remarks>
    /// <param name="original">The version, see <see cref="OriginalVersion"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">There is no such version, or its log shows another: make a new object, and write the contents again.</exception>
    public Task ShareWithOriginalAsync(string original, CancellationToken cancel = default) =>
        SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.ShareWith(Given.NotNull(original)), cancel);

    /// <summary>The same of a whole object, with only the peers that have one of these key ids; null for all peers.</summary>
    internal Task<SyncProgress> ProgressWithAsync(ContentHash[]? keys, CancellationToken cancel) =>
        keys is null
            ? ProgressAsync(cancel)
            : SendAsync<SyncProgress>(new ObjectProtocol.GetProgressWith(keys), cancel);

    // Presence (docs/presence.md)

    /// <summary>Presence: who has the object open now, and what they say. Each handle is one session. A nested object has the presence of its root.</summary>
    public ObjectPresence Presence =>
        LazyInitializer.EnsureInitialized(ref _presence, () => new(this, PresenceSession.Make(SystemRandom.Instance)));

    // History (docs/history.md)

    /// <summary>The latest changes, the latest first: when, by whom, and the versions before and after each. Rejected writes are left out.</summary>
    /// <remarks>One answer has the whole changes among 10,000 entries, or more. For earlier ones ask at the last <see cref="HistoryChange.Before"/>.</remarks>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or the version is not.</exception>
    public Task<IReadOnlyList<HistoryChange>> HistoryAsync(Position? at = null, CancellationToken cancel = default) =>
        AskOfHistoryAsync<IReadOnlyList<HistoryChange>>(now => new HistoryMessages.GetChanges(now), at, cancel);

    /// <summary>The difference of two versions, in the form in which the type tells its changes.</summary>
    /// <param name="from">The old version, such as <see cref="HistoryChange.Before"/>. It can also be the later one.</param>
    /// <param name="to">The new version.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or a version is not.</exception>
    public async Task<ObjectDelta> CompareAsync(Position from, Position to, CancellationToken cancel = default) =>
        (await CompareAsync<ObjectDelta>(new HistoryMessages.Difference(), from, to, cancel).ConfigureAwait(false))! with { Version = to };

    /// <summary>The same in another form; null where that has nothing to tell.</summary>
    internal async Task<T?> CompareAsync<T>(
        IObjectDelta delta, Position from, Position to, CancellationToken cancel = default) where T : class
    {
        var (since, end) = (new ObjectMessages.Since(Whole(delta), Given.NotNull(from)), Given.NotNull(to));
        await RequireHistoryAsync(cancel).ConfigureAwait(false);
        return (T?)(await RootHandle.AskAsync<ObjectMessages.Changed>(since, end, cancel).ConfigureAwait(false)).Change;
    }

    /// <summary>The change that has an entry, up to that entry: so it is what was listed, also if more has been written since.</summary>
    /// <param name="entry">The entry's hash, or its first 6 or more characters.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">No change has such an entry, several entries begin so, or only a part of the object is here.</exception>
    internal Task<HistoryChange> FindChangeAsync(string entry, CancellationToken cancel = default) =>
        ChangeFinder.FindAsync(this, entry, cancel);

    /// <summary>Asks a question of <see cref="HistoryMessages"/>, which is made of the time now.</summary>
    internal async Task<T> AskOfHistoryAsync<T>(Func<long, IObjectQuery> query, Position? at, CancellationToken cancel)
    {
        await RequireHistoryAsync(cancel).ConfigureAwait(false);
        return await AskAsync<T>(query(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()), at, cancel).ConfigureAwait(false);
    }

    // Undo (docs/undo.md)

    /// <summary>Makes the object show what it did at a version, with all that is nested in it. The history stays, and gets new entries.</summary>
    /// <param name="version">A version of the past.</param>
    /// <param name="cancel">Ends the wait: whether it is written then is not known.</param>
    /// <returns>The entries that were written; none if it shows that already.</returns>
    /// <exception cref="HhsException">The type has no undo, the version is not here, or a right is missing.</exception>
    public Task<IReadOnlyList<ContentHash>> RestoreAsync(Position version, CancellationToken cancel = default) =>
        PatchAsync(new PatchMessages.Restore(Given.NotNull(version)), cancel);

    /// <summary>Takes back one change, and leaves what came later.</summary>
    /// <param name="change">A change of <see cref="HistoryAsync"/>.</param>
    /// <param name="cancel">Ends the wait: whether it is written then is not known.</param>
    /// <returns>The entries that were written; none if nothing of the change is left. A counter's change is subtracted with each call.</returns>
    /// <exception cref="HhsException">The type has no undo, the change is not here, or a right is missing.</exception>
    public Task<IReadOnlyList<ContentHash>> RevertAsync(HistoryChange change, CancellationToken cancel = default) =>
        RevertAsync(Given.NotNull(change).Version, change.Before, cancel);

    /// <summary>Takes back the entries that a version has and an earlier one has not; answers the entries that were written.</summary>
    internal Task<IReadOnlyList<ContentHash>> RevertAsync(
        Position version, Position before, CancellationToken cancel = default) =>
        PatchAsync(new PatchMessages.Revert(version, before), cancel);

    /// <summary>Takes back entries of the root's log, whatever in it they are about; answers the entries that were written. To undo those is to redo.</summary>
    internal Task<IReadOnlyList<ContentHash>> UndoAsync(
        IReadOnlyList<ContentHash> entries, CancellationToken cancel = default) =>
        RootHandle.ApplyAllAsync([new PatchMessages.Undo([.. entries])], new Byline(), cancel);

    // Members of a private object (docs/protocol/private.md)

    /// <summary>Who reads and writes the object, in the order of their key ids.</summary>
    /// <exception cref="HhsException">The object is open: it has no members, and whoever knows its id can read it.</exception>
    public async Task<IReadOnlyList<ObjectMember>> MembersAsync(CancellationToken cancel = default) =>
        await NamedAsync((await AllPeopleAsync(cancel).ConfigureAwait(false)).Persons).ConfigureAwait(false);

    /// <summary>Guests who are out because their invitation was closed elsewhere while they came. Each has the right that it would have given.</summary>
    /// <remarks>Anybody who saw the invitation can be among them. Each stays here until a manager adds or removes the person by the key id.</remarks>
    /// <exception cref="HhsException">The object is open.</exception>
    public async Task<IReadOnlyList<ObjectMember>> LateGuestsAsync(CancellationToken cancel = default) =>
        await NamedAsync((await AllPeopleAsync(cancel).ConfigureAwait(false)).Late).ConfigureAwait(false);

    /// <summary>Lets somebody read or write, with the device on a card. Who may more already keeps that.</summary>
    /// <remarks>The person's devices that are known to be removed, in any private object here, stay out.</remarks>
    /// <param name="card">What <c>HhsNode.CardAsync</c> answers on that device, or <c>hhs id --card</c> shows there.</param>
    /// <param name="right">The least that the person may do: anything but <see cref="MemberRight.Own"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That is no card or one of a removed device, the object is open, or you may not let others in.</exception>
    public Task<ContentHash> AddMemberAsync(
        string card, MemberRight right = MemberRight.Write, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(card);
        MembershipEditor.CheckGiven(right);
        return CardText.TryRead(card, out var read, out var why)
            ? EntryAsync(AddAsync(read, right, cancel))
            : Task.FromException<ContentHash>(new HhsException(why));
    }

    /// <summary>Lets in somebody whose card the object has already: a guest who came too late or is one too many, or a former member.</summary>
    /// <param name="key">Key id of the person, or of one of the person's devices.</param>
    /// <param name="right">The least that the person may do; null for what the guest's invitation gave, and else to write.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is nobody's here, the object is open, or you may not let others in.</exception>
    public Task<ContentHash> AddKnownMemberAsync(
        KeyId key, MemberRight? right = null, CancellationToken cancel = default)
    {
        if (right is { } given) MembershipEditor.CheckGiven(given);
        return EntryAsync(AddAsync(key, right, cancel));
    }

    /// <summary>Removes a person, with all devices: they keep what they have read, and get nothing new.</summary>
    /// <remarks>Links that the person has opened or came by are closed. <see cref="LinksAsync"/> answers those that stay open.</remarks>
    /// <param name="person">Key id of the person, or of one of the person's devices.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is an owner's or nobody's here, the object is open, or you may not remove this person.</exception>
    public Task<ContentHash> RemoveMemberAsync(KeyId person, CancellationToken cancel = default) =>
        EntryAsync(RemoveAsync(person, cancel));

    /// <summary>The status as it is now, and again whenever <see cref="ObjectProtocol.Status.Access"/> has changed, until cancelled.</summary>
    /// <remarks>A removal is no change of the contents: those stay as they were. So this is where an app hears of it.</remarks>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="HhsException">The object has stopped, or it moves to another node: subscribe again.</exception>
    public async IAsyncEnumerable<ObjectProtocol.Status> AccessChangesAsync(
        [EnumeratorCancellation] CancellationToken cancel = default)
    {
        await WhenHereAsync(cancel).ConfigureAwait(false);
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        var news = new ObjectMessages.Something();
        ObjectProtocol.Status? told = null;
        var changes = RootHandle.SubscribeAsync<object>(news, new ObjectMessages.Since(news, Position.Empty), cancel);
        await foreach (object _ in changes.ConfigureAwait(false))
        {
            var now = await StatusAsync(cancel).ConfigureAwait(false);
            bool hasChanged = told is null
                || (told.Access, told.EndedBy, told.OnlyHere) != (now.Access, now.EndedBy, now.OnlyHere);
            if (hasChanged) yield return told = now;
        }
    }

    /// <summary>Adds the person and device on a card, and returns the member as the object lists them afterwards.</summary>
    internal Task<MembershipResult> AddAsync(Card card, MemberRight right, CancellationToken cancel) =>
        Membership.AddAsync(card, right, cancel);

    /// <summary>Adds a person whose card the object already has, and returns the member as the object lists them afterwards.</summary>
    internal Task<MembershipResult> AddAsync(KeyId key, MemberRight? right, CancellationToken cancel) =>
        Membership.AddAsync(key, right, cancel);

    /// <summary>Removes the person with this person or device key, and returns that person.</summary>
    internal Task<MembershipResult> RemoveAsync(KeyId key, CancellationToken cancel) =>
        Membership.RemoveAsync(key, cancel);

    /// <summary>All people who are or were in the object.</summary>
    internal Task<MemberList> AllPeopleAsync(CancellationToken cancel) =>
        RootHandle.AskAsync<MemberList>(new MemberMessages.GetMembers(), null, cancel);

    // Invitations

    /// <summary>An invitation for others, by which they find the object. Whoever joins a private one by it reads nothing until he is let in.</summary>
    /// <remarks>A node that nobody can dial names its peers that have the object, such as a relay. The call waits until one has all of it.</remarks>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Nobody could find the object: the node neither listens nor has a tracker, and no peer has the object.</exception>
    public Task<string> InviteAsync(CancellationToken cancel = default) => _host.InviteAsync(Root, null, cancel);

    /// <summary>An invitation that lets others into a private object, whether this node runs or not: whoever joins by it reads, or writes, at once.</summary>
    /// <remarks>Whoever sees it can use it first, and reads until it is used up or closed. <see cref="CloseLinkAsync"/> does that.</remarks>
    /// <param name="right">What they may do: read or write.</param>
    /// <param name="uses">How many people it is for, at most 1,000.</param>
    /// <param name="expires">After what time one of your devices closes the link, as soon as it runs and is connected; null for never.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, who asks may not let others in, or nobody could find the object.</exception>
    public Task<string> InviteAsync(
        MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default) =>
        Membership.InviteAsync(new AccessInvitationTerms(right, uses, expires, null), cancel);

    /// <summary>An invitation that lets in one person, who then has a name on all your devices.</summary>
    /// <remarks>The first to use it gets the name, unless you have a name for that person or have given this one to somebody else.</remarks>
    /// <param name="name">Your name for the guest: 1 to 47 characters.</param>
    /// <param name="right">The guest's right: read or write.</param>
    /// <param name="expires">After what time one of your devices closes the link; null for never.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That cannot be a name, the object is open, you may not let others in, or nobody could find the object.</exception>
    public Task<string> InviteForAsync(
        string name, MemberRight right, TimeSpan? expires = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Membership.InviteAsync(new AccessInvitationTerms(right, 1, expires, name), cancel);
    }

    /// <summary>The links by which somebody can still come into a private object.</summary>
    /// <exception cref="HhsException">The object is open.</exception>
    public async Task<IReadOnlyList<ObjectLink>> LinksAsync(CancellationToken cancel = default) =>
        [.. (await AllLinksAsync(cancel).ConfigureAwait(false)).Links
            .Where(one => one.IsOpen && one.Used < one.Uses)
            .Select(one => new ObjectLink(KeyId.Parse(one.Link), (MemberRight)one.Right, one.Uses, one.Used, KeyId.Parse(one.By)))];

    /// <summary>Lets nobody in by a link any more. Who is in stays; who came by it and was not heard of yet is not in.</summary>
    /// <param name="link">Its key id, as <see cref="LinksAsync"/> answers it.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The key is no link's, or you may not close it.</exception>
    public Task<ContentHash> CloseLinkAsync(KeyId link, CancellationToken cancel = default) =>
        Membership.CloseLinkAsync(link, cancel);

    /// <summary>All links that were ever opened.</summary>
    internal Task<LinkList> AllLinksAsync(CancellationToken cancel) =>
        RootHandle.AskAsync<LinkList>(new LinkMessages.GetLinks(), null, cancel);

    /// <inheritdoc cref="MembershipEditor.OpenLinkAsync"/>
    internal Task OpenLinkAsync(SecretKey link, AccessInvitationTerms terms, CancellationToken cancel = default) =>
        Membership.OpenLinkAsync(link, terms, cancel);

    /// <inheritdoc cref="MembershipEditor.ComeInAsync"/>
    internal Task ComeInAsync(SecretKey link, Card card, CancellationToken cancel) =>
        Membership.ComeInAsync(link, card, cancel);

    // Checks

    /// <summary>Checks that an object is of the type that a handle takes it for: an id says nothing of it.</summary>
    /// <exception cref="HhsException">It is of another type.</exception>
    internal static void RequireType(ContentHash id, string typeId, string expected)
    {
        // What a private one is shows when this device is let in.
        if (typeId == SealedType.Id) return;
        if (expected.Length == 0) return;
        if (TypeRegistry.BuiltIn.Describe(expected) is not { } type) return;
        if (TypeRegistry.BuiltIn.Describe(typeId) != type)
            throw new HhsException(new(RejectCode.InvalidOperation, $"object {id} is a {Reject.Excerpt(typeId)}, not {type.Title}"));
    }

    /// <summary>Refuses an open object to who takes it for a private one.</summary>
    internal async Task CheckPrivateAsync(CancellationToken cancel)
    {
        if (_isPrivate != false) return;
        if (!(await StatusAsync(cancel).ConfigureAwait(false)).IsPrivate)
            throw new HhsException(new(RejectCode.InvalidOperation, $"object {Root} is not private, which you asked for: anybody with its id can read it"));
        _isPrivate = true;
    }

    // Otherwise a part would say that it lacks a version, and a stranger to a private object would hear that nothing differs.
    private async Task RequireHistoryAsync(CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        var status = await StatusAsync(cancel).ConfigureAwait(false);
        if (status.Part is not null) throw new HhsException(HistoryMessages.OnlyPart);
        if (status.TypeId == SealedType.Id) throw new HhsException(LocalObject.NotForUs);
    }

    // Sending to the host

    /// <summary>Sends a message to the root object and returns the response, after the check for a private object if that is still due.</summary>
    internal Task<T> SendAsync<T>(object message, CancellationToken cancel = default)
    {
        // The check itself asks for the status, so that request must bypass it.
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
        var applied = await StepRecorder.SendWriteAsync(this, message, cancel).ConfigureAwait(false);
        // A write that comes to nothing answers no entry, or the create entry if it is about members.
        bool wroteEntry = applied.Entry != default && applied.Entry != Root;
        if (wroteEntry) _seen?.Add(applied.Entry);
        return applied;
    }

    private Task<IReadOnlyList<ContentHash>> PatchAsync(PatchMessages.Patching patch, CancellationToken cancel) =>
        ApplyAllAsync([patch], new Byline(Mark: Stamp.NewUndoMark(SystemRandom.Instance)), cancel);

    private IObjectDelta Whole(IObjectDelta delta) =>
        Path.Reverse().Aggregate(delta, (inner, child) => new ObjectMessages.ChangesNested(child, inner));

    // The nonce is the entry's, which is in the root's log.
    private IObjectCommand Whole(IObjectCommand command)
    {
        var marked = command as ObjectMessages.Marked;
        var whole = marked?.Command ?? Given.NotNull(command);
        for (int i = Path.Count - 1; i >= 0; i--) whole = new ObjectMessages.Update(Path[i], whole);
        if (marked is not null) whole = marked with { Command = whole };
        return _seen is null ? whole : new ObjectMessages.At(_seen.Version, whole);
    }

    // Helpers

    private MembershipEditor Membership => new(this);

    private async Task<IReadOnlyList<ObjectMember>> NamedAsync(MemberList.Listed[] people)
    {
        var names = await _host.Notes.NamesAsync(RootHandle).ConfigureAwait(false);
        return [.. people.Select(one => ObjectMember.Of(one).Named(names))];
    }

    private static async Task<ContentHash> EntryOfAsync(Task<ObjectProtocol.Applied> write) =>
        (await write.ConfigureAwait(false)).Entry;

    private static async Task<ContentHash> EntryAsync(Task<MembershipResult> deciding) =>
        (await deciding.ConfigureAwait(false)).Entry;

    // Shared with the handles of what is nested: that is in the same log.
    private sealed class Seen(Position shown)
    {
        private ContentHash? _own;

        public Position Version => _own switch
        {
            null => shown,
            { } own when shown.Count <= Limits.PrevEntryHashesMax => [own],
            { } own => [.. shown, own],
        };

        // An entry stands on what its author has seen, if so much fits into it, and always on the one before.
        public void Add(ContentHash entry) => _own = entry;
    }

    private const int LogPage = 1024;
}

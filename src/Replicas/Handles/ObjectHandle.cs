using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Node;

/// <summary>An object of any type, nested or not.</summary>
public sealed partial class ObjectHandle
{
    private readonly IObjectHost _host;

    internal ObjectHandle(IObjectHost host, ContentHash id) => (_host, Id, Root) = (host, id, id);

    /// <summary>What the handle speaks to.</summary>
    internal IObjectHost Host => _host;

    /// <summary>The object's id: what peers open it by, if it is not nested.</summary>
    public ContentHash Id { get; }

    // Ids from the root's child down to this object; none for a root.
    private IReadOnlyList<ContentHash> Path { get; init; } = [];

    /// <summary>The object whose log it is in: itself, if it is not nested.</summary>
    internal ContentHash Root { get; private init; }

    /// <summary>What whoever writes has seen; null for all that is known here. See <see cref="At"/>.</summary>
    public Position? Version => _seen?.Version;

    private Seen? _seen;

    /// <summary>The id of its type; empty as long as nothing of a followed object is here.</summary>
    public string TypeId { get; internal set; } = "";

    // The type that a followed object is taken for, empty for any; null for one that was here when the handle was made.
    internal string? Followed { get; init; }

    /// <summary>The object as somebody saw it: a page with a text open, for example, in which others write.</summary>
    /// <remarks>
    /// Questions are answered from that version, and what is written is written there: index 5 is the one that was shown. It merges with what came meanwhile.
    /// Writes through the handle are seen, too, so await each call before the next one.
    /// Revocations, seals and transactions are refused at an earlier version: they decide about what others wrote.
    /// </remarks>
    /// <param name="version">As <see cref="ObjectDelta.Version"/> or <see cref="ObjectProtocol.Status.Frontier"/> name it.</param>
    public ObjectHandle At(Position version) => new(_host, Id)
    {
        Root = Root, Path = Path, TypeId = TypeId, Followed = Followed, _seen = new(Given.NotNull(version)), _isPrivate = _isPrivate,
    };

    /// <summary>Writes an operation; answers the entry's hash once it is durable.</summary>
    /// <exception cref="HhsException">The operation is refused, or could not be stored.</exception>
    public Task<ContentHash> ApplyAsync(IObjectCommand command) => ApplyAsync(command, CancellationToken.None);

    /// <summary>Writes an operation; answers the entry's hash once it is durable.</summary>
    /// <param name="command">What makes the operation.</param>
    /// <param name="cancel">Ends the wait: whether it is written then is not known. If it is cancelled before the call, nothing is written.</param>
    /// <exception cref="HhsException">The operation is refused, or could not be stored.</exception>
    public Task<ContentHash> ApplyAsync(IObjectCommand command, CancellationToken cancel) =>
        EntryOfAsync(WriteAsync(new ObjectProtocol.Apply(Whole(command)), cancel));

    /// <summary>The same with a writer's wishes for its stamp.</summary>
    internal Task<ContentHash> ApplyAsync(IObjectCommand command, Byline by) =>
        EntryOfAsync(WriteAsync(new ObjectProtocol.Apply(Whole(command)) { By = by }, CancellationToken.None));

    /// <summary>Writes several operations, each on top of the one before; done when all are durable. Those before one that is refused are written.</summary>
    internal Task ApplyAllAsync(IReadOnlyList<IObjectCommand> commands, CancellationToken cancel = default) =>
        WriteAsync(new ObjectProtocol.ApplyAll([.. commands.Select(Whole)]), cancel);

    /// <summary>The same with a writer's wishes; answers the entries that were made.</summary>
    internal async Task<IReadOnlyList<ContentHash>> ApplyAllAsync(IReadOnlyList<IObjectCommand> commands, Byline by, CancellationToken cancel = default) =>
        (await WriteAsync(new ObjectProtocol.ApplyAll([.. commands.Select(Whole)]) { By = by }, cancel).ConfigureAwait(false)).Entries!;

    /// <summary>Asks about the durable state.</summary>
    /// <param name="query">The question.</param>
    /// <param name="at">A version of the past, as entries of the log; null for all that is known.</param>
    /// <exception cref="HhsException">The question does not fit the object, or there is no such version here.</exception>
    public Task<T> AskAsync<T>(IObjectQuery query, Position? at = null) => AskAsync<T>(query, at, CancellationToken.None);

    /// <summary>Asks about the durable state.</summary>
    /// <param name="query">The question.</param>
    /// <param name="at">A version of the past, as entries of the log; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The question does not fit the object, or there is no such version here.</exception>
    public async Task<T> AskAsync<T>(IObjectQuery query, Position? at, CancellationToken cancel)
    {
        var whole = Path.Reverse().Aggregate(Given.NotNull(query), (inner, child) => new ObjectMessages.AskNested(child, inner));
        if (IsAsMembersSee) whole = new AccessMessages.AsMembersSee(whole);
        var answer = (await SendAsync<ObjectProtocol.Answered>(new ObjectProtocol.Ask(whole, at ?? Version), cancel).ConfigureAwait(false)).Value;
        return answer is Reject why ? throw new HhsException(why) : (T)answer;
    }

    /// <summary>An object nested in this one, a set or record, at whatever depth.</summary>
    /// <exception cref="HhsException">There is no such nested object.</exception>
    public async Task<ObjectHandle> NestedAsync(ContentHash child, CancellationToken cancel = default)
    {
        var nested = new ObjectHandle(_host, child) { Root = Root, Path = [.. Path, child], _seen = _seen, _isPrivate = _isPrivate };
        nested.TypeId = await nested.AskAsync<string>(new ObjectMessages.GetTypeId(), null, cancel).ConfigureAwait(false);
        return nested;
    }

    /// <summary>What concurrent operations disagree about; empty for types in which nothing does.</summary>
    public Task<IReadOnlyList<Conflict>> ConflictsAsync([Optional] Position? at, CancellationToken cancel) =>
        AskAsync<IReadOnlyList<Conflict>>(new ObjectMessages.Conflicts(), at, cancel);

    /// <summary>Writes the operation that settles a conflict.</summary>
    /// <param name="conflict">A conflict of <see cref="ConflictsAsync(Position?, CancellationToken)"/>.</param>
    /// <param name="choice">Index of the candidate to keep.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">There is no such candidate, the conflict has changed, or a capability is missing.</exception>
    public Task<ContentHash> ResolveAsync(Conflict conflict, int choice, CancellationToken cancel = default) =>
        ApplyAsync(new ObjectMessages.Resolve(Given.NotNull(conflict), choice), cancel);

    /// <summary>Makes the state of the object's capability object, as known here, count for this one.</summary>
    public Task<ContentHash> AdvanceReferenceAsync(CancellationToken cancel = default) => ApplyAsync(new CapabilityMessages.AdvanceReference(), cancel);

    /// <summary>Which entries count, in the order asked: one whose author has lost the right concurrently does not.</summary>
    public Task<IReadOnlyList<bool>> CountingAsync(IReadOnlyList<ContentHash> entries, CancellationToken cancel = default) =>
        AskAsync<IReadOnlyList<bool>>(new ObjectMessages.Counting(Given.Items(entries)), null, cancel);

    /// <summary>How the object stands here; for a nested one, how the root stands.</summary>
    public async Task<ObjectProtocol.Status> StatusAsync(CancellationToken cancel = default) =>
        (await SendAsync<ObjectProtocol.Status>(ObjectProtocol.GetStatus.Instance, cancel).ConfigureAwait(false));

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

    /// <summary>How far the object has come up with its connected peers; for a nested one, how far the root has.</summary>
    public Task<SyncProgress> ProgressAsync(CancellationToken cancel = default) => SendAsync<SyncProgress>(ObjectProtocol.GetProgress.Instance, cancel);

    /// <summary>The same of a whole object, with only the peers that have one of these key ids; null for all peers.</summary>
    internal Task<SyncProgress> ProgressWithAsync(ContentHash[]? keys, CancellationToken cancel) =>
        keys is null ? ProgressAsync(cancel) : SendAsync<SyncProgress>(new ObjectProtocol.GetProgressWith(keys), cancel);

    /// <summary>The log's entries in arrival order; a nested object is in its root's log.</summary>
    public async IAsyncEnumerable<Entry> LogAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        for (int from = 0; ;)
        {
            var page = (await SendAsync<ObjectProtocol.Log>(new ObjectProtocol.GetLog(from, LogPage)).WaitAsync(cancel).ConfigureAwait(false));
            foreach (var entry in page.Entries) yield return entry;
            from += page.Entries.Count;
            if (page.Entries.Count == 0 || from >= page.Total) yield break;
        }
    }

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

    /// <summary>Changes from now on, until cancelled. A reader that lags sees each change, later.</summary>
    /// <remarks>Those of a followed object begin with all that is here, as one change from nothing, as soon as there is something.</remarks>
    /// <exception cref="HhsException">
    /// The object has stopped, or it moves to another node, or its node is gone: subscribe again, and read what may have been missed.
    /// </exception>
    public IAsyncEnumerable<T> ChangesAsync<T>(IObjectDelta delta, CancellationToken cancel = default) =>
        Followed is null ? SubscribeAsync<T>(Given.NotNull(delta), null, cancel) : ChangesAsync<T>(delta, Position.Empty, cancel);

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
        await foreach (object told in SubscribeAsync<object>(delta, new ObjectMessages.Since(Whole(delta), since), cancel).ConfigureAwait(false))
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
    internal async IAsyncEnumerable<T> SubscribeAsync<T>(IObjectDelta delta, IObjectQuery? first, [EnumeratorCancellation] CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        await foreach (object change in _host.ChangesAsync(Root, Whole(delta), first, cancel).ConfigureAwait(false)) yield return (T)change;
    }

    private IObjectDelta Whole(IObjectDelta delta) => Path.Reverse().Aggregate(delta, (inner, child) => new ObjectMessages.ChangesNested(child, inner));

    // The nonce is the entry's, which is in the root's log.
    private IObjectCommand Whole(IObjectCommand command)
    {
        var marked = command as ObjectMessages.Marked;
        var whole = marked?.Command ?? Given.NotNull(command);
        for (int i = Path.Count - 1; i >= 0; i--) whole = new ObjectMessages.Update(Path[i], whole);
        if (marked is not null) whole = marked with { Command = whole };
        return _seen is null ? whole : new ObjectMessages.At(_seen.Version, whole);
    }

    private async Task<ObjectProtocol.Applied> WriteAsync(object message, CancellationToken cancel)
    {
        var applied = await SendWriteAsync(message, cancel).ConfigureAwait(false);
        // A write that comes to nothing answers no entry, or the create entry if it is about members.
        if (applied.Entry != default && applied.Entry != Root) _seen?.Add(applied.Entry);
        return applied;
    }

    private static async Task<ContentHash> EntryOfAsync(Task<ObjectProtocol.Applied> write) => (await write.ConfigureAwait(false)).Entry;

    /// <summary>Checks that an object is of the type that a handle takes it for: an id says nothing of it.</summary>
    /// <exception cref="HhsException">It is of another type.</exception>
    internal static void RequireType(ContentHash id, string typeId, string expected)
    {
        // What a private one is shows when this device is let in.
        if (typeId == SealedType.Id) return;
        if (expected.Length > 0 && TypeRegistry.BuiltIn.Describe(expected) is { } type && TypeRegistry.BuiltIn.Describe(typeId) != type)
            throw new HhsException(new(RejectCode.InvalidOperation, $"object {id} is a {Reject.Excerpt(typeId)}, not {type.Title}"));
    }

    private Task<T> SendAsync<T>(object message, CancellationToken cancel = default) =>
        _isPrivate == false && message is not ObjectProtocol.GetStatus ? SendCheckedAsync<T>(message, cancel) : _host.AskAsync<T>(Root, message, cancel);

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
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
}

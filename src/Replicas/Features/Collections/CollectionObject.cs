using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// Connects a typed map, list or log to the replicated object that stores it.
/// It opens the object by its local name on first use, and switches if joining an invitation gives that name to another object.
/// </summary>
/// <remarks>It holds no replica and no items. Commands and queries pass through it to the <see cref="ObjectHandle"/> that currently has the name.</remarks>
/// <param name="name">The local name.</param>
/// <param name="typeId">The type that the object must have.</param>
/// <param name="create">Builds the payload of a new object's create entry from a seed.</param>
/// <param name="objects">Finds objects by name or invitation.</param>
/// <param name="isPrivate">True if the object must be end-to-end encrypted.</param>
internal sealed class CollectionObject(string name, string typeId, Func<string, Literal.Map> create, INamedObjects objects, bool isPrivate = false)
{
    private readonly SemaphoreSlim _writeOrder = new(1, 1);
    private NameBinding? _target;
    private ObjectHandle? _privateHandle;

    /// <summary>
    /// A join is refused if it would hide local items. This function builds the error text from the number of those items.
    /// If it is null, a default text is used.
    /// </summary>
    public Func<int, string>? DescribeHiddenData { get; init; }

    /// <summary>The part of the object that this instance reads and writes; null for the whole object.</summary>
    public IObjectView? View { get; private init; }

    /// <summary>The host of the object, or null before it is opened.</summary>
    public IObjectHost? Host => _target?.Current.Object.Host;

    /// <inheritdoc cref="INamedObjects.Scope"/>
    public CallScope Scope => objects.Scope;

    /// <summary>Returns an instance for the part of the same object that a view shows. The object must be private.</summary>
    public CollectionObject Through(IObjectView view) => new(name, typeId, create, objects, isPrivate: true) { View = view };

    public async Task<ObjectHandle> OpenAsync(CancellationToken cancel)
    {
        var current = (await TargetAsync(cancel).ConfigureAwait(false)).Current.Object;
        // This is needed on each use, because another collection's join can give the name to an object without permissions.
        await objects.CheckAsync(name, current, cancel).ConfigureAwait(false);
        return RestrictToPrivate(current);
    }

    /// <summary>Returns a new lookup for the users behind signing keys. The object must have been opened.</summary>
    public UserIdLookup UserIds() => _target!.Current.Object.UserIds();

    public async Task<T> AskAsync<T>(IObjectQuery query, CancellationToken cancel) =>
        await Scope.AskAsync<T>(await OpenAsync(cancel).ConfigureAwait(false), query, cancel).ConfigureAwait(false);

    /// <summary>Awaits a query. Returns the default value if a joined object has not arrived yet, or if this device has no key for the object.</summary>
    public static async Task<T?> OrDefaultAsync<T>(Task<T> query)
    {
        try
        {
            return await query.ConfigureAwait(false);
        }
        catch (HhsException notReady) when (notReady is ObjectNotHereException || AccessErrors.IsUnreadable(notReady.Why))
        {
            return default;
        }
    }

    public async Task ApplyAsync(IObjectCommand command, CancellationToken cancel) =>
        await (await OpenAsync(cancel).ConfigureAwait(false)).ApplyAsync(command, cancel).ConfigureAwait(false);

    /// <summary>Starts writes in call order, even if they must wait for the object to open and the caller does not await them.</summary>
    /// <returns>The task of the started write.</returns>
    public async Task<TWrite> InOrderAsync<TWrite>(Func<Task<TWrite>> begin, CancellationToken cancel) where TWrite : Task
    {
        Scope.AnnounceWrite();
        await _writeOrder.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            return await begin().ConfigureAwait(false);
        }
        finally
        {
            _writeOrder.Release();
        }
    }

    /// <summary>
    /// Writes an operation. Returns false if it is refused for the reason <paramref name="expectedRefusal"/>, and throws for any other reason.
    /// </summary>
    public async Task<bool> TryApplyAsync(IObjectCommand command, Reject expectedRefusal, CancellationToken cancel) =>
        await TryApplyAsync(await OpenAsync(cancel).ConfigureAwait(false), command, expectedRefusal, cancel).ConfigureAwait(false);

    /// <summary>Writes to an open object. Only such a write keeps its order if it is not awaited, because a name may need opening again.</summary>
    public static async Task<bool> TryApplyAsync(ObjectHandle target, IObjectCommand command, Reject expectedRefusal, CancellationToken cancel)
    {
        try
        {
            await target.ApplyAsync(command, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why == expectedRefusal)
        {
            return false;
        }
    }

    public async Task<string> InviteAsync(CancellationToken cancel) =>
        await (await OpenAsync(cancel).ConfigureAwait(false)).InviteAsync(cancel).ConfigureAwait(false);

    /// <summary>
    /// Joins the object of an invitation, and makes this collection's name refer to it.
    /// If the collection already has items, the call is refused unless they are copied, because they would disappear from view.
    /// </summary>
    /// <param name="invitation">The text of the invitation.</param>
    /// <param name="count">A query for the number of local items, which the join would hide.</param>
    /// <param name="part">The selection for a partial copy, or null for a full copy.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <param name="withItems">True to copy the local items into the joined object. If false, local items cause a refusal.</param>
    public async Task JoinAsync(string invitation, IObjectQuery count, string? part, CancellationToken cancel, bool withItems = false)
    {
        var parsed = ObjectInvitations.Read(invitation);
        if (parsed.TypeName == GroupType.Id) throw new HhsException(GroupMessages.InvitationIsToGroup);
        if (parsed.TypeName is { Length: > 0 } type && type != typeId && type != PrivateType.Id)
            throw HhsException.Invalid($"the invitation is to {TypeTitles.Of(type)}, and '{name}' is {TypeTitles.Of(typeId)}");
        bool isOther = (await OpenAsync(cancel).ConfigureAwait(false)).Id != parsed.Object;
        int localCount = isOther ? await OrDefaultAsync(AskAsync<int>(count, cancel)).ConfigureAwait(false) : 0;
        if (localCount == 0) await SwitchToAsync(parsed, part, cancel).ConfigureAwait(false);
        else if (withItems) await Scope.RunAsync(stop => objects.JoinWithItemsAsync(parsed, name, stop), cancel).ConfigureAwait(false);
        else throw new HhsException(new(RejectCode.InvalidOperation, DescribeHiddenData?.Invoke(localCount) ?? DescribeHiddenItems(localCount)));
    }

    /// <summary>Gives this collection's name to the object of an invitation. It neither opens nor creates a local object first.</summary>
    public Task SwitchToAsync(ObjectInvitation invitation, string? part, CancellationToken cancel) => Scope.RunAsync(async stop =>
    {
        var joined = await objects.JoinAsync(invitation, name, part, stop).ConfigureAwait(false);
        if (invitation.Link is null || part is not null || joined.Host.Runtime.Entrance is not { } entrance) return;
        await entrance.WaitForJoinAsync(joined, invitation.Link, stop).ConfigureAwait(false);
    }, cancel);

    private string DescribeHiddenItems(int localCount) =>
        $"'{name}' has {localCount} {(localCount == 1 ? "item" : "items")} of its own, which joining would hide: "
        + "let the other node join this one, or call JoinWithItemsAsync, which copies your items into the joined collection";

    /// <summary>
    /// Streams the collection's changes from now on. The collection's object may arrive later, or be replaced by a join.
    /// All data of the arriving object is then reported as a change.
    /// </summary>
    /// <param name="delta">Computes the reported change between two versions.</param>
    /// <param name="withAll">True to report all existing data first, as a change from the empty version.</param>
    /// <param name="cancel">Ends the stream.</param>
    /// <param name="from">With <paramref name="withAll"/>, the version from which the first change is computed instead.</param>
    /// <param name="onReplaced">Computes a last change from an object that has been replaced, or is null for none.</param>
    public async IAsyncEnumerable<T> ChangesAsync<T>(
        IObjectDelta delta, bool withAll, [EnumeratorCancellation] CancellationToken cancel,
        Position? from = null, Func<ObjectHandle, Task<T>>? onReplaced = null)
    {
        var named = await TargetAsync(cancel).ConfigureAwait(false);
        if (objects.IsServed(name)) delta = new ChangesWithAuthors(delta);
        while (true)
        {
            var (target, replaced) = named.Current;
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, replaced);
            target = RestrictToPrivate(target);
            var stream = withAll || target.TypeId.Length == 0
                ? target.ChangesAsync<object>(delta, from ?? Position.Empty, linked.Token)
                : target.SubscribeAsync<object>(delta, null, linked.Token);
            if (objects is ProtectedNames) stream = AfterCheckAsync(target, stream, linked.Token);
            await using var changes = stream.GetAsyncEnumerator(linked.Token);
            while (await NextAsync(changes, replaced, cancel).ConfigureAwait(false))
                yield return (T)ChangesWithAuthors.Unwrap(changes.Current, target);
            if (!replaced.IsCancellationRequested) yield break;
            if (onReplaced is not null) yield return await onReplaced(target).ConfigureAwait(false);
            (withAll, from) = (true, null);
        }
    }

    /// <summary>Streams batches of changes. The first batch has the changes since the given version, or all data if the version is null or empty.</summary>
    /// <remarks>
    /// With <c>startsAtOnce</c>, the first batch comes even if it is empty.
    /// With <c>takesBack</c>, a batch removes all data of an object that has been replaced.
    /// </remarks>
    public async IAsyncEnumerable<ChangeBatch<TChange>> BatchesAsync<TDelta, TChange>(
        IObjectDelta delta, string? version, Func<TDelta, IEnumerable<TChange>> read, bool startsAtOnce, [EnumeratorCancellation] CancellationToken cancel,
        bool takesBack = false)
    {
        cancel.ThrowIfCancellationRequested();
        var since = string.IsNullOrEmpty(version) ? Position.Empty : ItemVersions.Parse(version, Limits.PrevEntryHashesMax);
        if (since is null) throw new HhsException(new(RejectCode.InvalidOperation, $"'{Reject.Excerpt(version!)}' is not the version of a change batch"));
        var batches = new FormMessages.Batches(delta) { WithEmpty = startsAtOnce };
        var changes = ChangesAsync<(object?, Position?)>(batches, true, cancel, since, takesBack ? TakeBackAsync : null);
        await foreach (var (change, reached) in changes.ConfigureAwait(false))
        {
            if (change is null && !startsAtOnce) continue;
            startsAtOnce = false;
            since = reached ?? since;   // If the new version is unknown, keep the previous one. Resuming from it repeats changes, but misses none.
            var items = new List<TChange>();
            foreach (var item in change is null ? [] : read((TDelta)change))
            {
                items.Add(item);
                if (Scope.PauseAfter(items.Count) is { } pause) await pause.ConfigureAwait(false);
            }
            yield return new(items.ToArray(), string.Join('.', since.Select(ItemVersions.TextOf)));
        }

        async Task<(object?, Position?)> TakeBackAsync(ObjectHandle replaced)
        {
            var back = replaced.AskAsync<ObjectMessages.Changed>(new ObjectMessages.Since(delta, since), Position.Empty, cancel);
            since = Position.Empty;
            return ((await OrDefaultAsync(back).ConfigureAwait(false))?.Change, since);
        }
    }

    private async IAsyncEnumerable<object> AfterCheckAsync(
        ObjectHandle target, IAsyncEnumerable<object> changes, [EnumeratorCancellation] CancellationToken cancel)
    {
        await target.WhenHereAsync(cancel).ConfigureAwait(false);
        await objects.CheckAsync(name, target, cancel).ConfigureAwait(false);
        await foreach (object change in changes.ConfigureAwait(false)) yield return change;
    }

    private async Task<NameBinding> TargetAsync(CancellationToken cancel)
    {
        if (_target is { IsReleased: false } known) return known;
        var target = await Scope.RunAsync(stop => objects.OpenAsync(name, create, isPrivate, stop), cancel).ConfigureAwait(false);
        if (target.Current.Object.TypeId.Length > 0) await RestrictToPrivate(target.Current.Object).CheckPrivateAsync(cancel).ConfigureAwait(false);
        // Check the object's type, but accept any encrypted object. Its real type is hidden until this device has become a member and can decrypt it.
        // Likewise, a group has the type of its maps only once this device has its items.
        if (target.Current.Object.TypeId is { Length: > 0 } type and not (PrivateType.Id or GroupType.Id) && type != typeId)
        {
            if (await GroupWait.IsKnownGroupAsync(target.Current.Object, cancel).ConfigureAwait(false))
                throw HhsException.Invalid($"'{name}' is a group: open it with Groups.OpenAsync, and take the map from the group");
            if (type == GroupSpace.Id) throw HhsException.Invalid($"'{name}' is {TypeTitles.Of(type)}: open it with {GroupMessages.OpenAdvice}");
            string wanted = typeId[(typeId.IndexOf('/', StringComparison.Ordinal) + 1)..typeId.LastIndexOf('_')];
            throw HhsException.Invalid($"'{name}' is {TypeTitles.Of(type)}, not a {wanted}: take another name");
        }
        return _target = target;
    }

    // If the collection must be encrypted, returns a handle that refuses to work on an unencrypted object.
    // This is needed on each use, because a join can later give the collection's name to an unencrypted object.
    private ObjectHandle RestrictToPrivate(ObjectHandle target)
    {
        if (!isPrivate) return target;
        if (_privateHandle is { } known && known.Id == target.Id) return known;
        return _privateHandle = (View is null ? target : target.Through(View)).RequirePrivate();
    }

    private static async Task<bool> NextAsync<T>(IAsyncEnumerator<T> changes, CancellationToken replaced, CancellationToken cancel)
    {
        try
        {
            return await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (replaced.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }
}

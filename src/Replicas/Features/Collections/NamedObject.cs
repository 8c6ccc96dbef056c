using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Collections;

/// <summary>The object under a collection: the one that has its name, until an invitation gives the name to another.</summary>
/// <param name="name">The name.</param>
/// <param name="typeId">The object's type.</param>
/// <param name="create">Its create payload, by a seed.</param>
/// <param name="objects">Where it is found.</param>
/// <param name="isPrivate">Whether only members are to read it.</param>
internal sealed class NamedObject(string name, string typeId, Func<string, Literal.Map> create, INamedObjects objects, bool isPrivate = false)
{
    private readonly SemaphoreSlim _sending = new(1, 1);
    private NamedTarget? _target;
    private ObjectHandle? _private;

    /// <summary>The refusal of a join, by the number of things that it would hide; null for that of items.</summary>
    public Func<int, string>? Hidden { get; init; }

    public async Task<ObjectHandle> OpenAsync(CancellationToken cancel) => Of((await TargetAsync(cancel).ConfigureAwait(false)).Now.Object);

    public async Task<T> AskAsync<T>(IObjectQuery query, CancellationToken cancel) =>
        await (await OpenAsync(cancel).ConfigureAwait(false)).AskAsync<T>(query, null, cancel).ConfigureAwait(false);

    /// <summary>The answer to a question; the default for somebody else's object of which nothing has come yet, or no key.</summary>
    public static async Task<T?> OrDefaultAsync<T>(Task<T> question)
    {
        try
        {
            return await question.ConfigureAwait(false);
        }
        catch (HhsException early) when (early is ObjectNotHereException || early.Why == LocalObject.NotForUs)
        {
            return default;
        }
    }

    public async Task ApplyAsync(IObjectCommand command, CancellationToken cancel) =>
        await (await OpenAsync(cancel).ConfigureAwait(false)).ApplyAsync(command, cancel).ConfigureAwait(false);

    /// <summary>Begins writes in the order of their calls, also where they wait for the opening, and nobody awaits one before the next.</summary>
    /// <returns>The write, which is on its way.</returns>
    public async Task<TWrite> InOrderAsync<TWrite>(Func<Task<TWrite>> begin, CancellationToken cancel) where TWrite : Task
    {
        await _sending.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            return await begin().ConfigureAwait(false);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <summary>Writes an operation; false where it is refused for the reason given.</summary>
    public async Task<bool> TryApplyAsync(IObjectCommand command, Reject unless, CancellationToken cancel)
    {
        try
        {
            await ApplyAsync(command, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why == unless)
        {
            return false;
        }
    }

    public async Task<string> InviteAsync(CancellationToken cancel) =>
        await (await OpenAsync(cancel).ConfigureAwait(false)).InviteAsync(cancel).ConfigureAwait(false);

    /// <param name="invitation">The invitation.</param>
    /// <param name="count">How many items there are, which would be out of sight.</param>
    /// <param name="part">What of the object; null for all of it.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <param name="withItems">Whether those items are copied into the joined object. Otherwise they refuse the join.</param>
    public async Task JoinAsync(string invitation, IObjectQuery count, string? part, CancellationToken cancel, bool withItems = false)
    {
        var read = ObjectInvitations.Read(invitation);
        if (read.TypeName is { Length: > 0 } type && type != typeId && type != SealedType.Id)
            throw new HhsException(new(RejectCode.InvalidOperation, $"the invitation is to a {Reject.Excerpt(type)}, and '{name}' is a {typeId}"));
        bool isOther = (await OpenAsync(cancel).ConfigureAwait(false)).Id != read.Object;
        int own = isOther ? await OrDefaultAsync(AskAsync<int>(count, cancel)).ConfigureAwait(false) : 0;
        if (own == 0) await objects.JoinAsync(read, name, part, cancel).ConfigureAwait(false);
        else if (withItems) await objects.JoinWithItemsAsync(read, name, cancel).ConfigureAwait(false);
        else throw new HhsException(new(RejectCode.InvalidOperation, Hidden?.Invoke(own) ?? WhyNotJoined(own)));
    }

    private string WhyNotJoined(int own) => $"'{name}' has {own} {(own == 1 ? "item" : "items")} of its own, which joining would hide: "
        + "let the other node join this one, or call JoinWithItemsAsync, which copies your items into the joined collection";

    /// <summary>What changes from now on; of an object that comes later, or takes the name, all that it has is a change.</summary>
    /// <param name="delta">What to tell.</param>
    /// <param name="withAll">Whether all that is here already comes first, as a change from nothing.</param>
    /// <param name="cancel">Ends it.</param>
    /// <param name="from">With <paramref name="withAll"/>: only what has changed since this version comes first.</param>
    public async IAsyncEnumerable<T> ChangesAsync<T>(IObjectDelta delta, bool withAll, [EnumeratorCancellation] CancellationToken cancel, Position? from = null)
    {
        var named = await TargetAsync(cancel).ConfigureAwait(false);
        while (true)
        {
            var (target, left) = named.Now;
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, left);
            target = Of(target);
            var told = withAll || target.TypeId.Length == 0
                ? target.ChangesAsync<T>(delta, from ?? Position.Empty, either.Token)
                : target.SubscribeAsync<T>(delta, null, either.Token);
            await using var changes = told.GetAsyncEnumerator(either.Token);
            while (await NextAsync(changes, left, cancel).ConfigureAwait(false)) yield return changes.Current;
            if (!left.IsCancellationRequested) yield break;
            (withAll, from) = (true, null);
        }
    }

    /// <summary>What has changed since the version of a batch, or since nothing, and then each change.</summary>
    public async IAsyncEnumerable<ChangeBatch<TChange>> BatchesAsync<TTold, TChange>(
        IObjectDelta delta, string? version, Func<TTold, IEnumerable<TChange>> read, [EnumeratorCancellation] CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var since = string.IsNullOrEmpty(version) ? Position.Empty : ItemVersions.Parse(version, Limits.PrevEntryHashesMax);
        if (since is null) throw new HhsException(new(RejectCode.InvalidOperation, $"'{Reject.Excerpt(version!)}' is no version of a batch of changes"));
        await foreach (var (told, reached) in ChangesAsync<(object, Position?)>(new FormMessages.Batches(delta), true, cancel, since).ConfigureAwait(false))
        {
            since = reached ?? since;   // the version before repeats changes, and misses none
            yield return new([.. read((TTold)told)], string.Join('.', since.Select(ItemVersions.TextOf)));
        }
    }

    private async Task<NamedTarget> TargetAsync(CancellationToken cancel)
    {
        if (_target is { } known) return known;
        var target = await objects.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);
        if (target.Now.Object.TypeId.Length > 0) await Of(target.Now.Object).CheckPrivateAsync(cancel).ConfigureAwait(false);
        // What a private one is shows when this device is let in.
        if (target.Now.Object.TypeId is { Length: > 0 } type && type != typeId && type != SealedType.Id)
        {
            string wanted = typeId[(typeId.IndexOf('/', StringComparison.Ordinal) + 1)..typeId.LastIndexOf('_')];
            throw new HhsException(new(RejectCode.InvalidOperation, $"'{name}' is a {Reject.Excerpt(type)}, not a {wanted}: take another name"));
        }
        return _target = target;
    }

    // Others may give the name to an open object later.
    private ObjectHandle Of(ObjectHandle target)
    {
        if (!isPrivate) return target;
        if (_private is { } known && known.Id == target.Id) return known;
        return _private = target.OnlyPrivate();
    }

    private static async Task<bool> NextAsync<T>(IAsyncEnumerator<T> changes, CancellationToken left, CancellationToken cancel)
    {
        try
        {
            return await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (left.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }
}

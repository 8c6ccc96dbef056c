using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>The transactions, reads and review of <see cref="IReplicatedSpace{T}"/>. A derived class finds the space and its members.</summary>
internal abstract class TypedSpace<T> : IReplicatedSpace<T> where T : class
{
    private SpaceHandle? _space;

    /// <summary>Creates or finds the space. It is no error if the space was joined from another node and its data has not arrived yet.</summary>
    /// <exception cref="HhsException">The name of the space or of a member belongs to an object of another type.</exception>
    public abstract Task OpenAsync(CancellationToken cancel);

    public async Task<TransactionOutcome> TransactAsync(
        Action<T, Transaction> build, OnConflict onConflict = OnConflict.Review, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(build);
        _space?.Object.Host.Scope.AnnounceWrite();
        var (space, members) = await EnsureMembersAsync(cancel).ConfigureAwait(false);
        var transaction = new Transaction();
        build(Make(members), transaction);
        var puts = TypedPuts.Of(transaction);
        var outcome = await puts.SubmitAsync(async () =>
        {
            var prepared = await PrepareAsync(space, transaction, cancel).ConfigureAwait(false);
            return await space.TransactAsync(prepared, onConflict, cancel).ConfigureAwait(false);
        }).ConfigureAwait(false);
        ItemWarnings.WarnOnce(space.Object.Host, puts.Warning);
        return outcome;
    }

    public async Task<T> MembersAsync(CancellationToken cancel = default) => Make((await EnsureMembersAsync(cancel).ConfigureAwait(false)).Members);

    public async Task<TResult> ReadAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(read);
        var (space, _) = await EnsureMembersAsync(cancel).ConfigureAwait(false);
        var snapshot = await space.ReadAsync([], cancel).ConfigureAwait(false);
        return read(Make(new(snapshot.Members)), snapshot);
    }

    public async Task<IReadOnlyDictionary<string, long>> ReadAsync(Func<T, CountersMember> counters, CancellationToken cancel = default)
    {
        var (space, member) = await SelectMemberAsync(counters, cancel).ConfigureAwait(false);
        // Return early, because ReadAsync treats an empty list as a request for all members.
        if (member.Counters.Count == 0) return new Dictionary<string, long>(StringComparer.Ordinal);
        return (await space.ReadAsync([.. member.Counters.Values], cancel).ConfigureAwait(false)).ValuesOf(member);
    }

    public async Task<IReadOnlyDictionary<string, TItem>> ReadAsync<TItem>(Func<T, MapMember<TItem>> map, CancellationToken cancel = default)
        where TItem : notnull
    {
        var (space, member) = await SelectMemberAsync(map, cancel).ConfigureAwait(false);
        return (await space.ReadAsync([member.Record], cancel).ConfigureAwait(false)).ItemsOf(member);
    }

    public async Task<IReadOnlyList<TItem?>> ReadAsync<TItem>(Func<T, ListMember<TItem>> list, CancellationToken cancel = default) where TItem : notnull
    {
        var (space, member) = await SelectMemberAsync(list, cancel).ConfigureAwait(false);
        return (await space.ReadAsync([member.List], cancel).ConfigureAwait(false)).ItemsOf(member);
    }

    public async Task<IReadOnlyList<TItem?>> ReadAsync<TItem>(Func<T, LogMember<TItem>> log, CancellationToken cancel = default) where TItem : notnull
    {
        var (space, member) = await SelectMemberAsync(log, cancel).ConfigureAwait(false);
        return (await space.ReadAsync([member.Log], cancel).ConfigureAwait(false)).ItemsOf(member);
    }

    public async Task<IReadOnlyList<LostTransaction<T>>> ReviewAsync(int skip = 0, int most = 100, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(skip);
        ArgumentOutOfRangeException.ThrowIfNegative(most);
        var (space, _) = await EnsureMembersAsync(cancel).ConfigureAwait(false);
        var lost = await space.Object.AskAsync<ReviewMessages.Lost[]>(new ReviewMessages.GetLost(skip, most), null, cancel).ConfigureAwait(false);
        // Read the members again, so that they include every member that the result refers to.
        var members = await NamedMembers.OfAsync(space, cancel).ConfigureAwait(false);
        var names = members.All.ToDictionary(member => member.Id.ToString(), member => member.Name, StringComparer.Ordinal);
        var declared = Make(members);
        string own = await OwnAuthorAsync(space, cancel).ConfigureAwait(false);
        return lost.Select(each => new LostTransaction<T>(space, declared, each, ReasonOf(each.Account), each.Account.Author == own)).ToArray();

        string ReasonOf(Explanation account) => SpaceText.Reason(account, id => names.GetValueOrDefault(id, id));
    }

    public async IAsyncEnumerable<IReadOnlyList<LostTransaction<T>>> WatchReviewAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        var named = await GetNamedObjectAsync(cancel).ConfigureAwait(false);
        await foreach (var review in LiveQuery.RepeatAsync(ChangesAsync, TryReviewAsync, AreSame, cancel).ConfigureAwait(false)) yield return review;

        IAsyncEnumerable<object> ChangesAsync(CancellationToken stop) => named.ChangesAsync<object>(new ReviewMessages.Touched(), withAll: true, stop);

        static bool AreSame(IReadOnlyList<LostTransaction<T>> a, IReadOnlyList<LostTransaction<T>> b) =>
            a.Select(lost => (lost.Entry, lost.Reason, lost.Account.IsFinal)).SequenceEqual(b.Select(lost => (lost.Entry, lost.Reason, lost.Account.IsFinal)));
    }

    public async Task<string> InviteAsync(CancellationToken cancel = default)
    {
        // Add any missing members now, because the invited node cannot add them. In a cluster, this may be the first call that opens the space.
        await OpenAsync(cancel).ConfigureAwait(false);
        return await (await GetNamedObjectAsync(cancel).ConfigureAwait(false)).InviteAsync(cancel).ConfigureAwait(false);
    }

    public abstract Task JoinAsync(string invitation, CancellationToken cancel = default);

    public async Task<SpaceHandle> SpaceAsync(CancellationToken cancel = default)
    {
        var space = await HandleAsync(cancel).ConfigureAwait(false);
        try
        {
            await space.LoadCreateAsync(cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsNotSyncedYet(refused))
        {
            // The space has not arrived yet. Return the handle anyway, so that the caller can wait on it with WhenHereAsync.
        }
        return space;
    }

    protected abstract Task<CollectionObject> GetNamedObjectAsync(CancellationToken cancel);

    /// <summary>Returns the members of the space, after adding any declared members that are missing.</summary>
    protected abstract Task<NamedMembers> MembersOfAsync(SpaceHandle space, CancellationToken cancel);

    /// <summary>Returns the transaction to send in place of the one that the app has built.</summary>
    protected virtual ValueTask<Transaction> PrepareAsync(SpaceHandle space, Transaction transaction, CancellationToken cancel) => new(transaction);

    /// <summary>Returns an instance of the app's class for the members.</summary>
    protected abstract T Make(NamedMembers members);

    /// <summary>Returns the <see cref="Explanation.Author"/> of this device's transactions.</summary>
    protected abstract Task<string> OwnAuthorAsync(SpaceHandle space, CancellationToken cancel);

    // Looks up the space by its name on each call, because joining another node's space moves the name to that space.
    protected async Task<SpaceHandle> HandleAsync(CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var target = await (await GetNamedObjectAsync(cancel).ConfigureAwait(false)).OpenAsync(cancel).ConfigureAwait(false);
        return _space is { } known && known.Object == target ? known : _space = new(target, null);
    }

    protected static bool IsNotSyncedYet(HhsException refused) =>
        refused is ObjectNotHereException || refused.Why == NamedMemberMessages.NotCreator || AccessErrors.IsUnreadable(refused.Why);

    protected static string DescribeHiddenData(string name, int count) =>
        $"'{name}' has {count} transactions of its own, which joining would hide. Two spaces never merge: "
        + "let the other node join this one, join under another name, or start with an empty data folder";

    private async Task<IReadOnlyList<LostTransaction<T>>?> TryReviewAsync(CancellationToken cancel)
    {
        try
        {
            return await ReviewAsync(cancel: cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsNotSyncedYet(refused))
        {
            return null;   // There is no result yet. The query runs again when the space or its members arrive.
        }
    }

    private async Task<(SpaceHandle Space, TMember Member)> SelectMemberAsync<TMember>(Func<T, TMember> selector, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(selector);
        var (space, members) = await EnsureMembersAsync(cancel).ConfigureAwait(false);
        return (space, selector(Make(members)));
    }

    private async Task<(SpaceHandle Space, NamedMembers Members)> EnsureMembersAsync(CancellationToken cancel)
    {
        var space = await HandleAsync(cancel).ConfigureAwait(false);
        return (space, await MembersOfAsync(space, cancel).ConfigureAwait(false));
    }
}

using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Collections;

/// <summary>Implements <see cref="IReplicatedSpace{T}"/>: a named space with the members that a class declares.</summary>
/// <param name="name">The local name of the space.</param>
/// <param name="objects">Resolves the name to an object.</param>
/// <param name="ownKey">Returns the node's public key once the node is running.</param>
/// <param name="shape">The declared members.</param>
[RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
internal class ReplicatedSpace<T>(string name, INamedObjects objects, Func<CancellationToken, Task<PublicKey>> ownKey, SpaceShape<T> shape)
    : IReplicatedSpace<T> where T : class
{
    private CollectionObject? _named;
    private SpaceHandle? _space;

    /// <summary>Changes the default options of a new space; null to keep them.</summary>
    public Func<SpaceOptions, SpaceOptions>? Options { get; init; }

    /// <summary>
    /// Creates or finds the space, and adds the declared members that it lacks.
    /// It is no error if the space was joined from another node and its data has not arrived yet.
    /// </summary>
    /// <exception cref="HhsException">The name of the space or of a member belongs to an object of another type.</exception>
    public async Task OpenAsync(CancellationToken cancel)
    {
        try
        {
            await MembersAsync(cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsNotSyncedYet(refused))
        {
            // This is no error: the space and its members will arrive later from a peer.
        }
    }

    public async Task<TransactionOutcome> TransactAsync(
        Action<T, Transaction> build, OnConflict onConflict = OnConflict.Review, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(build);
        var (space, members) = await EnsureMembersAsync(cancel).ConfigureAwait(false);
        return await space.TransactAsync(transaction => build(shape.Make(members), transaction), onConflict, cancel).ConfigureAwait(false);
    }

    public async Task<T> MembersAsync(CancellationToken cancel = default) => shape.Make((await EnsureMembersAsync(cancel).ConfigureAwait(false)).Members);

    public async Task<TResult> ReadAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(read);
        var (space, _) = await EnsureMembersAsync(cancel).ConfigureAwait(false);
        var snapshot = await space.ReadAsync([], cancel).ConfigureAwait(false);
        return read(shape.Make(new(snapshot.Members)), snapshot);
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
        var declared = shape.Make(members);
        string own = (await ownKey(cancel).ConfigureAwait(false)).KeyId.ToString();
        return lost.Select(each => new LostTransaction<T>(space, declared, each, ReasonOf(each.Account), each.Account.Author == own)).ToArray();

        string ReasonOf(Explanation account) => SpaceText.Reason(account, id => names.GetValueOrDefault(id, id));
    }

    public async IAsyncEnumerable<IReadOnlyList<LostTransaction<T>>> WatchReviewAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        var named = await GetNamedObjectAsync(cancel).ConfigureAwait(false);
        await foreach (var review in LiveQuery.RepeatAsync(ChangesAsync, TryReviewAsync, AreSame, cancel).ConfigureAwait(false)) yield return review;

        IAsyncEnumerable<object> ChangesAsync(CancellationToken stop) => named.ChangesAsync<object>(new ReviewMessages.Touched(), withAll: true, stop);

        static bool AreSame(IReadOnlyList<LostTransaction<T>> a, IReadOnlyList<LostTransaction<T>> b) =>
            a.Select(lost => (lost.Entry, lost.Reason)).SequenceEqual(b.Select(lost => (lost.Entry, lost.Reason)));
    }

    public async Task<string> InviteAsync(CancellationToken cancel = default)
    {
        // Add any missing members now, because the invited node cannot add them. In a cluster, this may be the first call that opens the space.
        await OpenAsync(cancel).ConfigureAwait(false);
        return await (await GetNamedObjectAsync(cancel).ConfigureAwait(false)).InviteAsync(cancel).ConfigureAwait(false);
    }

    public async Task JoinAsync(string invitation, CancellationToken cancel = default)
    {
        if (ObjectInvitations.Read(invitation).TypeName == SealedType.Id)
            throw new HhsException(new(RejectCode.InvalidOperation, $"the invitation is to a private object, but the space '{name}' cannot be private"));
        await (await GetNamedObjectAsync(cancel).ConfigureAwait(false))
            .JoinAsync(invitation, new NamedMemberMessages.CountWrites(), null, cancel).ConfigureAwait(false);
    }

    public async Task<SpaceHandle> SpaceAsync(CancellationToken cancel = default)
    {
        var space = await HandleAsync(cancel).ConfigureAwait(false);
        try
        {
            await space.LoadCreateAsync(cancel).ConfigureAwait(false);
        }
        catch (ObjectNotHereException)
        {
            // The space has not arrived yet. Return the handle anyway, so that the caller can wait on it with WhenHereAsync.
        }
        return space;
    }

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
        return (space, selector(shape.Make(members)));
    }

    // Returns the space and its members, after adding any declared members that are missing.
    private async Task<(SpaceHandle Space, NamedMembers Members)> EnsureMembersAsync(CancellationToken cancel)
    {
        var space = await HandleAsync(cancel).ConfigureAwait(false);
        return (space, await shape.AddMissingAsync(space, cancel).ConfigureAwait(false));
    }

    // Looks up the space by its name on each call, because joining another node's space moves the name to that space.
    private async Task<SpaceHandle> HandleAsync(CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var target = await (await GetNamedObjectAsync(cancel).ConfigureAwait(false)).OpenAsync(cancel).ConfigureAwait(false);
        return _space is { } known && known.Object == target ? known : _space = new(target, null);
    }

    private async Task<CollectionObject> GetNamedObjectAsync(CancellationToken cancel)
    {
        if (_named is { } known) return known;
        var creator = await ownKey(cancel).ConfigureAwait(false);
        return _named = new(name, SpaceType.Id, seed => NewSpace.Create(seed, creator, Options), objects)
        {
            DescribeHiddenData = count => $"'{name}' has {count} transactions of its own, which joining would hide. Two spaces never merge: "
                + "let the other node join this one, join under another name, or start with an empty data folder",
        };
    }

    private static bool IsNotSyncedYet(HhsException refused) => refused is ObjectNotHereException || refused.Why == NamedMemberMessages.NotCreator;
}

using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Collections;

/// <summary>A space as a class of its members, which change together by transactions.</summary>
/// <remarks>
/// The node that created the space adds the members that are missing. At other nodes they come by sync. Until then a call that needs them throws
/// <see cref="HhsException"/>, which names them. Source: docs/shop.md.
/// </remarks>
/// <typeparam name="T">
/// A class whose constructor takes the members: <c>record Shop(MapMember&lt;Article&gt; Articles, CountersMember Stock)</c>. It is made anew for each call.
/// </typeparam>
public interface IReplicatedSpace<T> where T : class
{
    /// <summary>Does several things, all or none, where what is required holds; answers once that is durable.</summary>
    /// <param name="build">Called once: <c>(shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen")</c>.</param>
    /// <param name="onConflict">Its fate if a concurrent transaction wins against it.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="TransactionRefusedException">Something that is required does not hold here.</exception>
    /// <exception cref="HhsException">A member or a key's counter is not here yet, a limit is passed, or nothing could be stored.</exception>
    Task<TransactionOutcome> TransactAsync(Action<T, Transaction> build, OnConflict onConflict = OnConflict.Review, CancellationToken cancel = default);

    /// <summary>The same with <see cref="OnConflict.Review"/>.</summary>
    Task<TransactionOutcome> TransactAsync(Action<T, Transaction> build, CancellationToken cancel) => TransactAsync(build, OnConflict.Review, cancel);

    /// <summary>The members that the space has now, for use with the handle of <see cref="SpaceAsync"/>.</summary>
    Task<T> MembersAsync(CancellationToken cancel = default);

    /// <summary>Reads all members at one version: <c>(shop, now) => (now.ItemOf(shop.Articles, "pen"), now.ValueOf(shop.Stock, "pen"))</c>.</summary>
    Task<TResult> ReadAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default);

    /// <summary>The totals of one member by their keys: <c>shop => shop.Stock</c>.</summary>
    Task<IReadOnlyDictionary<string, long>> ReadAsync(Func<T, CountersMember> counters, CancellationToken cancel = default);

    /// <summary>The items of one map that can be read.</summary>
    Task<IReadOnlyDictionary<string, TItem>> ReadAsync<TItem>(Func<T, MapMember<TItem>> map, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>The items of one list; the type's default in place of one that cannot be read.</summary>
    Task<IReadOnlyList<TItem?>> ReadAsync<TItem>(Func<T, ListMember<TItem>> list, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>The items of one log; the type's default in place of one that cannot be read.</summary>
    Task<IReadOnlyList<TItem?>> ReadAsync<TItem>(Func<T, LogMember<TItem>> log, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>The rolled-back transactions of all nodes that have <see cref="OnConflict.Review"/> and no answer yet, in the settled order.</summary>
    /// <param name="skip">How many to leave out at the beginning.</param>
    /// <param name="most">How many at most.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<IReadOnlyList<LostTransaction<T>>> ReviewAsync(int skip = 0, int most = 100, CancellationToken cancel = default);

    /// <summary>The first 100 of the review: now, and whenever they differ, until cancelled or the node stops.</summary>
    /// <remarks>It waits for missing members, and follows a join.</remarks>
    IAsyncEnumerable<IReadOnlyList<LostTransaction<T>>> WatchReviewAsync(CancellationToken cancel = default);

    /// <summary>An invitation for another node's <see cref="JoinAsync"/>. Anybody who has it can read and write.</summary>
    /// <exception cref="HhsException">Nobody could reach the space by it.</exception>
    Task<string> InviteAsync(CancellationToken cancel = default);

    /// <summary>Takes part in another node's space from now on, also after restarts. It comes when a peer that has it is connected.</summary>
    /// <exception cref="HhsException">It is no invitation to a space, or the space that is here has transactions, which joining would hide.</exception>
    Task JoinAsync(string invitation, CancellationToken cancel = default);

    /// <summary>The space under it: seals, changes, explanations, its id and status.</summary>
    Task<SpaceHandle> SpaceAsync(CancellationToken cancel = default);
}

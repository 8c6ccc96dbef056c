using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>Items of an app's own type to which everybody appends and nobody changes anything: events, messages, an audit trail.</summary>
/// <remarks>
/// What is appended comes after all that its author knew. What two people append at the same time stands in one order everywhere, so an item can come before
/// one that was here already. Errors are those of <see cref="IReplicatedMap{T}"/>. Source: docs/types/collections.md.
/// </remarks>
/// <typeparam name="T">The type of the items: what System.Text.Json writes and reads.</typeparam>
public interface IReplicatedLog<T> where T : notnull
{
    /// <summary>Appends an item; answers its id.</summary>
    Task<ContentHash> AppendAsync(T item, CancellationToken cancel = default);

    /// <summary>Appends any number of items, in their order.</summary>
    Task AppendRangeAsync(IEnumerable<T> items, CancellationToken cancel = default);

    /// <summary>Number of items.</summary>
    Task<int> CountAsync(CancellationToken cancel = default);

    /// <summary>The items in order, or a part of them.</summary>
    /// <param name="skip">How many to leave out at the beginning.</param>
    /// <param name="take">How many at most.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<IReadOnlyList<LogItem<T>>> ReadAsync(int skip = 0, int take = int.MaxValue, CancellationToken cancel = default);

    /// <summary>What is appended, here or elsewhere, from now on until cancelled.</summary>
    /// <param name="withAll">Whether all items that are here already come first.</param>
    /// <param name="cancel">Ends it.</param>
    IAsyncEnumerable<LogItem<T>> ChangesAsync(bool withAll = false, CancellationToken cancel = default);

    /// <inheritdoc cref="IReplicatedMap{T}.ChangesSinceAsync"/>
    IAsyncEnumerable<ChangeBatch<LogItem<T>>> ChangesSinceAsync(string? version, CancellationToken cancel = default) => throw new NotSupportedException();

    /// <summary>An invitation for somebody else's <see cref="JoinAsync"/>, see <see cref="IReplicatedMap{T}.InviteAsync"/>.</summary>
    Task<string> InviteAsync(CancellationToken cancel = default);

    /// <summary>Takes part in somebody else's log from now on, see <see cref="IReplicatedMap{T}.JoinAsync"/>.</summary>
    Task JoinAsync(string invitation, CancellationToken cancel = default);

    /// <summary>Joins, and appends the items of this log to the joined one, see <see cref="IReplicatedMap{T}.JoinWithItemsAsync"/>.</summary>
    Task JoinWithItemsAsync(string invitation, CancellationToken cancel = default) => throw new NotSupportedException("this log copies no items");

    /// <summary>Takes the end of somebody else's log, such as <c>last 100</c>, and keeps it up, see <see cref="IReplicatedMap{T}.JoinPartAsync"/>.</summary>
    /// <remarks>Items keep their numbers: <see cref="CountAsync"/> counts those that are not here, too.</remarks>
    Task JoinPartAsync(string invitation, string part, CancellationToken cancel = default) => throw new NotSupportedException("this log takes no parts");

    /// <summary>The log under it: its id, entries and status.</summary>
    Task<LogHandle> LogAsync(CancellationToken cancel = default);
}

/// <summary>An item of a log.</summary>
/// <param name="Id">Its id: the entry that appended it.</param>
/// <param name="Index">Its index.</param>
/// <param name="Item">The item; the type's default where it cannot be read.</param>
/// <param name="Author">Key id of who appended it; null in a log without an authority.</param>
public sealed record LogItem<T>(ContentHash Id, int Index, T? Item, string? Author)
{
    /// <summary>Why the item cannot be read; null if it can.</summary>
    public string? Problem { get; init; }
}

using Hhs.Actors.Objects;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated list.</summary>
public sealed class SequenceHandle(ObjectHandle handle) : TypedHandle<SequenceDelta>(handle)
{
    /// <summary>Returns a handle that reads and writes the list at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public SequenceHandle At(Position version) => new(Object.At(version));

    /// <summary>
    /// Inserts any number of items before an index, and returns the hash of the last entry written. To append, pass the item count as the index.
    /// </summary>
    /// <remarks>
    /// One operation holds up to 1,024 items. Larger inputs are split into operations whose items stay adjacent.
    /// If an operation fails, the earlier operations stay stored.
    /// </remarks>
    public Task<ContentHash> InsertAsync(int index, params IReadOnlyList<Literal> items) => InsertAsync(index, items, CancellationToken.None);

    /// <inheritdoc cref="InsertAsync(int, IReadOnlyList{Literal})"/>
    public Task<ContentHash> InsertAsync(int index, IReadOnlyList<Literal> items, CancellationToken cancel) =>
        InsertAsync(index, items, (_, operation) => Object.ApplyAsync(operation, cancel));

    /// <summary>
    /// Inserts items, split into as many operations as needed.
    /// It calls <paramref name="write"/> to write each operation, so that the caller can track what was written.
    /// </summary>
    internal async Task<ContentHash> InsertAsync(int index, IReadOnlyList<Literal> items, Func<Literal[], IObjectCommand, Task<ContentHash>> write)
    {
        ContentHash entry = default;
        int length = 0;
        foreach (var part in PayloadSplitter.Split(ArgumentChecks.CopyNotNull(items), SequencePayloads.ItemsMax))
        {
            IObjectCommand insert = length == 0
                ? new SequenceMessages.Insert(index, part)
                : new ObjectMessages.Operation(SequencePayloads.InsertBehind(new(entry, length - 1), part));
            entry = await write(part, insert).ConfigureAwait(false);
            length = part.Length;
        }
        return entry;
    }

    /// <summary>Deletes <paramref name="count"/> items, starting at an index.</summary>
    /// <remarks>It writes several entries if the items come from more than 1,024 inserts, or from more than 64 separate ranges of one insert.</remarks>
    public async Task DeleteAsync(int index, int count, CancellationToken cancel = default)
    {
        Object.Host.Scope.AnnounceWrite();
        // Resolve the indices to item ids first, so that concurrent inserts cannot shift the range.
        var parts = await Object.AskAsync<IReadOnlyList<Literal.Map>>(new SequenceMessages.PlanDelete(index, count), null, cancel).ConfigureAwait(false);
        foreach (var part in parts) await Object.ApplyAsync(new ObjectMessages.Operation(part), cancel).ConfigureAwait(false);
    }

    /// <summary>Moves one item in front of the item that is now at index <paramref name="before"/>. To move it to the end, pass the item count.</summary>
    public Task<ContentHash> MoveAsync(int from, int before, CancellationToken cancel = default) =>
        Object.ApplyAsync(new SequenceMessages.Move(from, before), cancel);

    /// <summary>Returns a buffer for rapid edits. Adjacent items that are inserted without a pause become one entry.</summary>
    /// <param name="pause">The idle time after which edits are written; null for 300 ms. Continuous edits are written after ten times as long.</param>
    public SequenceTyping Typing(TimeSpan? pause = null) => new(this, pause);

    /// <summary>Returns the items in order.</summary>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<Literal>> ItemsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<Literal>>(new SequenceMessages.GetItems(), at, cancel);

    /// <summary>Returns the author of each item, in list order. Moving an item does not change its author.</summary>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is a partial copy, or the version is not known locally.</exception>
    public Task<IReadOnlyList<Authorship>> AuthorsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.QueryHistoryAsync<IReadOnlyList<Authorship>>(now => new HistoryMessages.ListAuthors(now), at, cancel);
}

using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;

namespace Hhs.Actors.Node;

/// <summary>A replicated list.</summary>
public sealed partial class SequenceHandle(ObjectHandle handle) : TypedHandle<SequenceDelta>(handle)
{
    /// <summary>The list as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public SequenceHandle At(Position version) => new(Object.At(version));

    /// <summary>Inserts any number of items before an index; the count for the end.</summary>
    /// <remarks>
    /// An operation holds 1,024 items. More items make several, each right behind the one before, and the last one's entry is answered.
    /// If one fails, those before it are stored.
    /// </remarks>
    public Task<ContentHash> InsertAsync(int index, params IReadOnlyList<Literal> items) => InsertAsync(index, items, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public Task<ContentHash> InsertAsync(int index, IReadOnlyList<Literal> items, CancellationToken cancel) =>
        InsertAsync(index, items, (_, operation) => Object.ApplyAsync(operation, cancel));

    /// <summary>The same for who wants to know of each part.</summary>
    internal async Task<ContentHash> InsertAsync(int index, IReadOnlyList<Literal> items, Func<Literal[], IObjectCommand, Task<ContentHash>> write)
    {
        ContentHash entry = default;
        int length = 0;
        foreach (var part in PayloadSplitter.Of(Given.Items(items), SequencePayloads.ItemsMax))
        {
            IObjectCommand insert = length == 0
                ? new SequenceMessages.Insert(index, part)
                : new ObjectMessages.Operation(SequencePayloads.InsertBehind(new(entry, length - 1), part));
            entry = await write(part, insert).ConfigureAwait(false);
            length = part.Length;
        }
        return entry;
    }

    /// <summary>Deletes items.</summary>
    public async Task DeleteAsync(int index, int count, CancellationToken cancel = default)
    {
        // The items are named first, so what others insert meanwhile shifts nothing.
        var parts = await Object.AskAsync<IReadOnlyList<Literal.Map>>(new SequenceMessages.PlanDelete(index, count), null, cancel).ConfigureAwait(false);
        foreach (var part in parts) await Object.ApplyAsync(new ObjectMessages.Operation(part), cancel).ConfigureAwait(false);
    }

    /// <summary>Moves one item so that it is before what has an index now; the count for the end.</summary>
    public Task<ContentHash> MoveAsync(int from, int before, CancellationToken cancel = default) =>
        Object.ApplyAsync(new SequenceMessages.Move(from, before), cancel);

    /// <summary>For changes that follow one another quickly: items that are inserted in one go become one entry.</summary>
    /// <param name="pause">How long nothing is changed before it is written; null for 300 ms. What never pauses is written after ten times as long.</param>
    public SequenceTyping Typing(TimeSpan? pause = null) => new(this, pause);

    /// <summary>The items in order.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<Literal>> ItemsAsync([Optional] Position? at, CancellationToken cancel) =>
        Object.AskAsync<IReadOnlyList<Literal>>(new SequenceMessages.GetItems(), at, cancel);

    /// <summary>The author of each item, in the order of the items. An item that was moved keeps its author.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or the version is not.</exception>
    public Task<IReadOnlyList<Authorship>> AuthorsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskOfHistoryAsync<IReadOnlyList<Authorship>>(now => new HistoryMessages.ListAuthors(now), at, cancel);
}

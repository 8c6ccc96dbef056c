using Hhs.Actors.Objects;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Buffers one person's rapid edits to a list. Adjacent items that are inserted without a pause are written as one entry.</summary>
/// <remarks>
/// Items that are deleted while still in the buffer are never written.
/// As with <see cref="TextTyping"/>, you need not await the calls, and each task completes when its edit is stored.
/// Indices refer to the result of <see cref="ItemsAsync"/>.
/// </remarks>
public sealed class SequenceTyping : IAsyncDisposable
{
    private readonly SequenceHandle _list;
    private readonly ItemBuffer _buffer;

    internal SequenceTyping(SequenceHandle list, TimeSpan? pause) => (_list, _buffer) = (list, new(list, pause));

    /// <summary>Inserts items before an index.</summary>
    /// <exception cref="HhsException">The insert is refused, together with the other inserts of its batch.</exception>
    public Task InsertAsync(int index, params IReadOnlyList<Literal> items)
    {
        var inserted = ArgumentChecks.CopyNotNull(items);
        ArgumentOutOfRangeException.ThrowIfZero(inserted.Length, nameof(items));
        return _buffer.InsertAsync(index, inserted);
    }

    /// <summary>Deletes <paramref name="count"/> items, starting at an index.</summary>
    /// <exception cref="HhsException">The deletion is refused, together with the other deletions of its batch.</exception>
    public Task DeleteAsync(int index, int count) => _buffer.DeleteAsync(index, count);

    /// <summary>
    /// Writes the buffered edits, and returns the items in order. If an edit is refused, this call still succeeds without that edit.
    /// The error is reported by the task that the edit's own call returned.
    /// </summary>
    public async Task<IReadOnlyList<Literal>> ItemsAsync(CancellationToken cancel = default)
    {
        await SaveAsync().WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _list.ItemsAsync(cancel: cancel).ConfigureAwait(false);
    }

    /// <summary>Writes the buffered edits, and completes when they are stored.</summary>
    public Task SaveAsync() => _buffer.SaveAsync();

    /// <summary>Writes the buffered edits.</summary>
    public ValueTask DisposeAsync() => new(SaveAsync());

    private sealed class ItemBuffer(SequenceHandle list, TimeSpan? pause) : EditBuffer<Literal>(list.Object, pause)
    {
        protected override int SizeMax => PayloadSplitter.BytesMax;

        // An entry has a byte limit and a limit on the number of items.
        // Each item counts as at least BytesMax / ItemsMax bytes, so staying within the byte limit also enforces the item limit.
        protected override int SizeOf(IEnumerable<Literal> units) =>
            units.Sum(item => Math.Max(JsonText.Write(item).Length + 1, PayloadSplitter.BytesMax / SequencePayloads.ItemsMax));

        protected override Literal.Map WithUnits(Literal.Map plan, List<Literal> units) => plan.With("items", new Literal.Array([.. units]));

        protected override IObjectQuery PlanInsert(int index, IReadOnlyList<Literal> units) => new SequenceMessages.PlanInsert(index, units);

        protected override IObjectQuery PlanDelete(int index, int count) => new SequenceMessages.PlanDelete(index, count);

        protected override Task InsertUnbufferedAsync(int index, IReadOnlyList<Literal> units) => list.InsertAsync(index, units, CancellationToken.None);
    }
}

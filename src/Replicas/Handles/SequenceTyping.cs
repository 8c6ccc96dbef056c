using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;

namespace Hhs.Actors.Node;

/// <summary>Changes that one person makes in one list. Items that are inserted in one go are written as one entry.</summary>
/// <remarks>
/// Items that are inserted and deleted again at once are not written at all.
/// As <see cref="TextTyping"/>: calls need not be awaited, each is complete when it is stored, and indices are those of <see cref="ItemsAsync"/>.
/// </remarks>
public sealed class SequenceTyping : IAsyncDisposable
{
    private readonly SequenceHandle _list;
    private readonly Strokes _strokes;

    internal SequenceTyping(SequenceHandle list, TimeSpan? pause) => (_list, _strokes) = (list, new(list, pause));

    /// <summary>Inserts items before an index.</summary>
    /// <exception cref="HhsException">It is refused, with all that was inserted in one go with it.</exception>
    public Task InsertAsync(int index, params IReadOnlyList<Literal> items)
    {
        var inserted = Given.Items(items);
        ArgumentOutOfRangeException.ThrowIfZero(inserted.Length, nameof(items));
        return _strokes.InsertAsync(index, inserted);
    }

    /// <summary>Deletes items.</summary>
    /// <exception cref="HhsException">It is refused, with all that was deleted in one go with it.</exception>
    public Task DeleteAsync(int index, int count) => _strokes.DeleteAsync(index, count);

    /// <summary>Writes what waits, and answers the items in order. What was refused is not among them; whoever inserted it has been told.</summary>
    public async Task<IReadOnlyList<Literal>> ItemsAsync(CancellationToken cancel = default)
    {
        await SaveAsync().WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _list.ItemsAsync(cancel: cancel).ConfigureAwait(false);
    }

    /// <summary>Writes what waits; done when it is stored.</summary>
    public Task SaveAsync() => _strokes.SaveAsync();

    /// <summary>Writes what waits.</summary>
    public ValueTask DisposeAsync() => new(SaveAsync());

    private sealed class Strokes(SequenceHandle list, TimeSpan? pause) : Typing<Literal>(list.Object, pause)
    {
        protected override int SizeMax => PayloadSplitter.BytesMax;

        // An entry has room for so many bytes and so many items. So a small item counts as its share of the bytes.
        protected override int SizeOf(IEnumerable<Literal> units) =>
            units.Sum(item => Math.Max(JsonText.Write(item).Length + 1, PayloadSplitter.BytesMax / SequencePayloads.ItemsMax));

        protected override Literal.Map With(Literal.Map plan, List<Literal> units) => plan.With("items", new Literal.Array([.. units]));

        protected override IObjectQuery PlanInsert(int index, IReadOnlyList<Literal> units) => new SequenceMessages.PlanInsert(index, units);

        protected override IObjectQuery PlanDelete(int index, int count) => new SequenceMessages.PlanDelete(index, count);

        protected override Task InsertAtOnceAsync(int index, IReadOnlyList<Literal> units) => list.InsertAsync(index, units, CancellationToken.None);
    }
}

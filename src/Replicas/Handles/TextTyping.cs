using Hhs.Actors.Objects;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Buffers one person's keystrokes in a text. Text that is typed without a pause is written as one entry.</summary>
/// <remarks>
/// Text that is deleted while still in the buffer is never written.
/// You need not await the calls: they run in order, and each task completes when its keystroke is stored.
/// Indices refer to the result of <see cref="TextAsync"/>.
/// Only one contiguous range is buffered, so a keystroke elsewhere first writes the buffered text.
/// </remarks>
public sealed class TextTyping : IAsyncDisposable
{
    private readonly TextHandle _text;
    private readonly CharBuffer _buffer;

    internal TextTyping(TextHandle text, TimeSpan? pause) => (_text, _buffer) = (text, new(text, pause));

    /// <summary>Inserts text before an index.</summary>
    /// <exception cref="HhsException">The insert is refused, together with the other keystrokes of its batch.</exception>
    public Task InsertAsync(int index, string text)
    {
        ArgumentException.ThrowIfNullOrEmpty(text);
        return _buffer.InsertAsync(index, text.ToCharArray());
    }

    /// <summary>Deletes <paramref name="count"/> code units, starting at an index.</summary>
    /// <exception cref="HhsException">The deletion is refused, together with the other deletions of its batch.</exception>
    public Task DeleteAsync(int index, int count) => _buffer.DeleteAsync(index, count);

    /// <summary>
    /// Writes the buffered keystrokes, and returns the whole text.
    /// If a keystroke is refused, this call still succeeds without that keystroke.
    /// The error is reported by the task that the keystroke's own call returned.
    /// </summary>
    public async Task<string> TextAsync(CancellationToken cancel = default)
    {
        await SaveAsync().WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _text.TextAsync(cancel: cancel).ConfigureAwait(false);
    }

    /// <summary>Writes the buffered keystrokes, and completes when they are stored.</summary>
    public Task SaveAsync() => _buffer.SaveAsync();

    /// <summary>Writes the buffered keystrokes.</summary>
    public ValueTask DisposeAsync() => new(SaveAsync());

    private sealed class CharBuffer(TextHandle text, TimeSpan? pause) : EditBuffer<char>(text.Object, pause)
    {
        protected override int SizeMax => TextPayloads.UnitsMax;

        protected override int SizeOf(IEnumerable<char> units) => units.Count();

        protected override bool CanSplit(List<char> units, int at) => at == 0 || at == units.Count || !char.IsLowSurrogate(units[at]);

        protected override Literal.Map WithUnits(Literal.Map plan, List<char> units) => plan.With("text", new string([.. units]));

        protected override IObjectQuery PlanInsert(int index, IReadOnlyList<char> units) => new TextMessages.PlanInsert(index, new([.. units]));

        protected override IObjectQuery PlanDelete(int index, int count) => new TextMessages.PlanDelete(index, count);

        protected override Task InsertUnbufferedAsync(int index, IReadOnlyList<char> units) => text.InsertAsync(index, new([.. units]), CancellationToken.None);
    }
}

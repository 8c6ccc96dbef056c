using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

/// <summary>Keystrokes of one person in one text. Text that is typed in one go is written as one entry.</summary>
/// <remarks>
/// Text that is typed and taken back at once is not written at all.
/// Calls need not be awaited: they are done in order, and each is complete when its keystroke is stored. Indices are those of <see cref="TextAsync"/>.
/// Only one stretch waits: a keystroke elsewhere writes what was typed before.
/// </remarks>
public sealed class TextTyping : IAsyncDisposable
{
    private readonly TextHandle _text;
    private readonly Strokes _strokes;

    internal TextTyping(TextHandle text, TimeSpan? pause) => (_text, _strokes) = (text, new(text, pause));

    /// <summary>Inserts text before an index.</summary>
    /// <exception cref="HhsException">It is refused, with all that was typed in one go with it.</exception>
    public Task InsertAsync(int index, string text)
    {
        ArgumentException.ThrowIfNullOrEmpty(text);
        return _strokes.InsertAsync(index, text.ToCharArray());
    }

    /// <summary>Deletes a part.</summary>
    /// <exception cref="HhsException">It is refused, with all that was deleted in one go with it.</exception>
    public Task DeleteAsync(int index, int count) => _strokes.DeleteAsync(index, count);

    /// <summary>Writes what waits, and answers the whole text. What was refused is not in it; whoever typed it has been told.</summary>
    public async Task<string> TextAsync(CancellationToken cancel = default)
    {
        await SaveAsync().WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _text.TextAsync(cancel: cancel).ConfigureAwait(false);
    }

    /// <summary>Writes what waits; done when it is stored.</summary>
    public Task SaveAsync() => _strokes.SaveAsync();

    /// <summary>Writes what waits.</summary>
    public ValueTask DisposeAsync() => new(SaveAsync());

    private sealed class Strokes(TextHandle text, TimeSpan? pause) : Typing<char>(text.Object, pause)
    {
        protected override int SizeMax => TextPayloads.UnitsMax;

        protected override int SizeOf(IEnumerable<char> units) => units.Count();

        protected override bool CanPart(List<char> units, int at) => at == 0 || at == units.Count || !char.IsLowSurrogate(units[at]);

        protected override Literal.Map With(Literal.Map plan, List<char> units) => plan.With("text", new string([.. units]));

        protected override IObjectQuery PlanInsert(int index, IReadOnlyList<char> units) => new TextMessages.PlanInsert(index, new([.. units]));

        protected override IObjectQuery PlanDelete(int index, int count) => new TextMessages.PlanDelete(index, count);

        protected override Task InsertAtOnceAsync(int index, IReadOnlyList<char> units) => text.InsertAsync(index, new([.. units]), CancellationToken.None);
    }
}

using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

/// <summary>A replicated text. Indices count UTF-16 units, as those of a string do.</summary>
public sealed partial class TextHandle(ObjectHandle handle) : TypedHandle<TextDelta>(handle)
{
    /// <summary>The text as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public TextHandle At(Position version) => new(Object.At(version));

    /// <summary>Inserts text of any length before an index; the length for the end.</summary>
    /// <remarks>
    /// An operation holds 65,536 units. A longer text makes several, each right behind the one before, and the last one's entry is answered.
    /// If one fails, those before it are stored.
    /// </remarks>
    public Task<ContentHash> InsertAsync(int index, string text, CancellationToken cancel = default) =>
        InsertAsync(index, text, (_, operation) => Object.ApplyAsync(operation, cancel));

    /// <summary>The same for who wants to know of each part.</summary>
    internal async Task<ContentHash> InsertAsync(int index, string text, Func<string, IObjectCommand, Task<ContentHash>> write)
    {
        ContentHash entry = default;
        int length = 0;
        foreach (string part in PayloadSplitter.Of(Given.NotNull(text)))
        {
            IObjectCommand insert = length == 0
                ? new TextMessages.Insert(index, part)
                : new ObjectMessages.Operation(TextPayloads.InsertBehind(new(entry, length - 1), part));
            entry = await write(part, insert).ConfigureAwait(false);
            length = part.Length;
        }
        return entry;
    }

    /// <summary>Deletes a part.</summary>
    public async Task DeleteAsync(int index, int count, CancellationToken cancel = default)
    {
        // The units are named first, so what others insert meanwhile shifts nothing.
        foreach (var part in await Object.AskAsync<IReadOnlyList<Literal.Map>>(new TextMessages.PlanDelete(index, count), null, cancel).ConfigureAwait(false))
            await Object.ApplyAsync(new ObjectMessages.Operation(part), cancel).ConfigureAwait(false);
    }

    /// <summary>For keystrokes: what is typed in one go becomes one entry.</summary>
    /// <param name="pause">How long nobody types before it is written; null for 300 ms. Somebody who never pauses is written after ten times as long.</param>
    public TextTyping Typing(TimeSpan? pause = null) => new(this, pause);

    /// <summary>The whole text.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<string> TextAsync([Optional] Position? at, CancellationToken cancel) => Object.AskAsync<string>(new TextMessages.GetText(), at, cancel);

    /// <summary>A cursor that stays where it is in the text when others edit it.</summary>
    /// <param name="index">Where it is now.</param>
    /// <param name="stickToNext">Whether what is typed at it comes before it.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<SequenceCursor> CursorAsync(int index, [Optional] bool stickToNext, CancellationToken cancel) =>
        Object.AskAsync<SequenceCursor>(new TextMessages.CursorAt(index, stickToNext), null, cancel);

    /// <summary>Where a cursor is now.</summary>
    public Task<int> IndexOfAsync(SequenceCursor cursor, CancellationToken cancel = default) =>
        Object.AskAsync<int>(new TextMessages.IndexOf(cursor), null, cancel);

    /// <summary>Where a cursor is now; null while its character has yet to arrive.</summary>
    public async Task<int?> FindAsync(SequenceCursor cursor, CancellationToken cancel = default) =>
        (await FindAllAsync([cursor], cancel).ConfigureAwait(false))[0];

    /// <summary>The authors of the text, part by part from its beginning.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or the version is not.</exception>
    public Task<IReadOnlyList<TextAuthorship>> AuthorsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskOfHistoryAsync<IReadOnlyList<TextAuthorship>>(now => new HistoryMessages.TextAuthors(now), at, cancel);

    /// <summary>Writes what somebody has typed into an editor, at the version that the editor shows, and answers what others have changed meanwhile.</summary>
    /// <param name="shown">The version that the editor shows; <see cref="Position.Empty"/> at first, which answers the whole text.</param>
    /// <param name="typed">Splices by ascending index in the text at that version; none to ask for changes only.</param>
    /// <param name="length">
    /// The length of that text in the editor, as a check; null for no check. A version of a private text grows when a missing key arrives.
    /// If the length differs, typed splices are refused. Without any, the answer replaces the whole text.
    /// </param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The write is refused. If a splice does not fit the text, or a right is missing, nothing is written.</exception>
    public Task<TextEdit> EditAsync(Position shown, IReadOnlyList<TextSplice> typed, int? length = null, CancellationToken cancel = default)
    {
        var splices = Given.Items(typed);
        foreach (var splice in splices) Given.NotNull(splice.Inserted, nameof(typed));
        return EditAsync(Given.NotNull(shown), splices, length, mark: null, cancel);
    }

    /// <summary>The same with the random part of the entries' stamp: a second call with that mark writes nothing twice.</summary>
    internal Task<TextEdit> EditAsync(Position shown, IReadOnlyList<TextSplice> typed, int? length, string? mark, CancellationToken cancel) =>
        new EditorSync(Object).EditAsync(shown, typed, length, mark, cancel);

    /// <summary>The same of many, in one version.</summary>
    internal async Task<int?[]> FindAllAsync(SequenceCursor[] cursors, CancellationToken cancel)
    {
        var indices = await Object.AskAsync<IReadOnlyList<int>>(new EditMessages.Find(cursors), null, cancel).ConfigureAwait(false);
        return [.. indices.Select(index => index < 0 ? (int?)null : index)];
    }
}

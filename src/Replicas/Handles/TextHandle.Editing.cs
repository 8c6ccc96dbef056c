using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

public sealed partial class TextHandle
{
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
    internal async Task<TextEdit> EditAsync(Position shown, IReadOnlyList<TextSplice> typed, int? length, string? mark, CancellationToken cancel)
    {
        if (Object.TypeId.Length > 0) ObjectHandle.RequireType(Id, Object.TypeId, TextType.Id);
        if (length is { } expected && shown.Count > 0
            && await Object.AskAsync<int>(new EditMessages.GetLength(), shown, cancel).ConfigureAwait(false) != expected)
        {
            if (typed.Count > 0) throw new HhsException(new(RejectCode.Declined, "the editor shows another text than its version has: open it again"));
            var (all, now) = await SinceAsync(Position.Empty, wasFrontier: false, cancel).ConfigureAwait(false);
            return new(shown, now, [new(0, expected, string.Concat(all.Select(splice => splice.Inserted)))]);
        }
        var written = typed.Count == 0 ? shown : await WriteGrantedAsync(shown, typed, mark, cancel).ConfigureAwait(false);
        var (splices, version) = await SinceAsync(written, wasFrontier: typed.Count == 0, cancel).ConfigureAwait(false);
        return new(written, version, splices);
    }

    /// <summary>Where a cursor is now; null while its character has yet to arrive.</summary>
    public async Task<int?> FindAsync(SequenceCursor cursor, CancellationToken cancel = default) =>
        (await FindAllAsync([cursor], cancel).ConfigureAwait(false))[0];

    /// <summary>The same of many, in one version.</summary>
    internal async Task<int?[]> FindAllAsync(SequenceCursor[] cursors, CancellationToken cancel)
    {
        var indices = await Object.AskAsync<IReadOnlyList<int>>(new EditMessages.Find(cursors), null, cancel).ConfigureAwait(false);
        return [.. indices.Select(index => index < 0 ? (int?)null : index)];
    }

    // A grant changes no letter, so an editor does not hear of it, and its version may lack it. A later one with the same text does as well.
    // A refusal does not wait until the entries before it are durable: a second attempt might not see them, and write them again.
    private async Task<Position> WriteGrantedAsync(Position shown, IReadOnlyList<TextSplice> typed, string? mark, CancellationToken cancel)
    {
        try
        {
            return await WriteAsync(shown, typed, mark, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation && shown.Count > 0 && refused.Written is null or [])
        {
            var (splices, now) = await SinceAsync(shown, wasFrontier: true, cancel).ConfigureAwait(false);
            if (splices.Count > 0 || now.Equals(shown)) throw;
            return await WriteAsync(now, typed, mark, cancel).ConfigureAwait(false);
        }
    }

    private async Task<Position> WriteAsync(Position shown, IReadOnlyList<TextSplice> typed, string? mark, CancellationToken cancel)
    {
        var (found, missing) = await Object.AskAsync<EditMessages.Planned>(new EditMessages.Plan(typed, mark), shown, cancel).ConfigureAwait(false);
        var writer = Object.At(shown);
        if (found is [.., var last]) writer.HasWritten(last);
        writer.AddToStep(found);
        if (missing.Count > 0) await writer.ApplyAllAsync(missing, new Byline(Mark: mark), cancel).ConfigureAwait(false);
        return writer.Version!;
    }

    private async Task<(IReadOnlyList<TextSplice> Splices, Position Version)> SinceAsync(Position version, bool wasFrontier, CancellationToken cancel)
    {
        var (change, now) = await Object.ChangedSinceAsync(version, wasFrontier, cancel).ConfigureAwait(false);
        return change switch
        {
            null => ([], now),
            TextDelta delta => (delta.Splices, now),
            _ => throw new HhsException(new(RejectCode.InvalidOperation, $"object {Id} is not a text")),
        };
    }
}

/// <summary>The answer to an editor that has sent what was typed.</summary>
/// <param name="Written">The version whose text is what the editor showed, with what was typed.</param>
/// <param name="Version">All that is known here.</param>
/// <param name="Splices">They lead from the text at <paramref name="Written"/> to that at <paramref name="Version"/>; apply the last one first.</param>
public sealed record TextEdit(Position Written, Position Version, IReadOnlyList<TextSplice> Splices);

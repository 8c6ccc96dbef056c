using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>Builds the operations that a writer needs. No verdict depends on it. Source: docs/protocol/groups.md#writing-a-text.</summary>
/// <remarks>The operations have the id 0 until <see cref="TextIds"/> gives them theirs.</remarks>
internal static class TextEdits
{
    /// <summary>Returns the operation for splices that ascend, fit the text, and do not touch each other.</summary>
    public static TextOperation FromSplices(SharedText text, IEnumerable<TextSplice> splices)
    {
        var (inserts, deletions) = (new List<TextInsert>(), new List<TextRun>());
        var reader = new TextIdReader(text.Runs);
        foreach (var (index, removed, inserted) in splices)
        {
            // A replacement goes inside the old passage, so that what others type before or behind that passage stays outside it.
            if (inserted.Length > 0) inserts.Add(new(reader.IdAt(removed > 0 ? index : index - 1), inserted));
            deletions.AddRange(reader.IdsOf(index, removed));
        }
        return Of(inserts, deletions);
    }

    /// <summary>Adapts an operation to a later text, which may have lost some of its ids. It leaves out the deletions of those.</summary>
    /// <param name="operation">An operation whose ids count up.</param>
    /// <param name="now">The later text.</param>
    /// <param name="seen">
    /// The text on which the operation was built. A lost anchor then becomes the nearest earlier known id. With null, it becomes the end.
    /// </param>
    public static TextOperation Fit(TextOperation operation, SharedText now, SharedText? seen)
    {
        var known = TextRun.Merge(now.Runs);
        var (inserts, end) = (operation.Inserts, now.Runs is [.., var last] ? last.End - 1 : 0);

        // New ids count up in the order of the anchors. Another order must not change them, because the editor goes on with them.
        if (inserts.Any(insert => AnchorFor(insert.Anchor) != insert.Anchor))
            inserts = [.. inserts.Zip(operation.NewRuns(), (insert, runs) => new TextInsert(AnchorFor(insert.Anchor), insert.Text, runs))];
        return Of(inserts, TextRun.Common(operation.Deletions, known)) with { Id = operation.Id };

        long AnchorFor(long anchor)
        {
            if (anchor == 0 || TextRun.Common([new(anchor, 1)], known).Any()) return anchor;
            return seen is null ? end : TextRun.Common(RunsUpTo(seen, anchor), known).Select(run => run.End - 1).LastOrDefault();
        }
    }

    /// <summary>Returns an operation with these inserts and deletions in order. Inserts with one anchor are joined.</summary>
    public static TextOperation Of(IEnumerable<TextInsert> inserts, IEnumerable<TextRun> deletions)
    {
        var joined = inserts.GroupBy(insert => insert.Anchor).Select(Concatenate);
        return new(0, [.. joined.OrderBy(insert => insert.Anchor)], TextRun.Merge(deletions));

        static TextInsert Concatenate(IGrouping<long, TextInsert> some) =>
            new(some.Key, string.Concat(some.Select(each => each.Text)), some.First().Runs is null ? null : [.. some.SelectMany(each => each.Runs!)]);
    }

    private static IEnumerable<TextRun> RunsUpTo(SharedText text, long id)
    {
        foreach (var run in text.Runs)
        {
            yield return run.Has(id) ? run with { Count = id - run.First + 1 } : run;
            if (run.Has(id)) yield break;
        }
    }
}

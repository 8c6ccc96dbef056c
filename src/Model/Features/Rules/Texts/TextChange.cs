namespace Hhs.Model;

/// <summary>The change that a write has made to a <see cref="SharedText"/>, so that it can be reverted.</summary>
/// <param name="Inserted">The ids that became visible.</param>
/// <param name="Deleted">The passages that were deleted, each with consecutive ids.</param>
internal sealed record TextChange(TextRun[] Inserted, (TextRun Ids, string Text)[] Deleted)
{
    public static TextChange Between(SharedText before, SharedText after)
    {
        var (inserted, deleted) = (new List<TextRun>(), new List<(TextRun, string)>());
        var (old, now, growth) = (new TextIdReader(before.Runs), new TextIdReader(after.Runs), 0);
        foreach (var splice in TextComparison.Between(before, after))
        {
            int index = splice.Index;
            inserted.AddRange(now.IdsOf(index + growth, splice.Inserted.Length));
            foreach (var ids in old.IdsOf(index, splice.Removed))
            {
                deleted.Add((ids, before.Text.Substring(index, ids.Length)));
                index += ids.Length;
            }
            growth += splice.Inserted.Length - splice.Removed;
        }
        return new([.. inserted], [.. deleted]);
    }

    /// <summary>A first id for the passages that <see cref="Revert"/> inserts, which is the same on all devices.</summary>
    public long RevertId => TextIds.FromBytes(CanonicalJson.Hash(Deleted is [var first, ..] ? first.Ids.First : 0).ToBytes());

    /// <summary>Returns the operation that deletes the inserted ids, and inserts each deleted passage again at its old place. It may be empty.</summary>
    public TextOperation Revert(SharedText now)
    {
        // A passage is still visible if its deletion was rolled back.
        var visible = TextRun.Merge(now.Runs.Where(run => run.IsVisible));
        var missing = Deleted.Where(passage => !TextRun.Common([passage.Ids], visible).Any());
        var inserts = missing.Select(passage => new TextInsert(passage.Ids.First, passage.Text));

        // The inserts are not sorted by their anchors yet, so passages that have lost their places keep their order.
        return TextEdits.Fit(new(0, [.. inserts], [.. TextRun.Common(Inserted, visible)]), now, seen: null);
    }
}

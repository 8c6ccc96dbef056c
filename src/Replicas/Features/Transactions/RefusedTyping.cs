using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>This device's rolled-back edits of one text of a group, which the review shows as one entry.</summary>
/// <remarks>Edits that build on a refused one name unknown ids, so they fail too. Source: docs/protocol/groups.md#writing-a-text.</remarks>
/// <param name="Entries">The writes, in their order. The first stands for all.</param>
/// <param name="Map">The map of the text.</param>
/// <param name="Payloads">The operation of each write.</param>
internal sealed record RefusedTyping(int[] Entries, MemberDefinition Map, Literal.Map[] Payloads)
{
    public string Key => GroupPayloads.KeyOf(Payloads[0]);

    public string Field => TextOperation.FieldOf(Payloads[0]);

    /// <summary>One operation, whose inserts are the typed passages with their corrections.</summary>
    public Literal.Map Joined => Join([.. Payloads.Select(TextOperation.Read)]).WithoutRuns().ToPayload(Key, Field);

    public static IEnumerable<RefusedTyping> In(Settlement now)
    {
        if (now.OpenCount == 0 || GroupSpace.Of(now.Space) is not { } space) return [];
        return
            from open in now.State.Open.OrderBy(open => open.Value)
            let transaction = space.EntryAt(open.Key) as SpaceEntry.Transact
            where transaction is { IsReviewed: true, Require: [], Ops: [var only] } && TextOperation.IsText(only.Payload)
            let edit = transaction.Ops[0]
            group (Entry: open.Key, edit.Payload) by (edit.Target, GroupPayloads.KeyOf(edit.Payload), TextOperation.FieldOf(edit.Payload)) into edits
            select new RefusedTyping([.. edits.Select(each => each.Entry)], edits.Key.Target, [.. edits.Select(each => each.Payload)]);
    }

    /// <summary>Returns the operation that inserts the passages at their anchors, or else at the end, and repeats the deletions.</summary>
    /// <param name="text">The present text.</param>
    /// <param name="isUnknown">Returns true for one of the <see cref="Entries"/> whose outcome is unknown.</param>
    public TextOperation RetryOn(SharedText text, Func<int, bool> isUnknown)
    {
        // The ids tell which letters have counted. After a replacement, only the letters can tell.
        var edits = Array.ConvertAll(Payloads, TextOperation.Read);
        TextOperation[] unknown = [.. edits.Where((edit, place) => isUnknown(Entries[place]) && !text.HasAny(edit.NewIds))];
        if (Join(unknown).WithoutRuns().Inserts is [_, ..] passages && passages.All(IsInReplacement)) edits = [.. edits.Except(unknown)];
        return TextEdits.Fit(MissingPart(Join(edits), text), text, seen: null);

        bool IsInReplacement(TextInsert passage) => !text.HasAny(new(passage.Anchor, 1)) && text.Text.Contains(passage.Text, StringComparison.Ordinal);
    }

    private static TextOperation Join(TextOperation[] edits) => edits.Length > 0 ? TextJoiner.Join(edits) : TextEdits.Of([], []);

    // A write can have counted in part, because a copy of this device may have sent it before it absorbed further typing.
    private static TextOperation MissingPart(TextOperation joined, SharedText text)
    {
        var (known, letters, deleted) = (TextRun.Merge(text.Runs), new List<TextInsert>(), joined.Deletions.ToList());
        foreach (var (passage, runs) in joined.Inserts.Zip(joined.NewRuns()))
        {
            var (anchor, index) = (passage.Anchor, 0);
            deleted.AddRange(runs.Where(run => !run.IsVisible));
            foreach (var run in runs)
            {
                for (long id = run.First; id < run.End; id++, index += run.IsVisible ? 1 : 0)
                {
                    if (TextRun.Common([new(id, 1)], known).Any()) anchor = id;
                    else if (run.IsVisible) letters.Add(new(anchor, passage.Text.Substring(index, 1)));
                }
            }
        }
        return TextEdits.Of(letters, TextRun.Common(deleted, TextRun.Merge(text.Runs.Where(run => run.IsVisible))));
    }
}

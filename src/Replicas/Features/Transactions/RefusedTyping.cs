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
    public Literal.Map Joined => Join(Payloads.Select(TextOperation.Read)).ToPayload(Key, Field);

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
        // A write whose outcome is unknown has counted if the text has its ids. After a replacement, only the letters can tell.
        var missing = Entries.Zip(Payloads.Select(TextOperation.Read), (entry, edit) => (Entry: entry, Edit: edit))
            .Where(each => !text.HasAny(each.Edit.NewIds))
            .ToList();
        var unknown = Join(missing.Where(each => isUnknown(each.Entry)).Select(each => each.Edit)).Inserts;
        bool haveCounted = unknown.Length > 0 && unknown.All(IsInReplacement);
        return TextEdits.Fit(Join(missing.Where(each => !(haveCounted && isUnknown(each.Entry))).Select(each => each.Edit)), text, seen: null);

        bool IsInReplacement(TextInsert passage) => !text.HasAny(new(passage.Anchor, 1)) && text.Text.Contains(passage.Text, StringComparison.Ordinal);
    }

    private static TextOperation Join(IEnumerable<TextOperation> edits) =>
        edits.ToArray() is [_, ..] all ? TextJoiner.Join(all).WithoutRuns() : TextEdits.Of([], []);
}

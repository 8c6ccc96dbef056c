namespace Hhs.Replicas;

/// <summary>Turns the strings that an update saves into <c>text</c> fields into edits, which merge with what others type meanwhile.</summary>
internal static class SavedTexts
{
    /// <summary>Returns the operations that have the effect of an update on the present items.</summary>
    /// <param name="update">A well-formed update of an item that exists.</param>
    /// <param name="items">The items before it.</param>
    /// <param name="fields">The text fields whose ids are known.</param>
    /// <param name="ids">The source of new ids.</param>
    public static List<Literal.Map> Split(Literal.Map update, ItemMap items, IEnumerable<string> fields, TextIds ids)
    {
        var (key, edits) = (GroupPayloads.KeyOf(update), new List<Literal.Map>());
        var (value, was) = ((Literal.Map)update["value"]!, update["was"] as Literal.Map);
        foreach (string field in fields)
        {
            // If the text is no longer what the user saw, the update stays, and is refused as a conflict.
            if (value.Text(field) is not { } saved || items[key]![field] is not Literal.String present || was?[field]?.Equals(present) == false) continue;
            var text = items.TextOf(key, field);
            var edit = TextEdits.FromSplices(text, LineComparison.Between(text.Text, saved));

            // A member can cut a text into more runs than an edit can name. Its replacement has one run again.
            if (edit.IsEmpty || edit.Steps > SharedText.DeletedRunsMax) continue;
            edits.Add(ids.Number(edit, text).ToPayload(key, field));
            (value, was) = (value.Without(field), was?.Without(field));
        }
        if (edits.Count == 0) return [update];
        return value.Count == 0 ? edits : [update.Without("was").WithIf("was", was is { Count: > 0 } ? was : null).With("value", value), .. edits];
    }
}

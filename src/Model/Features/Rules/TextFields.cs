using System.Text;

namespace Hhs.Model;

/// <summary>Applies a transaction's operations to the <c>text</c> fields of their items. Source: docs/protocol/groups.md#text.</summary>
internal static class TextFields
{
    public const string TypeName = "text";

    public static bool IsText(this MapRules rules, string field) => rules.Fields.GetValueOrDefault(field)?.Name == TypeName;

    /// <summary>Returns the text in a field of an item. It is empty if the item or the string is missing.</summary>
    public static SharedText TextOf(this ItemMap items, string key, string field) =>
        items[key]?.Text(field) is { } text ? SharedText.Of(text, ItemRuns.Of(items, key)[field]) : SharedText.Empty;

    /// <summary>Returns the steps of any well-formed operation, which are paid before it is applied.</summary>
    public static int StepsOf(ItemMap items, Literal.Map operation)
    {
        if (!TextOperation.IsText(operation)) return 0;
        return items.TextOf(GroupPayloads.KeyOf(operation), TextOperation.FieldOf(operation)).Steps + TextOperation.Read(operation).Steps;
    }

    /// <summary>Returns the reason why the rules make a <c>text</c> operation impossible, or null.</summary>
    public static Reject? CheckDeclared(MapRules rules, Literal.Map operation) =>
        TextOperation.IsText(operation) && TextOperation.FieldOf(operation) is var field && !rules.IsText(field) ? NoText(field) : null;

    /// <summary>Applies a <c>text</c> operation to an item that exists. Returns null and sets the reason if that is not possible.</summary>
    public static ItemMap? Apply(ItemMap items, Literal.Map operation, out Reject why)
    {
        var (key, field) = (GroupPayloads.KeyOf(operation), TextOperation.FieldOf(operation));
        if (items[key]![field] is not (null or Literal.String))
        {
            why = NoText(field);
            return null;
        }
        if (items.TextOf(key, field).Apply(TextOperation.Read(operation), out why) is not { } text) return null;
        var updated = items.Apply(GroupPayloads.Update(key, Literal.Map.Of((field, text.Text))), out why);
        return updated is null ? null : ItemRuns.Store(updated, key, field, text.Runs);
    }

    /// <summary>Gives new ids to each text that an operation has replaced, so that old edits cannot hit the new characters.</summary>
    /// <param name="before">The map before the operation.</param>
    /// <param name="after">The map after it.</param>
    /// <param name="operation">Any operation.</param>
    /// <param name="rules">The map's declaration.</param>
    /// <param name="write">The id of the write.</param>
    public static ItemMap Renumber(ItemMap before, ItemMap after, Literal.Map operation, MapRules rules, ContentHash write)
    {
        if (TextOperation.IsText(operation) || (!rules.HasTexts && after.Hidden(HiddenMaps.Runs).Count == 0)) return after;
        string key = GroupPayloads.KeyOf(operation);
        if (after[key] is not { } item) return after.WithHidden(HiddenMaps.Runs, key, null);
        long firstId = TextIds.FromBytes(write.ToBytes());
        foreach (string field in GroupItemChange.Differences((before[key] ?? Literal.Map.Empty).Entries, item.Entries))
            after = ItemRuns.Store(after, key, field, rules.IsText(field) && item.Text(field) is { } text ? SharedText.Numbered(text, firstId).Runs : []);
        return after;
    }

    /// <summary>Gives ids to the strings that new rules turn into texts, so that an edit of another string in the same field cannot hit them.</summary>
    /// <param name="items">The items of a map.</param>
    /// <param name="map">Its name.</param>
    /// <param name="fields">The fields that become texts.</param>
    /// <param name="write">The id of the amendment. An erasure takes it, so the ids then reveal nothing of their strings.</param>
    public static ItemMap Convert(ItemMap items, string map, string[] fields, ContentHash write)
    {
        foreach (var item in fields.Length == 0 ? [] : items.ToSorted())
        {
            foreach (string field in fields)
            {
                if (ItemRuns.Of(items, item.Key)[field] is not null || item.PropertyOf(field) is not Literal.String { Value: var text }) continue;
                var hash = ContentHash.Of([.. write.ToBytes(), .. Encoding.UTF8.GetBytes($"{map}/{item.Key}/{field}/{text}")]);
                items = ItemRuns.Store(items, item.Key, field, SharedText.Numbered(text, TextIds.FromBytes(hash.ToBytes())).Runs);
            }
        }
        return items;
    }

    public static Reject NoText(string field) => new(RejectCode.InvalidOperation, $"the property '{Reject.Excerpt(field)}' is not a text");
}

using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>A transaction's own conditions on a map. They have the form of a record's conditions, on the fields <c>KEY/</c> and <c>KEY/PROPERTY</c>.</summary>
/// <remarks>Source: docs/protocol/groups.md#operations.</remarks>
internal static class ItemConditions
{
    /// <summary>Returns null if the kind is unknown or the argument is invalid.</summary>
    public static MemberCondition? Of(string kind, Literal argument)
    {
        if (RecordConditions.Of(kind, argument) is null) return null;
        if (argument is Literal.Map expected) return On([.. expected.Entries.ToArray().Select(field => field.Key)], items => AllEqual(items, expected));
        string name = ((Literal.String)argument).Value;
        return On([name], items =>
        {
            var value = ValueOf(items, name, missingProperty: null);
            return (value is not null == (kind == "present"), Observed(name, value));
        });
    }

    private static MemberCondition On(string[] fields, Func<ItemMap, (bool Holds, Literal Seen)> evaluate) => new(
        state => evaluate((ItemMap)state),
        operation => fields.Any(field => ItemLayout.ParseField(field).Key == GroupPayloads.KeyOf(operation)));

    private static (bool Holds, Literal Seen) AllEqual(ItemMap items, Literal.Map expected)
    {
        foreach (var (field, wanted) in expected.Entries)
        {
            var value = ValueOf(items, field, missingProperty: ItemMap.Null);
            if (!wanted.Equals(value)) return (false, Observed(field, value));
        }
        return (true, true);
    }

    private static Literal? ValueOf(ItemMap items, string field, Literal? missingProperty)
    {
        var (key, property) = ItemLayout.ParseField(field);
        if (key is null || items[key] is not { } item) return null;
        return property.Length == 0 ? Literal.Boolean.True : item[property] ?? missingProperty;
    }

    // A large value is not reported, or many short conditions on it would cost far more than their size.
    private static Literal.Map Observed(string field, Literal? value)
    {
        if (value is null) return Literal.Map.Of((field, new Literal.Array()));
        bool isSmall = value is Literal.Boolean or Literal.Number or Literal.String { Value.Length: <= ObservedValue.ValueBytesMax };
        return Literal.Map.Of((field, new Literal.Array(Literal.Map.Of(("value", isSmall || value.Equals(ItemMap.Null) ? value : "...")))));
    }
}

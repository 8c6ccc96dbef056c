namespace Hhs.Model.Types.Record;

/// <summary>An addition to a property of an item: one <c>set</c> writes <c>pen/</c>, the new number in <c>pen/Stock</c>, and <c>pen/Stock/+</c>.</summary>
/// <remarks>Source: docs/protocol/counters.md.</remarks>
/// <param name="Amount">So much more or less.</param>
/// <param name="IsExact">Whether the number beside it has all that its writer had seen. A partial copy may not know that sum.</param>
internal readonly record struct ItemAddition(decimal Amount, bool IsExact)
{
    /// <summary>The addition to a field among those of one <c>set</c>; null if they have none.</summary>
    /// <param name="fields">The fields.</param>
    /// <param name="field">That of a property.</param>
    /// <param name="areAll">False for an entry of a snapshot, which lacks the fields that were written again since.</param>
    public static ItemAddition? In(Literal.Map fields, string field, bool areAll = true)
    {
        if (fields.Count < 2 || fields[FieldOf(field)] is not { } written || ItemLayout.Of(field) is not ({ } key, { Length: > 0 })) return null;
        if (!ItemNumber.TryRead(fields[field], out _) || (areAll && !fields.Has(ItemLayout.Field(key, "")))) return null;
        return written switch
        {
            Literal.String text when ItemNumber.TryParse(text.Value, out decimal amount) => new(amount, IsExact: true),
            Literal.Array { Items: [Literal.String text] } when ItemNumber.TryParse(text.Value, out decimal amount) => new(amount, IsExact: false),
            _ => null,
        };
    }

    /// <summary>The fields of a <c>set</c> without its additions: such a one can be written twice.</summary>
    public static Literal.Map Without(Literal.Map fields) =>
        Literal.Map.FromPairs([.. fields.Entries.ToArray().Where(each => In(fields, PropertyFieldOf(each.Key) ?? each.Key) is null)]);

    /// <summary>The field of a property's amounts.</summary>
    public static string FieldOf(string field) => field + Suffix;

    /// <summary>The property's field of which a field would hold the amounts; null if its name is not of that kind.</summary>
    public static string? PropertyFieldOf(string field) =>
        field.EndsWith(Suffix, StringComparison.Ordinal) && field[..^Suffix.Length] is var of && ItemLayout.Of(of) is (not null, { Length: > 0 }) ? of : null;

    /// <summary>The two fields that say it, given the new number.</summary>
    public (string Field, Literal Value)[] FieldsFor(string field, decimal number)
    {
        Literal amount = ItemNumber.ToText(Amount);
        return [(field, ItemNumber.ToLiteral(number)), (FieldOf(field), IsExact ? amount : new Literal.Array(amount))];
    }

    /// <summary>Most characters of key and property together.</summary>
    public const int NameUnitsMax = RecordPayloads.NameUnitsMax - 3;

    /// <summary>Most additions to one item in one operation.</summary>
    public const int PerOperationMax = (RecordPayloads.FieldsMax - 1) / 2;

    private const string Suffix = "/+";
}

using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>An amount that is added to a numeric property of an item in a map. The map is stored in the fields of a record.</summary>
/// <remarks>
/// For example, adding to the property <c>Stock</c> of the item <c>pen</c> writes three fields in one operation: the item in <c>pen/</c>,
/// the new total in <c>pen/Stock</c>, and the amount in <c>pen/Stock/+</c>. Source: docs/protocol/counters.md.
/// </remarks>
/// <param name="Amount">The positive or negative amount.</param>
/// <param name="IsExact">
/// True if the new total includes every addition that its writer had seen. A writer without the full history may not know that total.
/// </param>
internal readonly record struct ItemAddition(decimal Amount, bool IsExact)
{
    /// <summary>Returns the addition that a <c>set</c> operation makes to a field, or null if it makes none.</summary>
    /// <param name="fields">The fields that the operation writes.</param>
    /// <param name="field">The name of the property's field, such as <c>pen/Stock</c>.</param>
    /// <param name="hasAllFields">False for an entry rebuilt from a snapshot, which lacks the fields that were overwritten later.</param>
    public static ItemAddition? TryFind(Literal.Map fields, string field, bool hasAllFields = true)
    {
        if (fields.Count < 2 || fields[AmountFieldOf(field)] is not { } written || ItemLayout.ParseField(field) is not ({ } key, { Length: > 0 })) return null;
        if (!ItemNumber.TryRead(fields[field], out _) || (hasAllFields && !fields.Has(ItemLayout.Field(key, "")))) return null;
        return written switch
        {
            Literal.String text when ItemNumber.TryParse(text.Value, out decimal amount) => new(amount, IsExact: true),
            Literal.Array { Items: [Literal.String text] } when ItemNumber.TryParse(text.Value, out decimal amount) => new(amount, IsExact: false),
            _ => null,
        };
    }

    /// <summary>
    /// Returns the fields of a <c>set</c> operation, except those that add an amount to a counter.
    /// The remaining fields can safely be written twice, whereas an addition would count twice.
    /// </summary>
    public static Literal.Map RemoveAdditions(Literal.Map fields) =>
        Literal.Map.FromPairs([.. fields.Entries.ToArray().Where(each => TryFind(fields, PropertyFieldOf(each.Key) ?? each.Key) is null)]);

    /// <summary>
    /// Returns the name of the field that stores the amounts added to a counter property. For <c>pen/Stock</c>, that is <c>pen/Stock/+</c>.
    /// </summary>
    public static string AmountFieldOf(string field) => field + Suffix;

    /// <summary>
    /// Returns the name of a counter property's field, given the field that stores its added amounts: <c>pen/Stock</c> for
    /// <c>pen/Stock/+</c>. Returns null if the name does not have that form.
    /// </summary>
    public static string? PropertyFieldOf(string field) =>
        field.EndsWith(Suffix, StringComparison.Ordinal) && field[..^Suffix.Length] is var propertyField
            && ItemLayout.ParseField(propertyField) is (not null, { Length: > 0 }) ? propertyField : null;

    /// <summary>Returns the two field writes that store this addition: the new number and the amount.</summary>
    public (string Field, Literal Value)[] FieldsFor(string field, decimal number)
    {
        Literal amount = ItemNumber.ToText(Amount);
        return [(field, ItemNumber.ToLiteral(number)), (AmountFieldOf(field), IsExact ? amount : new Literal.Array(amount))];
    }

    /// <summary>The maximum combined length of an item's key and property name, in UTF-16 code units.</summary>
    public const int NameUnitsMax = RecordPayloads.NameUnitsMax - 3;

    /// <summary>The maximum number of additions to one item in one operation.</summary>
    public const int PerOperationMax = (RecordPayloads.FieldsMax - 1) / 2;

    private const string Suffix = "/+";
}

namespace Hhs.Model.Types.Record;

/// <summary>
/// The layout of a map inside a record. The field <c>KEY/</c> holds an item as it was added, and <c>KEY/PROPERTY</c> holds a property that was changed later.
/// </summary>
/// <remarks>A typed list is such a map, with the list of its keys in the field <see cref="Order"/>. Source: docs/types/collections.md.</remarks>
internal static class ItemLayout
{
    /// <summary>Returns the name of the field for an item's property. An empty property name gives the field of the item itself.</summary>
    public static string Field(string key, string property) => $"{key}/{property}";

    /// <summary>Splits a field name into an item's key and a property name. The key is null if the field belongs to no item.</summary>
    /// <remarks>A name with a lone surrogate belongs to no item, because the index holds a different name for it after a restart.</remarks>
    public static (string? Key, string Property) ParseField(string field)
    {
        int slash = field.LastIndexOf('/');
        if (slash <= 0 || Surrogates.FirstLone(field) >= 0) return (null, field);
        return (field[..slash], field[(slash + 1)..]);
    }

    /// <summary>Returns the value of an item's own field, given that field's concurrent writes. Returns null if the item does not exist.</summary>
    /// <remarks>The winner is the last write that is not a removal. A change wins over a concurrent removal, so no written data is lost.</remarks>
    public static Literal? AddedValueOf(IReadOnlyList<ConflictCandidate> candidates) => candidates.LastOrDefault(c => c.Value is not null)?.Value;

    /// <summary>
    /// Returns the value of a property, given the concurrent writes of its field.
    /// Without writes, the value comes from the item as it was added. Returns <see cref="Absent"/> if the property has no value.
    /// </summary>
    public static Literal ValueOf(Literal? added, string name, IReadOnlyList<ConflictCandidate> writes) =>
        (ConflictWinner.Among(writes) is { } winner ? winner.Value : (added as Literal.Map)?[name]) ?? Absent;

    /// <summary>Returns the item without its properties: the literal <c>true</c> if the item is a JSON object, otherwise the item's value.</summary>
    public static Literal WithoutProperties(Literal added) => added is Literal.Map ? Literal.Boolean.True : added;

    /// <summary>The marker value of a removed property. It is needed because one operation cannot both write and remove fields.</summary>
    public static readonly Literal Absent = Literal.Map.Of(("absent", true));

    /// <summary>The name of the field that holds a typed list's keys. It is also the seed of the nested list in that field.</summary>
    public const string Order = "order";
}

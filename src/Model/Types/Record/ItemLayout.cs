namespace Hhs.Model;

/// <summary>
/// Defines how a map's items are stored in the fields of a record. The field <c>KEY/</c> holds an item as it was added.
/// The field <c>KEY/PROPERTY</c> holds a property that was changed later.
/// </summary>
/// <remarks>
/// A typed list (a list of an app's objects) is stored as such a map, plus an ordered list of the keys in the field <see cref="Order"/>.
/// Source: docs/types/collections.md.
/// </remarks>
internal static class ItemLayout
{
    /// <summary>Returns the name of the field for an item's property. An empty property name gives the field of the item itself.</summary>
    public static string Field(string key, string property) => $"{key}/{property}";

    /// <summary>
    /// Splits a field name of the form <c>KEY/PROPERTY</c> into a map item's key and a property name. The key is null if the name has another form.
    /// </summary>
    /// <remarks>
    /// The key is also null if the name contains a lone surrogate. Such a name changes when the log's index is saved to disk.
    /// The item would then be read differently after a restart.
    /// </remarks>
    public static (string? Key, string Property) ParseField(string field)
    {
        int slash = KeyLengthOf(field);
        return slash < 0 ? (null, field) : (field[..slash], field[(slash + 1)..]);
    }

    /// <summary>Returns the length of the key that <see cref="ParseField"/> finds, or -1 if it finds none.</summary>
    public static int KeyLengthOf(string field)
    {
        // Names are short, so one loop is faster than two searches, above all in a browser.
        int slash = 0, allBits = 0;
        for (int i = 0; i < field.Length; i++)
        {
            allBits |= field[i];
            if (field[i] == '/') slash = i;
        }
        return slash == 0 || (allBits > 0x7F && Surrogates.FirstLone(field) >= 0) ? -1 : slash;
    }

    /// <summary>
    /// Returns a map item as it was added, without later property changes.
    /// <paramref name="candidates"/> are the concurrent writes of the item's field <c>KEY/</c>. Returns null if the item does not exist.
    /// </summary>
    /// <remarks>The last write that is not a removal wins. So an item survives if it is edited and removed concurrently.</remarks>
    public static Literal? AddedValueOf(IReadOnlyList<ConflictCandidate> candidates) => candidates.LastOrDefault(c => c.Value is not null)?.Value;

    /// <summary>
    /// Returns the value of a map item's property, or <see cref="Absent"/> if it has none.
    /// If the property was changed, the winning write decides. Otherwise the value comes from the item's initial JSON object.
    /// </summary>
    public static Literal ValueOf(Literal? added, string name, IReadOnlyList<ConflictCandidate> writes) =>
        (ConflictWinner.Among(writes) is { } winner ? winner.Value : (added as Literal.Map)?[name]) ?? Absent;

    /// <summary>
    /// Strips the properties from a map item, so that two items can be compared without them.
    /// Every JSON object becomes the placeholder <c>true</c>. Other values stay unchanged.
    /// </summary>
    public static Literal WithoutProperties(Literal added) => added is Literal.Map ? Literal.Boolean.True : added;

    /// <summary>
    /// The value that is written to a property's field to mark the property as removed.
    /// A real removal would need a second operation, because one operation cannot both write and remove fields.
    /// </summary>
    public static readonly Literal Absent = Literal.Map.Of(("absent", true));

    /// <summary>
    /// The name of the record field that stores the order of a list of app objects. The field holds a nested list of the items' keys.
    /// The nested list also uses this name as its <c>seed</c>.
    /// </summary>
    public const string Order = "order";
}

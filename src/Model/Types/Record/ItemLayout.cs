namespace Hhs.Model.Types.Record;

/// <summary>Fields of a record that is a map: <c>KEY/</c> holds an item as it was added, <c>KEY/PROPERTY</c> a property that was changed since.</summary>
/// <remarks>A typed list is such a map, with a list of its keys in the field <see cref="Order"/>. Source: docs/types/collections.md.</remarks>
internal static class ItemLayout
{
    /// <summary>The name of a record's field; an empty property for that of the item itself.</summary>
    public static string Field(string key, string property) => $"{key}/{property}";

    /// <summary>The key and the property that a field is of; a null key where it is of no item.</summary>
    /// <remarks>One with half a character is of none: in the index it is another after a restart.</remarks>
    public static (string? Key, string Property) Of(string field)
    {
        int slash = field.LastIndexOf('/');
        if (slash <= 0 || Surrogates.FirstLone(field) >= 0) return (null, field);
        return (field[..slash], field[(slash + 1)..]);
    }

    /// <summary>The value in the field of an item itself; null where the item is not there.</summary>
    /// <remarks>It is the last write that is not a removal. A change wins over a concurrent removal, so nothing that was written is lost.</remarks>
    public static Literal? AddedAs(IReadOnlyList<ConflictCandidate> candidates) => candidates.LastOrDefault(c => c.Value is not null)?.Value;

    /// <summary>The value of a property, given the writes of its field. Without any it is as the item was added; <see cref="Absent"/> for none.</summary>
    public static Literal ValueOf(Literal? added, string name, IReadOnlyList<ConflictCandidate> writes) =>
        (ConflictWinner.Among(writes) is { } shown ? shown.Value : (added as Literal.Map)?[name]) ?? Absent;

    /// <summary>True for an item with properties, the value for one without.</summary>
    public static Literal Itself(Literal added) => added is Literal.Map ? Literal.Boolean.True : added;

    /// <summary>Value of a property that an item had and has no more: an operation cannot write some fields and remove others.</summary>
    public static readonly Literal Absent = Literal.Map.Of(("absent", true));

    /// <summary>The field of a typed list's keys, and the seed of the list in it.</summary>
    public const string Order = "order";
}

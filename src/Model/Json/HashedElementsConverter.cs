namespace Hhs.Model.Json.Converters;

/// <summary>Converts a list of set elements with their hashes to and from an array of JSON objects.</summary>
public sealed class HashedElementsConverter : TuplesConverter<(ContentHash Hash, Literal Element)>
{
    /// <inheritdoc/>
    protected override Literal.Map ToMap((ContentHash Hash, Literal Element) tuple, FieldNames names) =>
        Literal.Map.Of((names[nameof(tuple.Hash)], tuple.Hash.ToString()), (names[nameof(tuple.Element)], tuple.Element));

    /// <inheritdoc/>
    protected override (ContentHash Hash, Literal Element) FromMap(Literal.Map map, FieldNames names) =>
        (names.Hash(map, "Hash"), names.Get<Literal>(map, "Element"));
}

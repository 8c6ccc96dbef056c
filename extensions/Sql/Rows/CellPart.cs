using System.Text.Json.Serialization.Metadata;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Describes the type of one property or element inside a JSON cell.
/// Objects store values in the format of System.Text.Json, but EF Core expects a different format in each database.
/// The type is needed to convert between them.
/// </summary>
/// <param name="Name">The property's name; null for the elements of a list or dictionary.</param>
/// <param name="Type">The type; null if it repeats an enclosing type, as in a tree.</param>
/// <param name="IsNullable">Whether the app accepts null here.</param>
/// <param name="Repeats">If <c>Type</c> is null, the depth of the repeated type: 0 for the column's type, 1 for the type inside that, and so on.</param>
internal sealed record CellPart(string? Name, CellType? Type, bool IsNullable, int Repeats)
{
    /// <summary>
    /// Describes the properties of a type, or its elements if it is a collection.
    /// <paramref name="nested"/> lists the enclosing types, from the column's type down to this type.
    /// </summary>
    public static IReadOnlyList<CellPart> Of(JsonTypeInfo whole, Type[] nested)
    {
        var kinds = whole.PolymorphismOptions?.DerivedTypes.Select(derived => whole.Options.GetTypeInfo(derived.DerivedType)) ?? [];
        var parts = whole.ElementType is { } element ? [(null, element)] : kinds.Prepend(whole).SelectMany(kind => kind.Properties)
            .Where(property => !CellType.HasConverter(property)).Select(property => (Name: (string?)property.Name, Type: property.PropertyType));
        // Two derived types can each have a property with the same name but a different type. Skip such a property, because its type is ambiguous.
        return [.. from same in parts.Distinct().GroupBy(part => part.Name, part => part.Type)
            where same.Count() == 1 && nested.Length <= DepthMax
            let bare = QueryExpressions.NonNullable(same.First())
            where bare.IsEnum || bare == typeof(string) || !whole.Options.Converters.Any(converter => converter.CanConvert(bare))
            let repeats = Array.IndexOf(nested, bare)
            let type = repeats < 0 ? CellType.InTypedTable(bare, whole.Options, nested) : null
            where type is not null || repeats >= 0
            select new CellPart(same.Key, type, !bare.IsValueType || bare != same.First(), repeats)];
    }

    /// <summary>
    /// Returns the JSON for a list or map, with each nested value of a known type formatted by a function.
    /// Returns null if the function returns null for any value.
    /// </summary>
    public static string? Format(CellType type, Literal value, Func<CellPart, Literal, string?> format) =>
        Format(new(null, type, false, -1), value, format, []);

    /// <summary>
    /// Returns a list or map with each nested value of a known type converted by a function. Returns null if the function returns null for any value.
    /// </summary>
    public static Literal? Convert(CellType type, Literal value, Func<CellPart, Literal, Literal?> convert) =>
        Format(type, value, (part, match) => convert(part, match) is { } other ? TableColumns.Json(other) : null) is { } json ? CellJson.Read(json) : null;

    private static string? Format(CellPart? part, Literal value, Func<CellPart, Literal, string?> format, CellType[] outer)
    {
        if (part is null || (part.IsNullable && value.Equals(ItemJson.Null))) return TableColumns.Json(value);
        if (part.Type is null) (part, outer) = (part with { Type = outer[part.Repeats] }, outer[..part.Repeats]);
        var (parts, enclosing) = (part.Type!.Parts ?? [], (CellType[])[.. outer, part.Type]);
        return (part.Type.Kind, value) switch
        {
            (CellKind.List, Literal.Array list) => Joined('[', [.. list.Items.ToArray().Select(item => Format(Find(null), item, format, enclosing))], ']'),
            (CellKind.Map, Literal.Map map) when !map.Equals(ItemJson.Null) => Joined('{', [.. map.Entries.ToArray().Select(each => Property(map, each))], '}'),
            _ => format(part, value),
        };

        CellPart? Find(string? name) => parts.FirstOrDefault(match => match.Name == name)
            ?? parts.FirstOrDefault(match => match.Name?.Equals(name, StringComparison.OrdinalIgnoreCase) != false);

        // Formats one property as JSON, with its name spelled as in the .NET type. An item may store "city" for the property City.
        // The app's deserializer accepts that, but EF Core would not find the property.
        string? Property(Literal.Map map, KeyValuePair<string, Literal> property)
        {
            var match = Find(property.Key);
            string name = match?.Name is { } own && !map.Has(own) ? own : property.Key;
            return Format(match, property.Value, format, enclosing) is { } json ? $"{TableColumns.Json(name)}:{json}" : null;
        }
    }

    private static string? Joined(char open, string?[] parts, char close) => Array.IndexOf(parts, null) < 0 ? $"{open}{string.Join(',', parts)}{close}" : null;

    // The maximum nesting of types. The column's definition describes these types and is stored as JSON, whose serializer allows only 64 levels.
    private const int DepthMax = 16;
}

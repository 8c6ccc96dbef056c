using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>
/// Type of a property or element inside a JSON cell.
/// EF Core formats such values differently for each database, while objects use the format of System.Text.Json.
/// </summary>
/// <param name="Name">The property's name; null for the elements of a list or dictionary.</param>
/// <param name="Type">The type; null for a recursive reference to an enclosing type.</param>
/// <param name="IsNullable">Whether the app accepts null for this part.</param>
/// <param name="Repeats">For a recursive reference, the index of the enclosing type. The column's type has index 0.</param>
internal sealed record CellPart(string? Name, CellType? Type, bool IsNullable, int Repeats)
{
    /// <summary>Returns the parts of a type. <paramref name="nested"/> lists the types from the column's type down to this type.</summary>
    public static IReadOnlyList<CellPart> Of(JsonTypeInfo whole, Type[] nested)
    {
        var kinds = whole.PolymorphismOptions?.DerivedTypes.Select(derived => whole.Options.GetTypeInfo(derived.DerivedType)) ?? [];
        var parts = whole.ElementType is { } element ? [(null, element)] : kinds.Prepend(whole).SelectMany(kind => kind.Properties)
            .Where(property => !CellType.HasConverter(property)).Select(property => (Name: (string?)property.Name, Type: property.PropertyType));
        // Skip a name that derived types use for properties of different types.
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

        // Use the declared spelling of the name, because the app ignores case but EF Core does not.
        string? Property(Literal.Map map, KeyValuePair<string, Literal> property)
        {
            var match = Find(property.Key);
            string name = match?.Name is { } own && !map.Has(own) ? own : property.Key;
            return Format(match, property.Value, format, enclosing) is { } json ? $"{TableColumns.Json(name)}:{json}" : null;
        }
    }

    private static string? Joined(char open, string?[] parts, char close) => Array.IndexOf(parts, null) < 0 ? $"{open}{string.Join(',', parts)}{close}" : null;

    private const int DepthMax = 16;   // The depth is limited because a column's definition is stored as JSON, which allows 64 levels.
}

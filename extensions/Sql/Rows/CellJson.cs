using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Converts lists and maps to and from the JSON in SQL cells. An object stores a decimal such as 1.10 as a string, to keep its digits.
/// In the cell's JSON it appears as a number, and it becomes a string again when the cell is read.
/// </summary>
internal static class CellJson
{
    /// <summary>Returns the JSON for a value in a column.</summary>
    public static string Write(TableColumn column, Literal value) =>
        (column.Type?.NestedTexts ?? column.NestedTexts) is { } texts && value is Literal.Map or Literal.Array && !texts.Contains(AnyName)
            ? Write(value, "", texts) : TableColumns.Json(value);

    /// <summary>
    /// Returns the JSON for a value in a typed table, in the format that EF Core reads and searches. A value of the wrong type is written unchanged.
    /// </summary>
    /// <param name="column">The column.</param>
    /// <param name="value">The value.</param>
    /// <param name="textOf">
    /// Converts one nested value from the format of <see cref="TypedCells"/> to the database's format. It returns null if no conversion is needed.
    /// </param>
    public static string Write(TableColumn column, Literal value, Func<CellKind, string, string?> textOf)
    {
        return column is { IsStrict: true, Type.Parts: not null } ? CellPart.Format(column.Type, value, Format)! : Write(column, value);

        string Format(CellPart part, Literal stored)
        {
            var (kind, cell) = (part.Type!.Kind, TypedCells.ToCell(part.Type, stored));
            if (cell is null) return TableColumns.Json(stored);
            string text = cell is Literal.String { Value: var stringValue } ? stringValue : cell.ToString();
            if (textOf(kind, text) is { } formatted) return TableColumns.Json(formatted);
            return kind is CellKind.Whole or CellKind.Decimal or CellKind.Enum or CellKind.Flags ? text : TableColumns.Json(cell);
        }
    }

    /// <summary>Parses a JSON array or object; null if the text is neither.</summary>
    public static Literal? Read(string text)
    {
        try
        {
            using var json = JsonDocument.Parse(text);
            return json.RootElement.ValueKind is JsonValueKind.Array or JsonValueKind.Object ? ItemJson.Read(json.RootElement, "a cell") : null;
        }
        catch (Exception invalid) when (invalid is JsonException or HhsException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns all strings in a value, each with the name of its property. The elements of a list get the name of the list.</summary>
    public static IEnumerable<(string Name, string Text)> TextsIn(Literal value, string name = "") => value switch
    {
        Literal.String text => [(name, text.Value)],
        Literal.Array list => list.Items.ToArray().SelectMany(item => TextsIn(item, name)),
        Literal.Map map => map.Entries.ToArray().SelectMany(property => TextsIn(property.Value, property.Key)),
        _ => [],
    };

    private static string Write(Literal value, string name, IReadOnlyList<string> texts)
    {
        bool IsNumber((string Name, string Text) each) => NumberCells.IsDecimal(each.Text) && !texts.Contains(each.Name, StringComparer.OrdinalIgnoreCase);

        string Property(KeyValuePair<string, Literal> each) => $"{TableColumns.Json(each.Key)}:{Write(each.Value, each.Key, texts)}";

        if (!TextsIn(value, name).Any(IsNumber)) return TableColumns.Json(value);
        return value switch
        {
            Literal.Array list => $"[{string.Join(',', list.Items.ToArray().Select(item => Write(item, name, texts)))}]",
            Literal.Map map => $"{{{string.Join(',', map.Entries.ToArray().Select(Property))}}}",
            _ => ((Literal.String)value).Value,
        };
    }

    /// <summary>
    /// The wildcard in <see cref="TableColumn.NestedTexts"/>. It marks every nested property as text, so a string such as '1.10' is never shown as a number.
    /// </summary>
    public const string AnyName = "*";
}

using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Sql;

/// <summary>Lists and maps in cells, as JSON in which decimals are numbers. Read back, the number 1.10 is the stored text again.</summary>
internal static class CellJson
{
    /// <summary>The JSON of a value in a column.</summary>
    public static string Write(TableColumn column, Literal value) =>
        (column.Type?.NestedTexts ?? column.NestedTexts) is { } texts && value is Literal.Map or Literal.Array && !texts.Contains(AnyName)
            ? Write(value, "", texts) : TableColumns.Json(value);

    /// <summary>The same in a typed table, as EF Core reads and searches it. A value that is not of its type stays as it is.</summary>
    /// <param name="column">The column.</param>
    /// <param name="value">The value.</param>
    /// <param name="textOf">The text that the database has for a cell of <see cref="TypedCells"/>; null for the cell itself.</param>
    public static string Write(TableColumn column, Literal value, Func<CellKind, string, string?> textOf)
    {
        return column is { IsStrict: true, Type.Parts: not null } ? CellPart.Spell(column.Type, value, Spelled)! : Write(column, value);

        string Spelled(CellPart part, Literal stored)
        {
            var (kind, cell) = (part.Type!.Kind, TypedCells.Show(part.Type, stored));
            if (cell is null) return TableColumns.Json(stored);
            string text = cell is Literal.String { Value: var its } ? its : cell.ToString();
            if (textOf(kind, text) is { } spelled) return TableColumns.Json(spelled);
            return kind is CellKind.Whole or CellKind.Decimal or CellKind.Enum or CellKind.Flags ? text : TableColumns.Json(cell);
        }
    }

    /// <summary>The list or map that a text is the JSON of; null for none.</summary>
    public static Literal? Read(string text)
    {
        try
        {
            using var json = JsonDocument.Parse(text);
            return json.RootElement.ValueKind is JsonValueKind.Array or JsonValueKind.Object ? ItemJson.Read(json.RootElement, "a cell") : null;
        }
        catch (Exception wrong) when (wrong is JsonException or HhsException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The texts in a value, each with the name of its property. Those of a list have the name of the list.</summary>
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

    /// <summary>Stands for all names among the nested texts of a column.</summary>
    public const string AnyName = "*";
}

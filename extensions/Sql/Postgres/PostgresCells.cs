using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Reads the cells that the PostgreSQL triggers record as JSON.</summary>
internal static class PostgresCells
{
    /// <summary>
    /// Converts a cell that a trigger has recorded as JSON to the value to store in the object, or returns the reason why the cell is invalid.
    /// </summary>
    public static CellValue Read(TableColumn column, string json)
    {
        try
        {
            using var cell = JsonDocument.Parse(json);
            var value = cell.RootElement.ValueKind == JsonValueKind.Null ? ItemJson.Absent : ItemJson.Read(cell.RootElement, column.Name);
            return CellValue.Of(column, column.IsStrict ? PostgresTypes.Read(column.Type!.Kind, value) : value, PostgresTypes.Read);
        }
        catch (HhsException refused)
        {
            return new(null, refused.Message);
        }
        catch (JsonException)
        {
            return CellValue.Refused(column, "is nested too deep");
        }
    }
}

using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Sql.Postgres;

/// <summary>Cells as the triggers in PostgreSQL note them: as JSON.</summary>
internal static class PostgresCells
{
    /// <summary>The value that the object is to hold, or the reason why there is none.</summary>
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

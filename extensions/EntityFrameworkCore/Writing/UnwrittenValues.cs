using System.Text.Json;
using System.Text.RegularExpressions;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore;

/// <summary>Recognizes the values that an app of another release sends along, although its user has not written them.</summary>
/// <remarks>
/// A device's class sends all its properties in an addition, and those that the item lacks when it puts a whole item.
/// Such a value is never saved, so a modified client gains nothing by it. Source: docs/rows/schema.md#change-the-schema.
/// </remarks>
internal static partial class UnwrittenValues
{
    /// <summary>Returns true for null, and for the default of each type that can be told without knowing the type.</summary>
    public static bool IsEmpty(JsonElement json) =>
        json.ValueKind == JsonValueKind.Object ? json.EnumerateObject().All(member => IsEmpty(member.Value)) : Default().IsMatch(json.GetRawText());

    /// <summary>Returns true if a write may go on without this property, for which the table has no column.</summary>
    /// <remarks>A page's <c>put</c> writes null to each property that it leaves out. A default in place of another value is the user's own.</remarks>
    public static bool CanSkip(RowTable table, WrittenProperty written) => table.Definition.Dropped.Contains(written.Name)
        || written.Value.ValueKind == JsonValueKind.Null
        || (IsEmpty(written.Value) && IsEmpty(written.Seen));

    /// <summary>Returns the values of dropped columns that the user may have written, which the receipt keeps.</summary>
    public static List<WrittenProperty> DroppedIn(DeviceWrite write) => write.Family.TableOf(write.Change.Key)?.Definition.Dropped is { Count: > 0 } dropped
        ? [.. write.Change.Written.Where(written => dropped.Contains(written.Name) && !(IsEmpty(written.Value) && IsEmpty(written.Seen)))]
        : [];

    /// <summary>Returns true if an edit only fills in a default for a column that was added after the device got its copy of the row.</summary>
    /// <remarks>If the user may edit the column and it can be null or missing, she may have seen null and replaced it.</remarks>
    public static bool FillsInDefault(RowColumn column, WrittenProperty written) =>
        written is { IsSeenErased: false, Seen.ValueKind: JsonValueKind.Null }
        && !(column.CanEdit && (column.Path.IsNullable || OlderDocuments.WasMissing(column, written)))
        && IsEmpty(written.Value);

    // A decimal with trailing zeros travels as a string.
    [GeneratedRegex("""^(null|false|0|\[\]|"(|\\u0000|0\.0+|0{8}(-0000){3}-0{12}|0001-01-01(T00:00:00(Z|\+00:00)?)?|00:00:00)")\z""")]
    private static partial Regex Default();
}

namespace Hhs.Node.Commands;

/// <summary>
/// Marks the rows of a private object that exist only on this device.
/// This happens when the device was removed from the object and wrote before it learned of that, because the other members ignore those writes.
/// </summary>
internal static class LocalOnlyRows
{
    /// <summary>Returns the contents with an extra column that marks each row that the members do not have.</summary>
    /// <param name="local">The contents as this device sees them.</param>
    /// <param name="ofMembers">The contents as the members see them, without this device's ignored changes.</param>
    public static ObjectDisplay Mark(ObjectDisplay local, ObjectDisplay ofMembers)
    {
        var shared = ofMembers.Rows.CountBy(row => KeyOf(ofMembers, row), StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        var rows = new List<IReadOnlyList<string>>();
        foreach (var row in local.Rows)
        {
            string key = KeyOf(local, row);
            int remaining = shared[key] = shared.GetValueOrDefault(key) - 1;
            rows.Add([.. row, remaining < 0 ? Text : ""]);
        }
        return local with { Columns = [.. local.Columns, ""], Rows = rows };
    }

    // Returns a text by which rows of two tables are compared. It leaves out the row number, which changes when earlier rows differ.
    // It also leaves out empty cells, because the two tables may have different columns.
    private static string KeyOf(ObjectDisplay shown, IReadOnlyList<string> row) => string.Join('\n', shown.Columns.Zip(row)
        .Where((cell, i) => cell.Second.Length > 0 && !(i == 0 && (cell.First is "index" or "record")))
        .Select(cell => $"{cell.First}\t{cell.Second}").Order(StringComparer.Ordinal));

    /// <summary>The label of a row that exists only on this device.</summary>
    public const string Text = "only here";
}

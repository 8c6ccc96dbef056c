namespace Hhs.Node;

/// <summary>
/// Marks the rows of a private object that exist only on this device. A removed device can keep writing until it learns of its removal.
/// The remaining members ignore those writes, so they never see those rows.
/// </summary>
internal static class LocalOnlyRows
{
    /// <summary>Returns the object's table with an extra column, which marks the rows that exist only on this device.</summary>
    /// <param name="local">The contents as this device sees them.</param>
    /// <param name="ofMembers">The contents as the object's remaining members see them. They ignore this device's writes after its removal.</param>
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

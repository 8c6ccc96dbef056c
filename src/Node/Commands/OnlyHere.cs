namespace Hhs.Node.Commands;

/// <summary>Marks for what a removed device shows and members do not: it wrote that before it heard of its removal.</summary>
internal static class OnlyHere
{
    /// <summary>The contents with a mark behind each row that members lack.</summary>
    /// <param name="here">The contents as this device shows them.</param>
    /// <param name="ofMembers">The same without what counts only here.</param>
    public static Shown Mark(Shown here, Shown ofMembers)
    {
        var shared = ofMembers.Rows.CountBy(row => KeyOf(ofMembers, row), StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        var rows = new List<IReadOnlyList<string>>();
        foreach (var row in here.Rows)
        {
            string key = KeyOf(here, row);
            int left = shared[key] = shared.GetValueOrDefault(key) - 1;
            rows.Add([.. row, left < 0 ? Text : ""]);
        }
        return here with { Columns = [.. here.Columns, ""], Rows = rows };
    }

    // A row's number moves with the rows before it, and a map has the columns that its items have.
    private static string KeyOf(Shown shown, IReadOnlyList<string> row) => string.Join('\n', shown.Columns.Zip(row)
        .Where((cell, i) => cell.Second.Length > 0 && !(i == 0 && (cell.First is "index" or "record")))
        .Select(cell => $"{cell.First}\t{cell.Second}").Order(StringComparer.Ordinal));

    /// <summary>The mark.</summary>
    public const string Text = "only here";
}

namespace Hhs.Sql.Kept;

/// <summary>Builds the view <c>hhs_dangling</c>, which lists the references between tables whose target row does not exist.</summary>
internal static class Dangling
{
    /// <summary>The name of the view.</summary>
    public const string View = "hhs_dangling";

    /// <summary>Returns the view's query over the tables that are already filled; null if these tables have no references.</summary>
    public static string? In(IReadOnlyList<TableNote> notes)
    {
        var filled = notes.Where(note => note is { Version: not null, Columns.Count: > 0 }).ToDictionary(note => note.Name, StringComparer.Ordinal);
        string[] all = [.. from note in filled.Values
            from reference in note.References
            where filled.ContainsKey(reference.Target)
            let value = $"cast(t.{SqlText.Quoted(reference.Column.Name)} as text)"
            select $"select {Text(note.Name)} as source, cast(t.{KeyOf(note)} as text) as key, {Text(reference.Column.Name)} as field, "
                + $"{value} as value, {Text(reference.Target)} as target from {SqlText.Quoted(note.Name)} t where {value} is not null "
                + $"and not exists (select 1 from {SqlText.Quoted(reference.Target)} u where u.{KeyOf(filled[reference.Target])} = {value})"];
        return all.Length == 0 ? null : string.Join(" union all ", all);
    }

    /// <summary>The view's query when no references are left. It returns no rows.</summary>
    public const string Nothing = "select cast(null as text) as source, cast(null as text) as key, cast(null as text) as field, "
        + "cast(null as text) as value, cast(null as text) as target where 1 = 0";

    private static string KeyOf(TableNote note) => SqlText.Quoted(note.Columns[0].Name);

    private static string Text(string name) => $"cast({TableRules.Text(name)} as text)";
}

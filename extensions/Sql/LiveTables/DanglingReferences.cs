namespace Hhs.Sql;

/// <summary>Builds the view <c>hhs_dangling</c>, which lists the references between tables whose target row does not exist.</summary>
internal static class DanglingReferences
{
    /// <summary>The name of the view.</summary>
    public const string ViewName = "hhs_dangling";

    /// <summary>
    /// Returns the query for the view <c>hhs_dangling</c>, which lists references to missing rows.
    /// Tables that are not filled yet are left out. Returns null if there are no references to check.
    /// </summary>
    public static string? QueryFor(IReadOnlyList<TableDefinition> definitions)
    {
        var filled = definitions.Where(definition => definition is { Version: not null, Columns.Count: > 0 }).ToDictionary(definition =>
            definition.Name, StringComparer.Ordinal);
        string[] all = [.. from note in filled.Values
            from reference in note.References
            where filled.ContainsKey(reference.Target)
            let value = $"cast(t.{SqlText.Quoted(reference.Column.Name)} as text)"
            select $"select {TextLiteral(note.Name)} as source, cast(t.{KeyColumnOf(note)} as text) as key, {TextLiteral(reference.Column.Name)} as field, "
                + $"{value} as value, {TextLiteral(reference.Target)} as target from {SqlText.Quoted(note.Name)} t where {value} is not null "
                + $"and not exists (select 1 from {SqlText.Quoted(reference.Target)} u where u.{KeyColumnOf(filled[reference.Target])} = {value})"];
        return all.Length == 0 ? null : string.Join(" union all ", all);
    }

    /// <summary>The query for the view <c>hhs_dangling</c> when no table refers to another. It has the view's columns, but returns no rows.</summary>
    public const string EmptyQuery = "select cast(null as text) as source, cast(null as text) as key, cast(null as text) as field, "
        + "cast(null as text) as value, cast(null as text) as target where 1 = 0";

    private static string KeyColumnOf(TableDefinition definition) => SqlText.Quoted(definition.Columns[0].Name);

    private static string TextLiteral(string name) => $"cast({TableRules.Quote(name)} as text)";
}

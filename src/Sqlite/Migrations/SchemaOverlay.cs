namespace Hhs.Sqlite;

/// <summary>Lets a connection read an old, read-only store as if it had the current schema.</summary>
internal static class SchemaOverlay
{
    /// <summary>Adds an empty temporary <c>block</c> table and a temporary view. The store must be exactly one version too old for compressed blocks.</summary>
    internal static void Apply(SqliteSession session) => session.Execute(
        $"""
        PRAGMA temp_store = MEMORY;
        {SqliteSchema.BlockTable.Replace("CREATE TABLE", "CREATE TEMP TABLE", StringComparison.Ordinal)};
        CREATE TEMP VIEW object AS SELECT id, hash, entries, next, frontier, bytes, 0 AS folded FROM main.object;
        """);
}

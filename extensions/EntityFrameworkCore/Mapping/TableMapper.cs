using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Checks a family's declarations against the model, and builds its tables. It does not connect to the database.</summary>
internal static class TableMapper
{
    /// <summary>Returns the tables, parents first.</summary>
    /// <exception cref="InvalidOperationException">A table cannot be synced. The message names the entity and the cause.</exception>
    public static IReadOnlyList<RowTable> Map(RowsDefinition rows, DbContext db)
    {
        if (db.Model.FindEntityType(typeof(HhsScope)) is null)
        {
            throw new InvalidOperationException($"AddRows(\"{rows.Family}\"): the model of {rows.ContextType.Name} lacks the package's tables. "
                + "Call AddRowTables() in OnModelCreating, and add a migration or call EnsureRowTablesAsync. "
                + "In a scaffolded context, call it in OnModelCreatingPartial, which the next scaffolding keeps.");
        }
        List<RowTable> tables = [];
        foreach (var definition in rows.Tables) tables.Add(MapTable(rows, definition, db, tables));
        foreach (var table in tables)
        {
            var mapper = new ColumnMapper(rows, table, tables);
            (table.Columns, table.SettableId) = (mapper.Map(), mapper.MapSettableId());
            table.SettableReferences = mapper.MapSettableReferences();
            if (table.Definition.Dropped.FirstOrDefault(name => name == RowTable.IdName || table.FindColumn(name) is not null) is { } synced)
                throw Error(rows, table.Definition, $"'{synced}' is synced, so it cannot be dropped. Remove it from the columns, or from Dropped.");
        }
        foreach (var table in tables) RequireTranslation(rows, table, db);
        foreach (var table in tables) RequireDeclaredReferences(rows, table, tables, db);
        return ParentsFirst(tables);
    }

    public static InvalidOperationException Error(RowsDefinition rows, TableDefinition table, string cause, Exception? inner = null)
    {
        string entity = table.ClrType == typeof(Dictionary<string, object>) ? table.Name : table.ClrType.Name;
        return new($"AddRows(\"{rows.Family}\") cannot sync {entity}: {cause}", inner);
    }

    private static RowTable MapTable(RowsDefinition rows, TableDefinition table, DbContext db, List<RowTable> earlier)
    {
        if (table.Relation is not null) table = LinkTables.Complete(rows, table, db.Model);
        if (FindEntity(table, db) is not { } entity || entity.IsOwned())
            throw Refuse($"it is not an entity of {rows.ContextType.Name}, or is an owned type. Pass an entity with its own key to Row.For.");
        if (earlier.Any(other => other.EntityType == entity)) throw Refuse("it has two tables. Declare one, and combine the queries with Concat.");
        if (earlier.Any(other => other.Name == table.Name)) throw Refuse($"two tables have the name '{table.Name}'. Pass another name to Table.");
        if (table.Name.Length is 0 or > NameLengthMax || !table.Name.All(letter => char.IsLetterOrDigit(letter) || letter == '_'))
            throw Refuse($"'{table.Name}' cannot be a table's name. Pass a name of 1 to {NameLengthMax} letters, digits or underscores to Table.");
        if (entity.FindPrimaryKey() is not { } primaryKey) throw Refuse("it has no primary key.");
        if (primaryKey.Properties.FirstOrDefault(key => key.DeclaringType is IComplexType) is { } nested)
            throw Refuse($"its key {nested.Name} is a member of a complex type. Make it a property of the entity.");
        var ids = new KeyFormat([.. primaryKey.Properties.Select(key => IdFormat.Of(key)
            ?? throw Refuse($"its key {key.Name} is a {key.ClrType.Name}, which has no exact spelling. Give it a value converter to a type such as string."))]);
        bool isWritable = table.Create is not null || table.CanDelete || table.Editable.Count > 0;
        if (isWritable && entity.GetViewName() is not null && entity.GetTableName() is null) throw Refuse("it is a view, so devices can only read it.");
        return new(table, entity, primaryKey, ids, rows.ScopeFormat);

        InvalidOperationException Refuse(string cause) => Error(rows, table, cause);
    }

    // Several entities can share one class, as the links of many-to-many relations do. The query's sets, or else the table's name, tell which is meant.
    private static IEntityType? FindEntity(TableDefinition table, DbContext db)
    {
        if (db.Model.FindEntityType(table.ClrType) is { } entity) return entity;
        if (table.Relation is var (owner, relation)) return db.Model.FindEntityType(owner)!.FindSkipNavigation(relation)!.JoinEntityType;
        var shared = db.Model.FindEntityTypes(table.ClrType).Where(type => !type.IsOwned()).ToList();
        if (shared.Count > 1) shared = [.. shared.Intersect(QueryShape.Of(db.Model, ScopeLookup.WithSets(table.Query(db).Expression)).Sets)];
        return shared is [var only] ? only : shared.Find(type => type.Name == table.Name);
    }

    private static void RequireTranslation(RowsDefinition rows, RowTable table, DbContext db)
    {
        try
        {
            table.Queries.Translate(db);
        }
        // This runs the app's query and its global filters, which can throw any exception.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw Error(rows, table.Definition, $"EF Core cannot translate its query when that is filtered by scope and by key. {error.Message}", error);
        }
    }

    private static void RequireDeclaredReferences(RowsDefinition rows, RowTable table, List<RowTable> tables, DbContext db)
    {
        foreach (var column in table.SettableColumns)
        {
            if (tables.Find(other => JoinFinder.UseOf(table, column, other, db) == ColumnUse.Join) is not { } joined) continue;
            throw Error(rows, table.Definition, $"devices cannot set {column.Path.Name}, because the query of {joined.Name} joins on it, so a user could "
                + "choose any rows for her scope. Declare it as a foreign key to a synced table, or let only the server set it.");
        }
    }

    // In a cycle of references, the table that was declared first comes last.
    private static List<RowTable> ParentsFirst(List<RowTable> tables)
    {
        List<RowTable> ordered = [];
        HashSet<RowTable> visited = [];
        tables.ForEach(Visit);
        return ordered;

        void Visit(RowTable table)
        {
            if (!visited.Add(table)) return;
            foreach (var parent in table.Columns.Select(column => column.Target).OfType<RowTable>()) Visit(parent);
            ordered.Add(table);
        }
    }

    private const int NameLengthMax = 64;
}

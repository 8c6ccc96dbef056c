using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Empties the live tables of collections that an app's server has deleted.</summary>
/// <remarks>
/// An object that is missing for another reason keeps its rows, because they may be the last copy of its data.
/// The members that use the database need the lock from <see cref="TableCatalog.LockAsync"/>.
/// </remarks>
/// <param name="node">The local node.</param>
/// <param name="database">The database that contains the tables.</param>
/// <param name="names">The object names that tables follow.</param>
internal sealed class DeletedCollections(HhsNode node, TablesDatabase database, FollowedNames names)
{
    /// <summary>Returns whether the table's object was erased, and has no replacement that the table could switch to.</summary>
    public bool IsDeleted(TableDefinition table)
    {
        // The server moves a name before it drops the old object, so the name must be read last.
        if (!IsErased(table)) return false;
        if (table.Member is not null) return true;   // A space cannot forget its history, so only a deletion erases it.
        var localNames = new LocalNames(node.Journal);
        if (names.ObjectNameOf(table.Name) is { } name) return !localNames.TryFind(name, out _);
        // The app has not chosen this table, or not yet, so only its SQL name is known.
        return localNames.All.All(each => database.NameOf(each.Name) != table.Name);
    }

    /// <summary>Returns whether <see cref="Clear"/> has emptied the table, and no program has written to it since.</summary>
    public bool IsCleared(TableDefinition table) =>
        table is { Version: null, Error: null } && IsErased(table) && !HasRows(table) && !EditStore.Any(database.Connection, table.Name);

    /// <summary>Refuses the table's pending edits, and deletes its rows and conflicts. The table stays, so that the app's queries keep working.</summary>
    /// <exception cref="HhsException">A user's trigger has prevented the deletion.</exception>
    public void Clear(TableDefinition table)
    {
        EditStore.Refuse(database, table, keepsNewRows: false, "the collection was deleted");
        database.SuspendTriggers(table.Name);
        if (HasRows(table)) database.Connection.Execute($"delete from {RowsOf(table)}", table.Name);
        if (HasRows(table)) throw EditPlanner.Refusal("its collection was deleted, but a trigger keeps some rows");
        database.Connection.Execute("delete from hhs_conflicts where source = @p0", table.Name);
        (table with { Version = null, PendingWork = PendingWork.Columns, Error = null }).Write(database.Connection);
    }

    /// <summary>Returns the name of the deleted space that <c>shops/a</c> or <c>shops/a_seats</c> refers to; null if there is none.</summary>
    public string? FindSpace(string name)
    {
        var generations = new GenerationStore(node.Journal);
        for (int end = name.Length; end > 0; end = name.LastIndexOf('_', end - 1))
        {
            if (generations.Read(name[..end]).IsDeleted) return name[..end];
        }
        return null;
    }

    private bool IsErased(TableDefinition table) => FrozenObjects.Contains(node.Journal, table.Object) && !node.Journal.Contains(table.Object, table.Object);

    private bool HasRows(TableDefinition table) =>
        database.IsLiveTable(table.Table) && database.Connection.QueryStrings($"select 'row' from {RowsOf(table)} limit 1", table.Name).Count > 0;

    // All texts and counters share one SQL table.
    private static string RowsOf(TableDefinition table) => SqlText.Quoted(table.Table) + (table.Kind == RowKind.Value ? " where name = @p0" : "");
}

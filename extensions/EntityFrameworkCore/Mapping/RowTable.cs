using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>A declared table that has been checked against the model.</summary>
/// <remarks>EF Core builds its model again if its cache evicts it. So give a context the names of these types and properties, never the objects.</remarks>
internal sealed class RowTable(TableDefinition definition, IEntityType entityType, IKey key, KeyFormat ids, IdFormat scopes)
{
    public string Name => definition.Name;

    /// <summary>The beginning of the items' keys, such as <c>Visit:</c>.</summary>
    public string KeyPrefix { get; } = $"{definition.Name}:";

    public TableDefinition Definition => definition;

    public IEntityType EntityType => entityType;

    /// <summary>The columns of the primary key.</summary>
    public IReadOnlyList<IProperty> KeyProperties => key.Properties;

    public KeyFormat Ids => ids;

    /// <summary>True if a part of the key is a reference. A row then gets its id from its parent, and not from a counter or by chance.</summary>
    public bool HasParentsId { get; } = key.Properties.SelectMany(part => part.GetContainingForeignKeys())
        .Any(foreignKey => ReferenceMapper.IsReference(foreignKey) && foreignKey.DeclaringEntityType.IsAssignableFrom(entityType));

    /// <summary>False for a random Guid, which is never given to another row.</summary>
    public bool CanIdReturn => ids.IsNumber || ids.IsText || HasParentsId;

    /// <summary>The synced columns, without <c>id</c>. They are set once all tables exist, because they refer to tables.</summary>
    public IReadOnlyList<RowColumn> Columns { get; set; } = [];

    /// <summary>The key, if it is named <c>Id</c> and a device's new row may set it. A key with another name is one of the <see cref="Columns"/>.</summary>
    public RowColumn? SettableId { get; set; }

    /// <summary>The columns that a device may set in a new row or by an edit.</summary>
    public IEnumerable<RowColumn> SettableColumns => Columns.Append(SettableId).OfType<RowColumn>().Where(column => column.CanSetOnAdd || column.CanEdit);

    /// <summary>The foreign keys of which a device can change any part.</summary>
    public IReadOnlyList<RowReference> SettableReferences { get; set; } = [];

    public TableQueries Queries => field ??= TableQueries.Create(this, scopes);

    public bool CanAdd => definition.Create is not null;

    public bool CanDelete => definition.CanDelete;

    /// <summary>Returns the column with exactly this name in an item, or null.</summary>
    public RowColumn? FindColumn(string jsonName) => Columns.FirstOrDefault(column => column.JsonName == jsonName);

    /// <summary>Returns the id of a tracked row. A new row has its final id only after it is saved.</summary>
    public string IdOf(EntityEntry row) => ids.Join([.. key.Properties.Select(part => row.Property(part.Name).CurrentValue)]);

    /// <summary>Returns the entry of an entity that the context does not track yet. Several entities can share one class.</summary>
    public EntityEntry EntryOf(DbContext db, object entity) => entityType.HasSharedClrType ? Queries.SharedEntryOf(db, entity) : db.Entry(entity);

    /// <summary>Runs the app's rules, and returns the first reason, or null.</summary>
    public async Task<string?> CheckAsync(RuleCall call)
    {
        foreach (var rule in definition.Rules)
        {
            if (await rule(call, scopes.Parse(call.Scope)!).ConfigureAwait(false) is { } reason) return reason;
        }
        return null;
    }

    /// <summary>The read-only property in which each item has its primary key.</summary>
    public const string IdName = "id";
}

/// <summary>One row in one scope. <paramref name="Values"/> has the C# values of the table's columns, in their order.</summary>
internal sealed record RowData(RowTable Table, string Scope, string Id, object?[] Values);

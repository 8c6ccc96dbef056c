using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Recognizes a link that another writer has already added or removed. Both writers agree then, so the second write changes nothing.</summary>
/// <remarks>
/// A link is a row of a many-to-many relation, or a row in which devices set only references, and which a unique key of several columns has only once.
/// Other rows are left out: two equal lines of an order can mean two items, and a deletion can be the condition for the rest of its transaction.
/// </remarks>
internal sealed class SameLinks(DeviceWrite write, RowTable table, DbContext db)
{
    /// <summary>Returns the columns that identify a link, or null if the table's rows are no links.</summary>
    public static IReadOnlyList<IProperty>? KeyOf(RowTable table)
    {
        var type = table.EntityType;
        var sides = type.GetForeignKeys().Where(key => key.GetReferencingSkipNavigations().Any()).ToList();
        if (sides.Count == 0 && table.SettableColumns.Any(column => column.Target is null)) return null;
        if (sides.Count == 0) sides.AddRange(table.SettableReferences.Select(reference => reference.ForeignKey));
        if (sides.Count == 0) return null;

        var unique = UniqueKeys.Of(type)
            .Where(key => key.Count > 1 && key.All(column => column.Objects.Count == 0))
            .Select(key => key.Select(column => column.Property).ToList());
        return unique.FirstOrDefault(key => sides.SelectMany(side => side.Properties).All(key.Contains));
    }

    /// <summary>Returns the scope's row for the same link as a new entity, or null.</summary>
    public async Task<EntityEntry?> FindAsync(EntityEntry added)
    {
        if (KeyOf(table) is not { } key) return null;
        object?[] values = EntityKey.ValuesOf(added, key);
        if (values.Contains(null)) return null;
        var same = await EntitySet.Of(db, table.EntityType).LoadAsync(key, [values], write.Cancel).ConfigureAwait(false);
        if (same is not [var stored]) return null;
        var inScope = await table.Queries.IdsInScopeAsync(db, write.Scope, [table.IdOf(stored)], write.Cancel).ConfigureAwait(false);
        return inScope.Count > 0 ? stored : null;
    }

    /// <summary>Returns true if the write removes a link that its author has seen, and that no longer exists. The id is null if the key has no row.</summary>
    public async Task<bool> IsRemovedAlreadyAsync(string? id)
    {
        // For any other key, the answer would tell her whether other users have that link.
        if (!write.Change.RemovesSeenItem || !table.CanDelete || KeyOf(table) is null) return false;
        return id is null || (await table.Queries.IdsInTableAsync(db, [id], write.Cancel).ConfigureAwait(false)).Count == 0;
    }
}

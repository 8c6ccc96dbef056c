using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the tables that the columns of one table refer to.</summary>
internal sealed class ReferenceMapper(RowTable table, IReadOnlyList<RowTable> tables)
{
    /// <summary>Returns the part in which a foreign key travels, or null if none can have it.</summary>
    /// <remarks>It is the last synced part that no other foreign key shares. If some of those are outside the primary key, it is one of them.</remarks>
    public static IProperty? MainPartOf(IForeignKey foreignKey, Func<IProperty, bool> isSynced)
    {
        if (foreignKey.Properties is [var only]) return only;
        var own = foreignKey.Properties.Where(part => part.GetContainingForeignKeys().Count(IsReference) == 1).ToList();
        if (own.Exists(part => !part.IsPrimaryKey())) own.RemoveAll(part => part.IsPrimaryKey());
        return own.LastOrDefault(isSynced);
    }

    /// <summary>Returns false for the foreign keys that only link the tables of one entity.</summary>
    public static bool IsReference(IForeignKey foreignKey) => !foreignKey.IsBaseLinking() && !foreignKey.IsOwnership;

    /// <summary>Returns all foreign keys that have a column. Returns none, with a problem, if one of them cannot travel as an item's key.</summary>
    public List<RowReference> ReferencesOf(ColumnPath column, out string? problem)
    {
        problem = null;
        List<RowReference> references = [];
        foreach (var foreignKey in column.Property.GetContainingForeignKeys().Where(key => IsReference(key) && IsOfTable(key, column)))
        {
            var target = TableOf(foreignKey.PrincipalEntityType);
            problem = ProblemOf(foreignKey, target, references.Find(reference => !reference.IsComposite)?.Target);
            if (problem is not null) return [];
            references.Add(new(foreignKey, target!, [.. foreignKey.Properties.Select(column.Beside)]));
        }
        return references;
    }

    private string? ProblemOf(IForeignKey foreignKey, RowTable? target, RowTable? otherTarget)
    {
        string principal = foreignKey.PrincipalEntityType.ShortName();
        if (!foreignKey.PrincipalKey.IsPrimaryKey()) return $"it refers to {principal} by an alternate key";
        if (target is null) return $"it refers to {principal}, which has no table. Declare one with the rows that a user may choose";
        if (foreignKey.Properties.Count == 1) return (otherTarget ?? target) == target ? null : $"it refers to both {otherTarget!.Name} and {target.Name}";
        return table.EntityType.GetDerivedTypes().Contains(foreignKey.DeclaringEntityType) ? "it is part of a composite foreign key of a derived type" : null;
    }

    private bool IsOfTable(IForeignKey foreignKey, ColumnPath column) => column.Objects.Count > 0
        || foreignKey.DeclaringEntityType.IsAssignableFrom(table.EntityType) || table.EntityType.IsAssignableFrom(foreignKey.DeclaringEntityType);

    // Returns the table of the entity, or else of its nearest base type, or else of its only synced derived type.
    private RowTable? TableOf(IEntityType entity)
    {
        for (var type = entity; type is not null; type = type.BaseType)
        {
            if (tables.FirstOrDefault(other => other.EntityType == type) is { } found) return found;
        }
        return tables.Where(other => entity.IsAssignableFrom(other.EntityType)).ToList() is [var derived] ? derived : null;
    }
}

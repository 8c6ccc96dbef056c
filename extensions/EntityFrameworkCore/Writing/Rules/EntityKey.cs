using System.Collections;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Identifies a row of any entity, synced or not.</summary>
/// <param name="Type">The name of the hierarchy's root type.</param>
/// <param name="Values">The values of the primary key.</param>
internal sealed record EntityKey(string Type, object?[] Values)
{
    public static EntityKey Of(IEntityType type, object?[] values) => new(type.GetRootType().Name, values);

    public static EntityKey Of(EntityEntry row) => Of(row.Metadata, ValuesOf(row, row.Metadata.FindPrimaryKey()!.Properties));

    public static object?[] ValuesOf(EntityEntry row, IEnumerable<IProperty> properties) =>
        [.. properties.Select(property => row.Property(property.Name).CurrentValue)];

    /// <summary>Returns the rows that a row refers to by their primary keys.</summary>
    public static IEnumerable<EntityKey> ParentsOf(IEntityType type, Func<IProperty, object?> valueOf) =>
        from foreignKey in type.GetForeignKeys()
        where ReferenceMapper.IsReference(foreignKey) && foreignKey.PrincipalKey.IsPrimaryKey()
        let values = foreignKey.Properties.Select(valueOf).ToArray()
        where Array.TrueForAll(values, value => value is not null)
        select Of(foreignKey.PrincipalEntityType, values);

    public static IEnumerable<EntityKey> ParentsOf(EntityEntry row) => ParentsOf(row.Metadata, property => row.Property(property).CurrentValue);

    public bool Equals(EntityKey? other) => Type == other?.Type && Comparer.Equals(Values, other.Values);

    public override int GetHashCode() => HashCode.Combine(Type, Comparer.GetHashCode(Values));

    private static readonly IEqualityComparer Comparer = StructuralComparisons.StructuralEqualityComparer;
}

using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Queries all rows of an entity, whatever their scopes are. Global filters do not apply, because a table's query can ignore them too.</summary>
internal abstract class EntitySet
{
    public static EntitySet Of(DbContext db, IEntityType type) => (EntitySet)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(type.ClrType), db, type)!;

    /// <summary>Loads an entity with tracking, or returns null. The database's collation compares the key.</summary>
    public abstract Task<object?> FindAsync(object?[] keyValues, CancellationToken cancel);

    /// <summary>Returns true if any row has a value.</summary>
    public abstract Task<bool> HasValueAsync(string property, object value, CancellationToken cancel);

    private sealed class Typed<T>(DbContext db, IEntityType type) : EntitySet where T : class
    {
        private readonly IQueryable<T> _rows = QueryParts.SetOf<T>(db, type).IgnoreQueryFilters();

        public override async Task<object?> FindAsync(object?[] keyValues, CancellationToken cancel)
        {
            var found = QueryParts.Where(_rows, row => QueryParts.HasKey(row, type.FindPrimaryKey()!.Properties, [keyValues]));
            return (await found.ToListAsync(cancel).ConfigureAwait(false)).FirstOrDefault();
        }

        public override Task<bool> HasValueAsync(string property, object value, CancellationToken cancel) =>
            _rows.AnyAsync(row => Equals(EF.Property<object>(row, property), value), cancel);
    }
}

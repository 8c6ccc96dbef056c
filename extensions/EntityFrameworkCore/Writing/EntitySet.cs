using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Queries all rows of an entity, whatever their scopes are. Global filters do not apply, because a table's query can ignore them too.</summary>
internal abstract class EntitySet
{
    public static EntitySet Of(DbContext db, IEntityType type) => (EntitySet)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(type.ClrType), db, type)!;

    /// <summary>Loads an entity with tracking, or returns null. The database's collation compares the key.</summary>
    public abstract Task<EntityEntry?> FindAsync(object?[] keyValues, CancellationToken cancel);

    /// <summary>Loads the entities that have one of some values in each of the properties, with tracking.</summary>
    public abstract Task<List<EntityEntry>> LoadAsync(IReadOnlyList<IProperty> properties, IReadOnlyList<object?[]> values, CancellationToken cancel);

    /// <summary>Returns the primary keys of any few rows.</summary>
    public abstract Task<List<object?[]>> ReadKeysAsync(int count, CancellationToken cancel);

    /// <summary>Returns true if any row has a value.</summary>
    public abstract Task<bool> HasValueAsync(string property, object value, CancellationToken cancel);

    /// <summary>Returns the entry of a tracked or untracked entity. Several entities can share one class.</summary>
    public abstract EntityEntry EntryOf(object entity);

    private sealed class Typed<T>(DbContext db, IEntityType type) : EntitySet where T : class
    {
        private IQueryable<T> Rows => QueryParts.SetOf<T>(db, type).IgnoreQueryFilters();

        public override async Task<EntityEntry?> FindAsync(object?[] keyValues, CancellationToken cancel) =>
            (await LoadAsync(type.FindPrimaryKey()!.Properties, [keyValues], cancel).ConfigureAwait(false)).FirstOrDefault();

        public override async Task<List<EntityEntry>> LoadAsync(IReadOnlyList<IProperty> properties, IReadOnlyList<object?[]> values, CancellationToken cancel)
        {
            var found = await QueryParts.Where(Rows, row => QueryParts.HasKey(row, properties, values)).ToListAsync(cancel).ConfigureAwait(false);
            return found.ConvertAll(EntryOf);
        }

        // EF Core warns about a limit without an order.
        public override Task<List<object?[]>> ReadKeysAsync(int count, CancellationToken cancel)
        {
            var key = type.FindPrimaryKey()!.Properties;
            string first = key[0].Name;
            var rows = Rows.OrderByDescending(row => EF.Property<object>(row, first)).Take(count);
            return rows.Select(QueryParts.ArrayOf<T>(row => key.Select(part => QueryParts.Read(row, part)))).ToListAsync(cancel);
        }

        public override Task<bool> HasValueAsync(string property, object value, CancellationToken cancel) =>
            Rows.AnyAsync(row => Equals(EF.Property<object>(row, property), value), cancel);

        public override EntityEntry EntryOf(object entity) => type.HasSharedClrType ? db.Set<T>(type.Name).Entry((T)entity) : db.Entry(entity);
    }
}

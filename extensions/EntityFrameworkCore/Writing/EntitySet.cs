using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Queries all rows of an entity, whatever their scopes are.</summary>
internal abstract class EntitySet
{
    public static EntitySet Of(DbContext db, IEntityType type) => (EntitySet)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(type.ClrType), db, type)!;

    /// <summary>Loads an entity with tracking, or returns null. Global filters apply.</summary>
    public abstract Task<object?> FindAsync(object?[] keyValues, CancellationToken cancel);

    /// <summary>Returns true if any row has a value, even one that a global filter hides.</summary>
    public abstract Task<bool> HasValueAsync(string property, object value, CancellationToken cancel);

    private sealed class Typed<T>(DbContext db, IEntityType type) : EntitySet where T : class
    {
        private readonly DbSet<T> _set = type.HasSharedClrType ? db.Set<T>(type.Name) : db.Set<T>();

        public override async Task<object?> FindAsync(object?[] keyValues, CancellationToken cancel) =>
            await _set.FindAsync(keyValues, cancel).ConfigureAwait(false);

        public override Task<bool> HasValueAsync(string property, object value, CancellationToken cancel) =>
            _set.IgnoreQueryFilters().AnyAsync(row => Equals(EF.Property<object>(row, property), value), cancel);
    }
}

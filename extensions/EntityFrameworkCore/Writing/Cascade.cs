using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Follows the model's foreign keys, to find the rows that the database would delete or change together with one row.</summary>
/// <remarks>It ignores global filters, as the database does. It tracks no entities, because EF Core would then delete them even after a soft delete.</remarks>
internal sealed class Cascade(DeviceWrite write, DbContext db, EntityEntry deleted)
{
    private readonly FoundRow _root = new(deleted.Metadata, KeysOf(deleted.Metadata).ToDictionary(key => key, key => deleted.Property(key).CurrentValue));
    private readonly IReadOnlyList<RowTable> _tables = write.Family.Tables;

    /// <summary>Returns true if the deletion would reach a row of a synced table that is outside the scope. Call it before the deletion.</summary>
    public async Task<bool> LeavesScopeAsync()
    {
        Queue<FoundRow> pending = new([_root]);
        HashSet<string> visited = [_root.Identity];
        while (pending.TryDequeue(out var parent))
        {
            foreach (var foreignKey in CascadesFrom(parent.Type).Where(foreignKey => CanReachTable(foreignKey, [])))
            {
                object?[] key = [.. foreignKey.PrincipalKey.Properties.Select(property => parent.Keys[property])];
                var children = await ReadAsync(foreignKey.DeclaringEntityType, foreignKey.Properties, key).ConfigureAwait(false);
                if (!await AreInScopeAsync(foreignKey.DeclaringEntityType, children).ConfigureAwait(false)) return true;
                if (foreignKey.DeleteBehavior != DeleteBehavior.Cascade) continue;
                foreach (var child in children.Where(child => visited.Add(child.Identity))) pending.Enqueue(child);
            }
        }
        return false;
    }

    /// <summary>Returns true if the row is really gone from its table.</summary>
    public async Task<bool> HasRunAsync()
    {
        var key = _root.Type.FindPrimaryKey()!.Properties;
        return (await ReadAsync(_root.Type, key, [.. key.Select(property => _root.Keys[property])]).ConfigureAwait(false)).Count == 0;
    }

    private async Task<bool> AreInScopeAsync(IEntityType type, List<FoundRow> rows)
    {
        var tables = TablesOf(type).ToList();
        if (tables is not [var first, ..]) return true;
        HashSet<string> outside = [.. rows.Select(row => first.Ids.ToText(row.Keys[first.Key]!))];
        foreach (var table in tables) outside.ExceptWith(await table.Queries.IdsInScopeAsync(db, write.Scope, outside, write.Cancel).ConfigureAwait(false));
        return outside.Count == 0;
    }

    private IEnumerable<RowTable> TablesOf(IEntityType type) =>
        _tables.Where(table => table.EntityType.IsAssignableFrom(type) || type.IsAssignableFrom(table.EntityType));

    private bool CanReachTable(IForeignKey foreignKey, HashSet<IForeignKey> visited) => TablesOf(foreignKey.DeclaringEntityType).Any()
        || (visited.Add(foreignKey) && CascadesFrom(foreignKey.DeclaringEntityType).Any(next => CanReachTable(next, visited)));

    private static IEnumerable<IForeignKey> CascadesFrom(IEntityType type) => type.GetDerivedTypesInclusive()
        .SelectMany(each => each.GetReferencingForeignKeys()).Distinct()
        .Where(foreignKey => foreignKey is { DeleteBehavior: DeleteBehavior.Cascade or DeleteBehavior.SetNull, IsOwnership: false })
        .Where(foreignKey => !foreignKey.IsBaseLinking());

    private static IEnumerable<IProperty> KeysOf(IEntityType type) => type.GetKeys().SelectMany(key => key.Properties).Distinct();

    private Task<List<FoundRow>> ReadAsync(IEntityType type, IReadOnlyList<IProperty> columns, object?[] values) =>
        (Task<List<FoundRow>>)ReadMethod.MakeGenericMethod(type.ClrType).Invoke(this, [type, columns, values])!;

    private async Task<List<FoundRow>> ReadKeysAsync<T>(IEntityType type, IReadOnlyList<IProperty> columns, object?[] values) where T : class
    {
        var rows = (type.HasSharedClrType ? db.Set<T>(type.Name) : db.Set<T>()).IgnoreQueryFilters().AsNoTracking();
        foreach (var (name, value) in columns.Select(column => column.Name).Zip(values))
            rows = rows.Where(row => Equals(EF.Property<object>(row, name), value));
        var (keys, entity) = (KeysOf(type).ToList(), Expression.Parameter(typeof(T), "row"));
        var reads = keys.Select(key => Expression.Call(typeof(EF), nameof(EF.Property), [key.ClrType], entity, Expression.Constant(key.Name)));
        var array = Expression.NewArrayInit(typeof(object), reads.Select(read => Expression.Convert(read, typeof(object))));
        var found = await rows.Select(Expression.Lambda<Func<T, object?[]>>(array, entity)).ToListAsync(write.Cancel).ConfigureAwait(false);
        return found.ConvertAll(row => new FoundRow(type, keys.Zip(row).ToDictionary()));
    }

    /// <summary>A row with the values of its primary and alternate keys.</summary>
    private sealed record FoundRow(IEntityType Type, Dictionary<IProperty, object?> Keys)
    {
        public string Identity => $"{Type.Name} {Hashes.Of([.. Keys.Select(key => TextOf(key.Key, key.Value))])}";

        private static string? TextOf(IProperty key, object? value) => key.GetRelationalTypeMapping().GenerateSqlLiteral(value);
    }

    private static readonly MethodInfo ReadMethod = typeof(Cascade).GetMethod(nameof(ReadKeysAsync), BindingFlags.Instance | BindingFlags.NonPublic)!;
}

using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Follows the model's foreign keys, to find the rows that the database or EF Core can delete or change together with one row.</summary>
/// <remarks>It ignores global filters, as the database does. It tracks no entities, because EF Core would then delete them even after a soft delete.</remarks>
internal sealed class Cascade(DeviceWrite write, DbContext db, EntityEntry deleted)
{
    private readonly FoundRow _root = RootOf(deleted, write.Family.Tables[0].EntityType.Model);
    private readonly IReadOnlyList<RowTable> _tables = write.Family.Tables;
    private readonly List<(IForeignKey ForeignKey, object?[] Key, HashSet<string> Rows)> _outside = [];

    /// <summary>The rows of the scope that the deletion can leave without their parent. <see cref="FindRowsOutsideAsync"/> finds them.</summary>
    public List<EntityKey> Unlinked { get; } = [];

    /// <summary>Notes the synced rows outside the scope that the deletion can reach. Call it before the deletion.</summary>
    public async Task FindRowsOutsideAsync()
    {
        Queue<FoundRow> pending = new([_root]);
        HashSet<string> visited = [_root.Identity];
        while (pending.TryDequeue(out var parent))
        {
            foreach (var foreignKey in CascadesFrom(parent.Type).Where(foreignKey => CanReachTable(foreignKey, [])))
            {
                object?[] key = [.. foreignKey.PrincipalKey.Properties.Select(property => parent.Values[property])];
                var children = await ReadChildrenAsync(foreignKey, key, isWhole: false).ConfigureAwait(false);
                var isOutside = await FindOutsideAsync(RowTypeOf(foreignKey), children).ConfigureAwait(false);
                if (children.Exists(isOutside))
                {
                    var whole = await ReadChildrenAsync(foreignKey, key, isWhole: true).ConfigureAwait(false);
                    _outside.Add((foreignKey, key, [.. whole.FindAll(isOutside).Select(child => child.Identity)]));
                }
                var inside = children.Where(child => !isOutside(child));
                bool deletesChildren = foreignKey.DeleteBehavior is DeleteBehavior.Cascade or DeleteBehavior.ClientCascade;
                if (!deletesChildren) Unlinked.AddRange(inside.Select(child => child.Key));
                else foreach (var child in inside.Where(child => visited.Add(child.Identity))) pending.Enqueue(child);
            }
        }
    }

    /// <summary>Returns true if one of those rows is gone or changed. A soft deletion can leave them alone, or cascade to those that were loaded.</summary>
    public async Task<bool> HasChangedRowsOutsideAsync()
    {
        foreach (var (foreignKey, key, before) in _outside)
        {
            var after = await ReadChildrenAsync(foreignKey, key, isWhole: true).ConfigureAwait(false);
            if (!before.IsSubsetOf(after.Select(child => child.Identity))) return true;
        }
        return false;
    }

    // The types are compared with those of the tables, so they must come from the same instance of the model.
    private static FoundRow RootOf(EntityEntry row, IModel model)
    {
        var type = model.FindEntityType(row.Metadata.Name)!;
        return new(type, KeysOf(type).ToDictionary(key => key, key => row.Property(key.Name).CurrentValue));
    }

    private async Task<Predicate<FoundRow>> FindOutsideAsync(IEntityType type, List<FoundRow> rows)
    {
        var tables = TablesOf(type).ToList();
        if (tables is not [var first, ..]) return _ => false;
        HashSet<string> outside = [.. rows.Select(IdOf)];
        foreach (var table in tables) outside.ExceptWith(await table.Queries.IdsInScopeAsync(db, write.Scope, outside, write.Cancel).ConfigureAwait(false));
        return row => outside.Contains(IdOf(row));

        string IdOf(FoundRow row) => first.Ids.Join([.. first.KeyProperties.Select(key => row.Values[key])]);
    }

    private IEnumerable<RowTable> TablesOf(IEntityType type) =>
        _tables.Where(table => table.EntityType.IsAssignableFrom(type) || type.IsAssignableFrom(table.EntityType));

    private bool CanReachTable(IForeignKey foreignKey, HashSet<IForeignKey> visited) => TablesOf(RowTypeOf(foreignKey)).Any()
        || (visited.Add(foreignKey) && CascadesFrom(RowTypeOf(foreignKey)).Any(next => CanReachTable(next, visited)));

    // EF Core itself deletes or unlinks the children that are loaded, with every behaviour except ClientNoAction.
    private static IEnumerable<IForeignKey> CascadesFrom(IEntityType type) => type.GetDerivedTypesInclusive()
        .SelectMany(each => each.GetReferencingForeignKeys()).Distinct()
        .Where(foreignKey => foreignKey is { DeleteBehavior: not DeleteBehavior.ClientNoAction, IsOwnership: false })
        .Where(foreignKey => !foreignKey.IsBaseLinking());

    // A foreign key of an owned object is a column of its owner's row.
    private static IEntityType RowTypeOf(IForeignKey foreignKey)
    {
        var type = foreignKey.DeclaringEntityType;
        while (type.FindOwnership() is { IsUnique: true } ownership) type = ownership.PrincipalEntityType;
        return type;
    }

    private static IEnumerable<IProperty> KeysOf(IEntityType type) => type.GetKeys().SelectMany(key => key.Properties).Distinct();

    private Task<List<FoundRow>> ReadChildrenAsync(IForeignKey foreignKey, object?[] key, bool isWhole)
    {
        var type = RowTypeOf(foreignKey);
        List<IProperty> wanted = [.. isWhole ? type.GetProperties() : KeysOf(type)];
        return (Task<List<FoundRow>>)ReadMethod.MakeGenericMethod(type.ClrType).Invoke(this, [foreignKey, key, wanted])!;
    }

    private async Task<List<FoundRow>> ReadAsync<T>(IForeignKey foreignKey, object?[] key, List<IProperty> wanted) where T : class
    {
        var type = RowTypeOf(foreignKey);
        var rows = QueryParts.SetOf<T>(db, type).IgnoreQueryFilters().AsNoTracking();
        foreach (var (part, value) in foreignKey.Properties.Zip(key))
        {
            var path = ColumnPath.AllOf(type).First(each => each.Property == part);
            Expression<Func<object?>> parameter = () => value;
            rows = QueryParts.Where(rows, row => QueryParts.AreEqual(path.ReadFrom(row), parameter.Body));
        }
        var projection = QueryParts.ArrayOf<T>(row => wanted.Select(column => QueryParts.Read(row, column)));
        try
        {
            var found = await rows.Select(projection).ToListAsync(write.Cancel).ConfigureAwait(false);
            return found.ConvertAll(row => new FoundRow(type, wanted.Zip(row).ToDictionary()));
        }
        // Only rows outside the scope are read whole. If one cannot be read, nobody can tell that the deletion leaves it alone.
        catch (Exception error) when (wanted.Count > KeysOf(type).Count() && RowLoader.IsAboutValue(error))
        {
            throw Refuse.InUse();
        }
    }

    /// <summary>A row with the values of its primary and alternate keys, or of all its columns.</summary>
    private sealed record FoundRow(IEntityType Type, Dictionary<IProperty, object?> Values)
    {
        public EntityKey Key => EntityKey.Of(Type, [.. Type.FindPrimaryKey()!.Properties.Select(part => Values[part])]);

        public string Identity => $"{Type.Name} {Hashes.Of([.. Values.Select(pair => TextOf(pair.Key, pair.Value))])}";

        private static string? TextOf(IProperty column, object? value) => column.GetRelationalTypeMapping().GenerateSqlLiteral(value);
    }

    private static readonly MethodInfo ReadMethod = typeof(Cascade).GetMethod(nameof(ReadAsync), BindingFlags.Instance | BindingFlags.NonPublic)!;
}

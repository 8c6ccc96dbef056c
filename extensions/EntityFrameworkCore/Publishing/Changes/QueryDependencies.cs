using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>The rows of one table that a change of an entity can move between scopes.</summary>
internal enum MoveReach
{
    /// <summary>Only the changed row.</summary>
    OwnRow,

    /// <summary>The rows that the lookups return.</summary>
    JoinedRows,

    /// <summary>Any row of the scopes that the lookups return.</summary>
    Scope,
}

/// <summary>How the query of one table depends on one entity.</summary>
/// <param name="Names">The names of the properties that the query reads. Changing one can move rows between scopes, as can an insert or a deletion.</param>
/// <param name="Lookups">Find the scopes that such a change affects. Null if no query can tell.</param>
/// <param name="OwnRows">Finds the scopes that show a changed row. It is empty if the entity only takes part in the query.</param>
/// <param name="Reach">The rows that such a change can move.</param>
internal sealed record EntityUse(IReadOnlySet<string> Names, IReadOnlyList<ScopeLookup>? Lookups, IReadOnlyList<ScopeLookup> OwnRows, MoveReach Reach)
{
    /// <summary>True if the query reads a column that the database computes, and that any edit can therefore change.</summary>
    public bool ReadsComputed { get; init; }
}

/// <summary>The entities that a family's queries depend on. All types of a hierarchy count as its root type. It is immutable.</summary>
internal sealed partial class QueryDependencies
{
    // Entities are identified by name, because an app can have several instances of its model.
    private readonly ILookup<string, EntityUse> _uses;
    private readonly HashSet<string> _hiddenCascades, _withUsedDependents;
    private readonly string[] _usedTables, _storageTables;

    public QueryDependencies(RowFamily family, DbContext db)
    {
        var uses = family.Tables.SelectMany(table => UsesBy(family, table, db).Concat(UsesOfOwnedTypes(family, table)));
        _uses = uses.ToLookup(pair => pair.Entity.Name, pair => pair.Use);
        var roots = db.Model.GetEntityTypes().Where(entity => entity.BaseType is null).ToList();
        _hiddenCascades = [.. roots.Where(entity => !_uses.Contains(entity.Name) && LeadsToUsed(entity, IsCascade, [])).Select(entity => entity.Name)];
        _withUsedDependents = [.. roots.Where(entity => LeadsToUsed(entity, IsBetweenRows, [])).Select(entity => entity.Name)];
        _usedTables = TablesOf(db.Model.GetEntityTypes().Where(entity => UsesOf(entity).Any()));
        _storageTables = TablesOf(roots.Where(entity => StorageModel.Types.Contains(entity.ClrType)));
    }

    public IEnumerable<EntityUse> UsesOf(IEntityType entity) => _uses[entity.GetRootType().Name];

    /// <summary>Returns true if no query uses an entity, but its deletion makes the database delete or change rows that a query uses.</summary>
    public bool HasHiddenCascade(IEntityType entity) => _hiddenCascades.Contains(entity.GetRootType().Name);

    /// <summary>Returns true if rows that a query uses can refer to an entity, directly or through others. Its deletion may delete or change them.</summary>
    public bool HasUsedDependents(IEntityType entity) => _withUsedDependents.Contains(entity.GetRootType().Name);

    /// <summary>Returns true if a command of the app may change a table that a query uses.</summary>
    public bool MayChangeUsedTable(string sql)
    {
        return !_storageTables.Any(IsNamed) && _usedTables.Any(IsNamed);

        bool IsNamed(string table) => sql.Contains(table, StringComparison.OrdinalIgnoreCase);
    }

    private bool LeadsToUsed(IEntityType entity, Func<IForeignKey, bool> isFollowed, HashSet<IEntityType> visited) => visited.Add(entity) && entity
        .GetDerivedTypesInclusive()
        .SelectMany(type => type.GetDeclaredReferencingForeignKeys())
        .Where(isFollowed)
        .Select(key => key.DeclaringEntityType.GetRootType())
        .Any(dependent => _uses.Contains(dependent.Name) || LeadsToUsed(dependent, isFollowed, visited));

    private static bool IsCascade(IForeignKey key) => key.DeleteBehavior is DeleteBehavior.Cascade or DeleteBehavior.SetNull;

    private static bool IsBetweenRows(IForeignKey key) => !key.IsOwnership && !key.IsBaseLinking();

    private static string[] TablesOf(IEnumerable<IEntityType> entities) => [.. entities.Select(entity => entity.GetTableName()).OfType<string>().Distinct()];

    // EF Core saves an owned object as an entity of its own. Unless it has its owner's key, only a pass finds the scopes that show it.
    private static IEnumerable<(IEntityType Entity, EntityUse Use)> UsesOfOwnedTypes(RowFamily family, RowTable table)
    {
        ScopeLookup[] ownRows = [new(family, table, null)];
        var owned = table.Columns.SelectMany(column => column.Path.Objects).OfType<INavigation>().Select(navigation => navigation.TargetEntityType);
        return owned.Distinct().Select(entity => (entity, HasOwnersKey(entity)
            ? new EntityUse(new HashSet<string>(), ownRows, ownRows, MoveReach.OwnRow)
            : new EntityUse(entity.GetMembers().Select(member => member.Name).ToHashSet(), null, [], MoveReach.Scope)));
    }

    private static bool HasOwnersKey(IEntityType entity) => entity.FindOwnership() is not { } ownership
        || (ownership.Properties.SequenceEqual(entity.FindPrimaryKey()!.Properties)
            && ownership.PrincipalKey.IsPrimaryKey() && HasOwnersKey(ownership.PrincipalEntityType));

    private static List<(IEntityType Entity, EntityUse Use)> UsesBy(RowFamily family, RowTable table, DbContext db)
    {
        var own = db.Model.FindEntityType(table.EntityType.Name)!.GetRootType();
        ScopeLookup[] ownRows = [new(family, table, null)];
        try
        {
            var shape = QueryShape.Of(db.Model, ScopeLookup.ExpressionOf(table, db));
            return [.. shape.Entities.Append(own).Distinct().Select(entity => (entity, UseOf(entity, shape)))];
        }
        // The regular pass still finds the changes of the query's other entities.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogUnknownShape(family.Log, error, table.Name, family.Name);
            return [(own, new(PropertiesOf(own).Select(property => property.Name).ToHashSet(), ownRows, ownRows, MoveReach.Scope))];
        }

        EntityUse UseOf(IEntityType entity, QueryShape shape)
        {
            var names = shape.NamesOf(entity);
            if (shape.IsOpaque) names.UnionWith(PropertiesOf(entity).Select(property => property.Name));
            var lookups = LookupsOf(entity, shape);
            var reach = lookups == ownRows ? OwnReachIn(shape) : JoinedReachIn(shape);
            var computed = PropertiesOf(entity).Where(property => property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate));
            return new(names, lookups, entity == own ? ownRows : [], reach) { ReadsComputed = computed.Any(property => names.Contains(property.Name)) };
        }

        MoveReach OwnReachIn(QueryShape shape) => shape.AreRowsIndependent(own) ? MoveReach.OwnRow : MoveReach.Scope;

        ScopeLookup[]? LookupsOf(IEntityType entity, QueryShape shape) => shape.PathsTo(entity) switch
        {
            null => null,
            [] or [_] when entity == own => ownRows,
            var paths => shape.IsMonotonic ? [.. paths.Select(path => new ScopeLookup(family, table, path))] : null,
        };
    }

    private static MoveReach JoinedReachIn(QueryShape shape) => shape.IsOpaque || shape.HasCycle ? MoveReach.Scope : MoveReach.JoinedRows;

    private static IEnumerable<IProperty> PropertiesOf(IEntityType root) => root.GetDerivedTypesInclusive().SelectMany(type => type.GetDeclaredProperties());

    [LoggerMessage(105, LogLevel.Warning, "The query of {Table} in '{Family}' cannot be analyzed. "
        + "A SaveChanges of its other entities reaches devices only at the next regular comparison")]
    private static partial void LogUnknownShape(ILogger log, Exception error, string table, string family);
}

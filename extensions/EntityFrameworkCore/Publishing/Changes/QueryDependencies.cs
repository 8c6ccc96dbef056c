using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>How the query of one table depends on one entity.</summary>
/// <param name="Names">The names of the properties that the query reads. Changing one can move rows between scopes, as can an insert or a deletion.</param>
/// <param name="Lookups">Find the scopes that such a change affects. Null if no query can tell.</param>
/// <param name="OwnRows">Finds the scopes that show a changed row. It is empty if the entity only takes part in the query.</param>
internal sealed record EntityUse(IReadOnlySet<string> Names, IReadOnlyList<ScopeLookup>? Lookups, IReadOnlyList<ScopeLookup> OwnRows);

/// <summary>The entities that a family's queries depend on. All types of a hierarchy count as its root type. It is immutable.</summary>
internal sealed partial class QueryDependencies
{
    // Entities are identified by name, because an app can have several instances of its model.
    private readonly ILookup<string, EntityUse> _uses;
    private readonly HashSet<string> _hiddenCascades;

    public QueryDependencies(RowFamily family, DbContext db)
    {
        var uses = family.Tables.SelectMany(table => UsesBy(family, table, db).Concat(UsesOfOwnedTypes(family, table)));
        _uses = uses.ToLookup(pair => pair.Entity.Name, pair => pair.Use);
        var unused = db.Model.GetEntityTypes().Where(entity => entity.BaseType is null && !_uses.Contains(entity.Name));
        _hiddenCascades = [.. unused.Where(entity => CascadesToUsed(entity, [])).Select(entity => entity.Name)];
    }

    public IEnumerable<EntityUse> UsesOf(IEntityType entity) => _uses[entity.GetRootType().Name];

    /// <summary>Returns true if no query uses an entity, but its deletion makes the database delete or change rows that a query uses.</summary>
    public bool HasHiddenCascade(IEntityType entity) => _hiddenCascades.Contains(entity.GetRootType().Name);

    private bool CascadesToUsed(IEntityType entity, HashSet<IEntityType> visited) => visited.Add(entity) && entity.GetDerivedTypesInclusive()
        .SelectMany(type => type.GetDeclaredReferencingForeignKeys())
        .Where(key => key.DeleteBehavior is DeleteBehavior.Cascade or DeleteBehavior.SetNull)
        .Select(key => key.DeclaringEntityType.GetRootType())
        .Any(dependent => _uses.Contains(dependent.Name) || CascadesToUsed(dependent, visited));

    // EF Core saves an owned object as an entity of its own. Unless it has its owner's key, only a pass finds the scopes that show it.
    private static IEnumerable<(IEntityType Entity, EntityUse Use)> UsesOfOwnedTypes(RowFamily family, RowTable table)
    {
        ScopeLookup[] ownRows = [new(family, table, null)];
        var owned = table.Columns.SelectMany(column => column.Path.Objects).OfType<INavigation>().Select(navigation => navigation.TargetEntityType);
        return owned.Distinct().Select(entity => (entity, HasOwnersKey(entity)
            ? new EntityUse(new HashSet<string>(), ownRows, ownRows)
            : new EntityUse(entity.GetMembers().Select(member => member.Name).ToHashSet(), null, [])));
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
            return [.. shape.Entities.Append(own).Distinct().Select(entity =>
                (entity, new EntityUse(shape.Names, LookupsOf(entity, shape), entity == own ? ownRows : [])))];
        }
        // The regular pass still finds the changes of the query's other entities.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogUnknownShape(family.Log, error, table.Name, family.Name);
            return [(own, new(own.GetProperties().Select(property => property.Name).ToHashSet(), ownRows, ownRows))];
        }

        ScopeLookup[]? LookupsOf(IEntityType entity, QueryShape shape) => shape.PathsTo(entity) switch
        {
            null => null,
            [] or [_] when entity == own => ownRows,
            var paths => shape.IsMonotonic ? [.. paths.Select(path => new ScopeLookup(family, table, path))] : null,
        };
    }

    [LoggerMessage(105, LogLevel.Warning, "The query of {Table} in '{Family}' cannot be analyzed. "
        + "A SaveChanges of its other entities reaches devices only at the next regular comparison")]
    private static partial void LogUnknownShape(ILogger log, Exception error, string table, string family);
}

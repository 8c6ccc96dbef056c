using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Query;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the scopes and synced rows that some saved rows affect, by running a table's query for only those. It may return too many.</summary>
/// <param name="family">The family.</param>
/// <param name="table">The table whose query runs.</param>
/// <param name="path">The way from the query to the rows' entity, or null for the rows that the table shows.</param>
internal sealed class ScopeLookup(RowFamily family, RowTable table, EntityPath? path)
{
    /// <summary>Returns the query for all scopes of a table, in which each set is an <see cref="EntityQueryRootExpression"/>.</summary>
    public static Expression ExpressionOf(RowTable table, DbContext db) => WithSets(table.Queries.ScopesQuery(db, null).Expression);

    /// <summary>Returns a query in which each set is an <see cref="EntityQueryRootExpression"/>.</summary>
    public static Expression WithSets(Expression query) => new SetInliner().Visit(query)!;

    public async Task<HashSet<string>> FindScopesAsync(DbContext db, List<object?[]> keys, CancellationToken cancel)
    {
        HashSet<string> scopes = [];
        foreach (var batch in BatchesOf(keys))
        {
            var found = await Limit(db, batch, table.Queries.ScopesQuery).ToListAsync(cancel).ConfigureAwait(false);
            scopes.UnionWith(found.Select(family.Definition.ScopeFormat.ToText));
        }
        return scopes;
    }

    /// <summary>Adds the table's affected rows to their scopes. Returns false if there are too many.</summary>
    public async Task<bool> TryFindRowsAsync(DbContext db, List<object?[]> keys, ChangedScopes changed, CancellationToken cancel)
    {
        int room = ResultsMax;
        foreach (var batch in BatchesOf(keys))
        {
            // Any order will do, but without one EF Core logs a warning.
            var query = Limit(db, batch, table.Queries.ScopesAndKeysQuery).OrderBy(_ => 1).Take(room + 1);
            var found = await query.ToListAsync(cancel).ConfigureAwait(false);
            room -= found.Count;
            if (room < 0) return false;
            foreach (object?[] row in found) changed[family.Definition.ScopeFormat.ToText(row[0]!)].AddId(table, table.Ids.Join(row.AsSpan(1)));
        }
        return true;
    }

    private static IEnumerable<object?[][]> BatchesOf(List<object?[]> keys) => keys.Chunk(TableQueries.BatchSize / keys[0].Length);

    private IQueryable<T> Limit<T>(DbContext db, object?[][] keys, Func<DbContext, IEnumerable<string>?, IQueryable<T>> query)
    {
        if (path is null) return query(db, keys.Select(key => table.Ids.Join(key)));
        var limited = new SetFilter(path.SetIndex, row => Reaches(row, 0, keys)).Visit(WithSets(query(db, null).Expression));
        return db.Set<HhsScope>().AsQueryable().Provider.CreateQuery<T>(limited);
    }

    // Builds, for example: row.Team.Members.Any(member => ids.Contains(member.Id))
    private Expression Reaches(Expression row, int step, object?[][] keys)
    {
        if (step == path!.Navigations.Count) return QueryParts.HasKey(row, path.Entity.FindPrimaryKey()!.Properties, keys);
        var navigation = path.Navigations[step];
        var owner = navigation.DeclaringEntityType.ClrType;
        var next = QueryParts.Read(owner.IsAssignableFrom(row.Type) ? row : Expression.Convert(row, owner), navigation);
        if (!navigation.IsCollection) return Reaches(next, step + 1, keys);
        var element = Expression.Parameter(navigation.TargetEntityType.ClrType);
        return Expression.Call(typeof(Enumerable), nameof(Enumerable.Any), [element.Type], next, Expression.Lambda(Reaches(element, step + 1, keys), element));
    }

    /// <summary>The most pairs of a scope and a row that one lookup reads. Beyond that, it reads only the scopes.</summary>
    public const int ResultsMax = 10_000;

    // Adds a condition to one of a query's sets.
    private sealed class SetFilter(int setIndex, Func<Expression, Expression> condition) : ExpressionVisitor
    {
        private int _index;

        protected override Expression VisitExtension(Expression node)
        {
            if (node is not EntityQueryRootExpression set) return base.VisitExtension(node);
            if (_index++ != setIndex) return node;
            var row = Expression.Parameter(set.ElementType);
            return Expression.Call(typeof(Queryable), nameof(Queryable.Where), [row.Type], set, Expression.Lambda(condition(row), row));
        }

        // The other half of a union does not depend on the set, and would return all its scopes.
        protected override Expression VisitMethodCall(MethodCallExpression node)
        {
            var visited = base.VisitMethodCall(node);
            bool isUnion = node.Method.DeclaringType == typeof(Queryable) && node.Method.Name is nameof(Queryable.Concat) or nameof(Queryable.Union);
            var half = isUnion && visited is MethodCallExpression union ? union.Arguments.Except(node.Arguments).FirstOrDefault() : null;
            return half is not null && node.Type.IsAssignableFrom(half.Type) ? half : visited;
        }
    }

    // Within a lambda, a set or a reused query is only a captured variable or a call. This replaces it with its expression, as EF Core does.
    private sealed class SetInliner : ExpressionVisitor
    {
        public override Expression? Visit(Expression? node)
        {
            if (node is not (MemberExpression or MethodCallExpression) || !node.Type.IsAssignableTo(typeof(IQueryable)) || !IsCaptured(node))
                return base.Visit(node);
            return Visit(Expression.Lambda<Func<IQueryable>>(node).Compile(preferInterpretation: true)().Expression);
        }

        private static bool IsCaptured(Expression? node) => node switch
        {
            null or ConstantExpression => true,
            MemberExpression member => IsCaptured(member.Expression),
            MethodCallExpression call => IsCaptured(call.Object) && call.Arguments.All(IsCaptured),
            _ => false,
        };
    }
}

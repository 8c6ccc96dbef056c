using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Runs the app's query of one table, filtered by scopes and by rows.</summary>
/// <remarks>
/// Scopes and ids are sent as parameters, so EF Core compiles each query once. A text that is no valid scope or id matches nothing.
/// The results are filtered again in memory, because the database's collation may ignore case or trailing spaces,
/// and because a filter by several composite keys also finds other combinations of their parts.
/// </remarks>
internal abstract class TableQueries
{
    public static TableQueries Create(RowTable table, IdFormat scopes) => (TableQueries)Activator.CreateInstance(
        typeof(TableQueries<,>).MakeGenericType(scopes.ClrType, table.Definition.ClrType), table, scopes)!;

    /// <summary>Reads the synced columns of the scopes' rows, without tracking. Each row comes once for each of its scopes, in no fixed order.</summary>
    public abstract Task<List<RowData>> ReadAsync(DbContext db, IEnumerable<string> scopes, CancellationToken cancel);

    /// <summary>Reads the synced columns of those of the rows that the scope has, without tracking.</summary>
    public abstract Task<List<RowData>> ReadManyAsync(DbContext db, string scope, IEnumerable<string> ids, CancellationToken cancel);

    /// <summary>Reads the synced columns of one row, without tracking. Returns null if the scope does not have the row.</summary>
    public abstract Task<RowData?> ReadOneAsync(DbContext db, string scope, string id, CancellationToken cancel);

    /// <summary>Like <see cref="ReadOneAsync"/>, for a row whose id the database may have stored in another spelling, such as a padded one.</summary>
    public abstract Task<RowData?> ReadSavedAsync(DbContext db, string scope, string id, CancellationToken cancel);

    /// <summary>Returns those of the rows that exist, in any scope or none. Global filters apply.</summary>
    public abstract Task<HashSet<string>> ExistingAsync(DbContext db, IEnumerable<string> ids, CancellationToken cancel);

    /// <summary>Returns those of the rows that the scope has. It reads only their ids.</summary>
    public abstract Task<HashSet<string>> IdsInScopeAsync(DbContext db, string scope, IEnumerable<string> ids, CancellationToken cancel);

    /// <summary>Reads only the ids of a scope's rows.</summary>
    public abstract Task<HashSet<string>> IdsAsync(DbContext db, string scope, CancellationToken cancel);

    /// <summary>Returns those of the rows that the table has, even if no scope has them, or a global filter hides them.</summary>
    public abstract Task<HashSet<string>> IdsInTableAsync(DbContext db, IEnumerable<string> ids, CancellationToken cancel);

    /// <summary>Loads a whole entity with tracking. Returns null if the scope does not have the row.</summary>
    public abstract Task<object?> FindAsync(DbContext db, string scope, string id, CancellationToken cancel);

    /// <summary>Returns the scopes that have any of the rows. It can include those of similar ids, by a collation or by shared parts.</summary>
    public abstract Task<HashSet<string>> ScopesOfAsync(DbContext db, IEnumerable<string> ids, CancellationToken cancel);

    /// <summary>Returns the query for the scopes of at most <see cref="BatchSize"/> rows, or of all rows if <paramref name="ids"/> is null.</summary>
    /// <remarks>The scopes have their declared type, and can repeat.</remarks>
    public abstract IQueryable<object> ScopesQuery(DbContext db, IEnumerable<string>? ids);

    /// <summary>Like <see cref="ScopesQuery"/>, but returns each row's scope and then the columns of its key. A row can repeat.</summary>
    public abstract IQueryable<object?[]> ScopesAndKeysQuery(DbContext db, IEnumerable<string>? ids);

    /// <summary>Returns the entry of an entity whose class other entities share.</summary>
    public abstract EntityEntry SharedEntryOf(DbContext db, object entity);

    /// <summary>Returns the SQL of each kind of query, without connecting. Throws if EF Core cannot translate one.</summary>
    public abstract IReadOnlyList<string> Translate(DbContext db);

    /// <summary>The most values in one <c>IN</c>. SQL Server allows 2,100 parameters.</summary>
    public const int BatchSize = 500;
}

/// <inheritdoc/>
internal sealed class TableQueries<TScope, TEntity>(RowTable table, IdFormat scopeFormat) : TableQueries where TScope : notnull where TEntity : class
{
    private readonly int _idsPerBatch = BatchSize / table.KeyProperties.Count;
    private Expression<Func<Row<TScope, TEntity>, object?[]>>? _projection;

    private Expression<Func<Row<TScope, TEntity>, object?[]>> IdProjection => field ??= Projection(_ => []);

    public override async Task<List<RowData>> ReadAsync(DbContext db, IEnumerable<string> scopes, CancellationToken cancel)
    {
        List<RowData> rows = [];
        foreach (string[] batch in scopes.Distinct().Chunk(BatchSize))
        {
            var idsByScope = batch.ToDictionary(scope => scope, _ => new HashSet<string>());
            await foreach (object?[] values in Columns(db, batch, null).AsAsyncEnumerable().WithCancellation(cancel).ConfigureAwait(false))
            {
                var row = ToRow(values);
                if (idsByScope.TryGetValue(row.Scope, out var ids) && ids.Add(row.Id)) rows.Add(row);
            }
        }
        return rows;
    }

    public override async Task<List<RowData>> ReadManyAsync(DbContext db, string scope, IEnumerable<string> ids, CancellationToken cancel)
    {
        List<RowData> rows = [];
        foreach (string[] batch in ids.Distinct().Chunk(_idsPerBatch))
        {
            HashSet<string> missing = [.. batch];
            var found = await Columns(db, [scope], batch).ToListAsync(cancel).ConfigureAwait(false);
            rows.AddRange(found.Select(ToRow).Where(row => row.Scope == scope && missing.Remove(row.Id)));
        }
        return rows;
    }

    public override async Task<RowData?> ReadOneAsync(DbContext db, string scope, string id, CancellationToken cancel)
    {
        var found = await Columns(db, [scope], [id]).ToListAsync(cancel).ConfigureAwait(false);
        return found.Select(ToRow).FirstOrDefault(row => row.Scope == scope && row.Id == id);
    }

    public override async Task<RowData?> ReadSavedAsync(DbContext db, string scope, string id, CancellationToken cancel)
    {
        var found = await Columns(db, [scope], [id]).ToListAsync(cancel).ConfigureAwait(false);
        return found.Select(ToRow).Where(row => row.Scope == scope).MaxBy(row => row.Id == id);
    }

    public override Task<HashSet<string>> ExistingAsync(DbContext db, IEnumerable<string> ids, CancellationToken cancel) =>
        IdsAmongAsync(QueryParts.SetOf<TEntity>(db, table.EntityType), ids, cancel);

    public override async Task<HashSet<string>> IdsInScopeAsync(DbContext db, string scope, IEnumerable<string> ids, CancellationToken cancel)
    {
        HashSet<string> present = [];
        foreach (string[] batch in ids.Distinct().Chunk(_idsPerBatch))
            present.UnionWith((await ReadIdsAsync(db, scope, batch, cancel).ConfigureAwait(false)).Intersect(batch));
        return present;
    }

    public override Task<HashSet<string>> IdsAsync(DbContext db, string scope, CancellationToken cancel) => ReadIdsAsync(db, scope, null, cancel);

    public override Task<HashSet<string>> IdsInTableAsync(DbContext db, IEnumerable<string> ids, CancellationToken cancel) =>
        IdsAmongAsync(QueryParts.SetOf<TEntity>(db, table.EntityType).IgnoreQueryFilters(), ids, cancel);

    public override async Task<object?> FindAsync(DbContext db, string scope, string id, CancellationToken cancel)
    {
        var found = await Filter(db, [scope], [id]).AsTracking().ToListAsync(cancel).ConfigureAwait(false);
        return found.Find(row => scopeFormat.ToText(row.Scope) == scope && table.IdOf(db.Entry(row.Entity)) == id)?.Entity;
    }

    public override async Task<HashSet<string>> ScopesOfAsync(DbContext db, IEnumerable<string> ids, CancellationToken cancel)
    {
        HashSet<string> scopes = [];
        foreach (string[] batch in ids.Distinct().Chunk(_idsPerBatch))
            scopes.UnionWith((await ScopesQuery(db, batch).ToListAsync(cancel).ConfigureAwait(false)).Select(scopeFormat.ToText));
        return scopes;
    }

    public override IQueryable<object> ScopesQuery(DbContext db, IEnumerable<string>? ids)
    {
        var scopes = Filter(db, null, ids).Where(HasScope).Select(row => row.Scope);
        // The database's DISTINCT could merge two text scopes that differ only in case.
        return (scopeFormat.IsText ? scopes : scopes.Distinct()).Select(scope => (object)scope);
    }

    public override IQueryable<object?[]> ScopesAndKeysQuery(DbContext db, IEnumerable<string>? ids) =>
        Filter(db, null, ids).Where(HasScope).Select(IdProjection);

    public override EntityEntry SharedEntryOf(DbContext db, object entity) => db.Set<TEntity>(table.EntityType.Name).Entry((TEntity)entity);

    public override IReadOnlyList<string> Translate(DbContext db)
    {
        string[] scopes = [scopeFormat.Sample], ids = [table.Ids.Sample];
        IQueryable[] queries =
            [Columns(db, scopes, null), Columns(db, scopes, ids), Filter(db, scopes, ids).AsTracking(), ScopesQuery(db, ids)];
        return [.. queries.Select(query => query.ToQueryString())];
    }

    private IQueryable<Row<TScope, TEntity>> Filter(DbContext db, IEnumerable<string>? scopes, IEnumerable<string>? ids)
    {
        var declared = table.Definition.Query(db);
        var rows = declared.Provider.CreateQuery<Row<TScope, TEntity>>(new RowForRewriter().Visit(declared.Expression));
        // A left join can return a scope without a row.
        rows = rows.Where(HasEntity);
        if (scopes is not null) rows = QueryParts.Where(rows, row => IsAmong(Expression.Property(row, ScopeMember), scopes));
        return ids is null ? rows : QueryParts.Where(rows, row => HasId(Expression.Property(row, EntityMember), ids));
    }

    private Expression IsAmong(Expression scope, IEnumerable<string> scopes) => QueryParts.IsIn(scope, scopes.Select(scopeFormat.Parse).OfType<object>());

    private Expression HasId(Expression entity, IEnumerable<string> ids) =>
        QueryParts.HasKey(entity, table.KeyProperties, [.. ids.Select(table.Ids.Split).OfType<object?[]>()]);

    private IEnumerable<Expression> KeyOf(Expression entity) => table.KeyProperties.Select(key => QueryParts.Read(entity, key));

    private async Task<HashSet<string>> ReadIdsAsync(DbContext db, string scope, IEnumerable<string>? ids, CancellationToken cancel)
    {
        var found = await Filter(db, [scope], ids).Select(IdProjection).ToListAsync(cancel).ConfigureAwait(false);
        return [.. found.Where(values => scopeFormat.ToText(values[0]!) == scope).Select(values => table.Ids.Join(values.AsSpan(1)))];
    }

    private async Task<HashSet<string>> IdsAmongAsync(IQueryable<TEntity> rows, IEnumerable<string> ids, CancellationToken cancel)
    {
        HashSet<string> present = [];
        foreach (string[] batch in ids.Chunk(_idsPerBatch))
        {
            var keys = QueryParts.Where(rows, row => HasId(row, batch)).Select(QueryParts.ArrayOf<TEntity>(KeyOf));
            present.UnionWith((await keys.ToListAsync(cancel).ConfigureAwait(false)).Select(key => table.Ids.Join(key)).Intersect(batch));
        }
        return present;
    }

    private IQueryable<object?[]> Columns(DbContext db, IEnumerable<string> scopes, IEnumerable<string>? ids)
    {
        // A subquery for a parent's key belongs to one context.
        var projection = table.Columns.Any(ParentKeys.CanDiffer) ? ProjectionIn(db) : _projection ??= ProjectionIn(db);
        return Filter(db, scopes, ids).AsNoTracking().Select(projection);
    }

    private RowData ToRow(object?[] values)
    {
        int at = 1 + table.KeyProperties.Count;
        var row = new RowData(table, scopeFormat.ToText(values[0]!), table.Ids.Join(values.AsSpan(1..at)), new object?[table.Columns.Count]);
        for (int index = 0; index < row.Values.Length; index++)
        {
            var reference = table.Columns[index].Reference;
            row.Values[index] = reference is { IsComposite: true } ? reference.IdOf(values[at..(at + reference.Parts.Count)]) : values[at];
            at += reference?.Parts.Count ?? 1;
        }
        return row;
    }

    private Expression<Func<Row<TScope, TEntity>, object?[]>> ProjectionIn(DbContext db) => Projection(entity => table.Columns.SelectMany(column =>
        ParentKeys.CanDiffer(column)
            ? ParentKeys.Select(db, column.Reference!, entity)
            : (column.Reference?.Parts ?? [column.Path]).Select(path => path.ReadFrom(entity))));

    // Builds: row => new object[] { row.Scope, row.Entity.Id, row.Entity.FirstColumn, ... }
    private Expression<Func<Row<TScope, TEntity>, object?[]>> Projection(Func<Expression, IEnumerable<Expression>> columns) =>
        QueryParts.ArrayOf<Row<TScope, TEntity>>(row =>
        {
            var entity = Expression.Property(row, EntityMember);
            return [Expression.Property(row, ScopeMember), .. KeyOf(entity), .. columns(entity)];
        });

    // Builds: row => (TScope?)row.Scope != null
    private static Expression<Func<Row<TScope, TEntity>, bool>> CreateHasScope()
    {
        var row = Expression.Parameter(typeof(Row<TScope, TEntity>), "row");
        Expression scope = Expression.Property(row, ScopeMember);
        if (scope.Type.IsValueType) scope = Expression.Convert(scope, typeof(Nullable<>).MakeGenericType(scope.Type));
        return Expression.Lambda<Func<Row<TScope, TEntity>, bool>>(Expression.NotEqual(scope, Expression.Constant(null, scope.Type)), row);
    }

    private static readonly PropertyInfo ScopeMember = RowForRewriter.ScopeOf(typeof(Row<TScope, TEntity>));
    private static readonly PropertyInfo EntityMember = RowForRewriter.EntityOf(typeof(Row<TScope, TEntity>));
    private static readonly Expression<Func<Row<TScope, TEntity>, bool>> HasEntity = row => row.Entity != null;
    private static readonly Expression<Func<Row<TScope, TEntity>, bool>> HasScope = CreateHasScope();
}

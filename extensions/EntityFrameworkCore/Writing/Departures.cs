using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the rows that one batch takes out of the writer's scope, such as a client whose last visit she deletes.</summary>
/// <remarks>
/// Her offline device still showed those rows, so her next writes may refer to them.
/// It runs no query unless the save can move rows of a table that devices can refer to.
/// </remarks>
internal sealed class Departures(DeviceWrite write, DbContext db)
{
    private readonly Dictionary<RowTable, HashSet<string>> _before = [];

    /// <summary>Call this when the context has the changes, and has not saved them yet.</summary>
    public Task WatchAsync() => WatchAsync(target => db.ChangeTracker.Entries().Any(target.CanLoseRowsBy));

    /// <summary>Call this before a batch with several saves, because only the first sees the scope as it was.</summary>
    public Task WatchAsync(IReadOnlyList<PlannedRow> rows) => WatchAsync(target => rows.Any(target.CanLoseRowsBy));

    /// <summary>Returns a hash from <see cref="Receipts.DepartureOf"/> for each row that has left the scope, and still exists.</summary>
    public async Task<List<string>> FindAsync()
    {
        List<string> hashes = [];
        foreach (var (table, ids) in _before)
        {
            ids.ExceptWith(await table.Queries.IdsAsync(db, write.Scope, write.Cancel).ConfigureAwait(false));
            // A deleted row's id can be given to another user's row.
            var existing = await table.Queries.ExistingAsync(db, ids.Take(RowsMax), write.Cancel).ConfigureAwait(false);
            hashes.AddRange(existing.Select(id => new Receipts(write).DepartureOf(table, id)));
        }
        return hashes;
    }

    private async Task WatchAsync(Func<Target, bool> canLoseRows)
    {
        var targets = TargetsByFamily.GetValue(write.Family, family => TargetsOf(family, db));
        foreach (var target in targets.Where(target => !_before.ContainsKey(target.Table) && canLoseRows(target)))
            _before[target.Table] = await target.Table.Queries.IdsAsync(db, write.Scope, write.Cancel).ConfigureAwait(false);
    }

    private static List<Target> TargetsOf(RowFamily family, DbContext db)
    {
        List<RowColumn> columns = [.. family.Tables.SelectMany(table => table.SettableColumns)];
        var referable = family.Tables.Where(table => columns.Exists(column => References.Accepts(column, table)));
        return [.. referable.Select(table => Target.Of(table, db)).Where(target => target.Joined.Count > 0)];
    }

    // The most rows of one table that a receipt notes.
    private const int RowsMax = TableQueries.BatchSize;

    private static readonly ConditionalWeakTable<RowFamily, List<Target>> TargetsByFamily = [];

    // Joined has the names of the entities that the query reads beside its own row, and Names those of all properties that it reads.
    private sealed record Target(RowTable Table, HashSet<string> Joined, HashSet<string> Names, bool IsMonotonic)
    {
        public static Target Of(RowTable table, DbContext db)
        {
            try
            {
                var shape = QueryShape.Of(db.Model, table.Definition.Query(db).Expression);
                var joined = shape.Entities.Where(entity => entity.Name != table.EntityType.GetRootType().Name || shape.PathsTo(entity) is not [_]);
                return new(table, [.. joined.Select(entity => entity.Name)], shape.Names, shape.IsMonotonic);
            }
            // Publishing warns about a query that cannot be analyzed.
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                return new(table, [], [], IsMonotonic: true);
            }
        }

        public bool CanLoseRowsBy(EntityEntry row) => row.State switch
        {
            EntityState.Added => (!IsMonotonic || row.Metadata.IsOwned()) && IsJoined(row.Metadata),
            EntityState.Modified => IsJoined(row.Metadata) && RunningSave.ModifiedNames(row).Any(Names.Contains),
            EntityState.Deleted => CascadesToJoined(row.Metadata, []),
            _ => false,
        };

        public bool CanLoseRowsBy(PlannedRow row)
        {
            var type = row.Table.EntityType;
            if (row.IsDeletion) return CascadesToJoined(type, []);
            return IsJoined(type) && (row.IsAddition ? !IsMonotonic : row.Written.Keys.SelectMany(path => path.Split('.')).Any(Names.Contains));
        }

        private bool IsJoined(IEntityType entity) => Joined.Contains(entity.GetRootType().Name);

        private bool CascadesToJoined(IEntityType entity, HashSet<IEntityType> visited) => visited.Add(entity)
            && (IsJoined(entity) || entity.GetReferencingForeignKeys().Any(key => CascadesToJoined(key.DeclaringEntityType, visited)));
    }
}

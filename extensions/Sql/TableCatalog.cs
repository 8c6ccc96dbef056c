using System.Collections.Concurrent;
using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>
/// The definitions of the live tables in one database. This class also holds the lock on the connection, and checks which node owns the tables.
/// </summary>
/// <remarks>
/// If any table accepts edits, only one node, the owner, may update the database.
/// A node recognizes the edits that it has applied by the entries in its own store.
/// Another node may lack these entries, and would apply the edits twice.
/// The synchronous members that use the connection need the lock from <see cref="LockAsync"/>. The asynchronous members take the lock themselves.
/// </remarks>
/// <param name="node">The local node.</param>
/// <param name="database">The database that contains the tables.</param>
internal sealed class TableCatalog(HhsNode node, TablesDatabase database)
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    // The last known definition of each table, by name. A table that the database loses is restored from this copy.
    private readonly ConcurrentDictionary<string, TableDefinition> _cached = new(StringComparer.Ordinal);

    /// <summary>The definitions of all tables. Each access reads <c>hhs_tables</c> again.</summary>
    public IReadOnlyList<TableDefinition> Tables => TableDefinition.ReadAll(database.Connection);

    /// <summary>Whether no table had an error when the definitions were last cached.</summary>
    public bool HasNoErrors => _cached.Values.All(table => table.Error is null);

    /// <summary>An error message if another node is responsible for updating these tables; null if this node may update them.</summary>
    public string? OwnershipError => OtherOwner is { } owner ? $"the node {owner} keeps these tables: 'hhs tables add' takes them over" : null;

    /// <summary>Takes the lock on the connection, reconnects if necessary, and restores the definitions that the database has lost.</summary>
    /// <returns>An object that releases the lock when it is disposed of.</returns>
    public async Task<IDisposable> LockAsync(CancellationToken cancel)
    {
        await _lock.WaitAsync(cancel).ConfigureAwait(false);
        var held = new Releaser(_lock);
        try
        {
            database.Connect();
            if (RefreshCache().Count == _cached.Count || OtherOwner is not null) return held;
            await database.WriteAsync(() =>
            {
                foreach (var lost in _cached.Values.ExceptBy(Tables.Select(table => table.Name), table => table.Name))
                    database.SaveDefinition(lost with { Version = null, PendingWork = PendingWork.Columns, Error = null });
            }).ConfigureAwait(false);
            return held;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Takes the lock, and runs the work in one transaction.</summary>
    /// <exception cref="HhsException">Another node owns the tables.</exception>
    public async Task WriteAsOwnerAsync(Func<Task> work, CancellationToken cancel)
    {
        using var held = await LockAsync(cancel).ConfigureAwait(false);
        await database.WriteAsync(() =>
        {
            RequireOwnership();
            return work();
        }).ConfigureAwait(false);
    }

    /// <summary>Makes this node the owner of the tables.</summary>
    /// <param name="force">Whether to take over even if edits are pending for the previous owner.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">Edits are pending for another node.</exception>
    public async Task TakeOverAsync(bool force, CancellationToken cancel)
    {
        using var held = await LockAsync(cancel).ConfigureAwait(false);
        if (Tables.All(table => !HasOtherOwner(table))) return;
        await database.WriteAsync(() =>
        {
            if (!force && OtherOwner is { } owner && EditStore.Count(database.Connection) > 0)
                throw EditPlanner.Refusal($"the node {owner} keeps these tables, and edits wait for it. {ForceAdvice}");
            database.Connection.Execute("update hhs_tables set keeper = @p0", node.KeyId.ToString());
        }).ConfigureAwait(false);
    }

    /// <summary>Throws if another node owns the tables.</summary>
    /// <exception cref="HhsException">Another node owns the tables.</exception>
    public void RequireOwnership()
    {
        if (OwnershipError is { } error) throw EditPlanner.Refusal(error);
    }

    /// <summary>Reads and returns the definitions of all tables, and updates their cached copies.</summary>
    public IReadOnlyList<TableDefinition> RefreshCache()
    {
        var tables = Tables;
        foreach (var table in tables) _cached[table.Name] = table;
        return tables;
    }

    /// <summary>Caches a definition, so that the table is created again if the database has lost it.</summary>
    public void Restore(TableDefinition table) => _cached.TryAdd(table.Name, table);

    /// <summary>Drops a table and its definition. Returns false if there is no such table.</summary>
    /// <exception cref="HhsException">Another node owns the tables.</exception>
    public async Task<bool> DropAsync(string table, CancellationToken cancel)
    {
        bool existed = false;
        await WriteAsOwnerAsync(() =>
        {
            existed = _cached.TryRemove(table, out _);
            if (existed) database.Drop(table);
            return Task.CompletedTask;
        }, cancel).ConfigureAwait(false);
        return existed;
    }

    /// <summary>
    /// Groups the tables that must be updated together. The tables of one space (a set of objects with shared transactions) form a group.
    /// Every other table is its own group.
    /// </summary>
    public static IEnumerable<TableDefinition[]> Groups(IEnumerable<TableDefinition> tables) =>
        tables.GroupBy(table => table.Member is null ? table.Name : table.Object.ToString()).Select(group => group.ToArray());

    // The key id of another node that owns the tables; null if there is none.
    // Ownership is ignored while all tables are read-only and have no pending edits. Any number of nodes may update such tables.
    private string? OtherOwner => Tables is var tables && tables.FirstOrDefault(HasOtherOwner) is { } owned
        && tables.Any(table => table.IsWritable || EditStore.Any(database.Connection, table.Name)) ? owned.Owner : null;

    private bool HasOtherOwner(TableDefinition table) => table.Owner is not null && table.Owner != node.KeyId.ToString();

    private sealed class Releaser(SemaphoreSlim semaphore) : IDisposable
    {
        public void Dispose() => semaphore.Release();
    }

    private const string ForceAdvice = "'hhs tables add --yes' takes over anyway, but may apply an edit twice";
}

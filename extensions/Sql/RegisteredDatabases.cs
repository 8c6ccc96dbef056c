using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Sql;

/// <summary>
/// The SQL databases in which this node maintains tables, as listed in the node's store.
/// A running node keeps these tables current, and the <c>hhs tables</c> commands add and drop them.
/// </summary>
internal sealed class RegisteredDatabases : IAsyncDisposable
{
    private static readonly ConditionalWeakTable<IJournal, RegisteredDatabases> Running = [];

    private readonly HhsNode _node;
    private readonly bool _isRunning;
    private readonly StoredPasswords _passwords;
    private readonly ConcurrentDictionary<string, Lazy<ObjectTables>> _open = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stopping = new();
    private Task _opening = Task.CompletedTask;
    private int _refusedInClosed;

    private RegisteredDatabases(HhsNode node, bool isRunning)
    {
        (_node, _isRunning, _passwords) = (node, isRunning, new(node.Runtime.Settings.DataDirectory));
        MovePasswords();
    }

    /// <summary>
    /// Returns an instance for running one <c>hhs tables</c> command. The caller must dispose of it.
    /// If the node is already updating the databases in the background, the instance shares their open connections.
    /// </summary>
    public static RegisteredDatabases Of(HhsNode node) => new(node, false);

    /// <summary>Opens all registered databases, and keeps their tables current until the result is disposed of.</summary>
    /// <param name="node">The node.</param>
    /// <param name="warn">Receives a message for each database that cannot be opened or is owned by another node.</param>
    public static RegisteredDatabases Start(HhsNode node, Action<string> warn)
    {
        var files = new RegisteredDatabases(node, true);
        Running.AddOrUpdate(node.Journal, files);
        files._opening = Task.WhenAll(files.Paths.Select(path => Task.Run(() => files.OpenWithRetryAsync(path, warn))));
        return files;
    }

    // Retries with back-off, because the disk or the database server can become available later than the node.
    private async Task OpenWithRetryAsync(string path, Action<string> warn)
    {
        string lastWarning = "";
        for (var backoff = MinBackoff; !_stopping.IsCancellationRequested && Paths.Contains(path); backoff = backoff < MaxBackoff ? 2 * backoff : backoff)
        {
            try
            {
                if (await Open(path).GetOwnershipErrorAsync(_stopping.Token).ConfigureAwait(false) is { } error)
                    warn($"{PostgresAddress.Redact(path)}: {error}");
                return;
            }
            // The database is open, but the query for its owner failed.
            // No retry is needed here, because an open database has its own background loop that retries.
            catch (Exception failure) when (failure is DbException or OperationCanceledException)
            {
                return;
            }
            catch (HhsException failure)
            {
                if (failure.Message != lastWarning) warn($"{failure.Message}. The node will keep retrying");
                lastWarning = failure.Message;
            }
            await Task.Delay(backoff, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the tables that show an object, according to the store. No database is opened.</summary>
    public IReadOnlyList<(string Path, string Table)> TablesOf(ContentHash id) =>
        [.. Paths.SelectMany(path => RegisteredIn(path).Where(table => table.Value.Object == id.ToString()).Select(table => (path, table.Key)))];

    /// <summary>The paths or addresses of the registered databases, with their passwords.</summary>
    public IReadOnlyList<string> Paths => [.. _node.Journal.Settings(StoreKeys.Tables).Select(file => _passwords.With(file.Key[StoreKeys.Tables.Length..]))];

    /// <summary>The number of edits that were refused or rolled back in the databases that this instance has opened.</summary>
    public int RefusedEdits => _refusedInClosed + _open.Values.Where(each => each.IsValueCreated).Sum(each => each.Value.RefusedEdits);

    /// <summary>Returns the live tables of a database, and opens it if necessary. Registered tables that the database has lost are recreated.</summary>
    /// <param name="path">The path or address of the database.</param>
    /// <param name="isSecret">True if only the owner may read a new SQLite file.</param>
    /// <exception cref="HhsException">The database cannot be opened.</exception>
    public ObjectTables Open(string path, bool isSecret = false)
    {
        if (!_isRunning && Running.TryGetValue(_node.Journal, out var running)) return running.Open(path, isSecret);
        var tables = _open.GetOrAdd(path, file => new(() => OpenTables(file, isSecret)));
        try
        {
            return tables.Value;
        }
        catch
        {
            _open.TryRemove(KeyValuePair.Create(path, tables));
            throw;
        }
    }

    /// <summary>
    /// Updates the tables of a database, and returns their status. If the database cannot be opened or updated, each status contains the error.
    /// </summary>
    public async Task<IReadOnlyList<TableStatus>> SyncAsync(string path, CancellationToken cancel)
    {
        try
        {
            var tables = Open(_passwords.With(path));
            await tables.SyncAsync(cancel).ConfigureAwait(false);
            return await tables.StatusAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HhsException or DbException)
        {
            string error = NodeTables.DescribeError(path, failure);
            return [.. RegisteredIn(path).Select(table => new TableStatus(table.Key, ContentHash.Parse(table.Value.Object), null, error))];
        }
    }

    /// <summary>
    /// Adds tables to a database, and returns their names. A space gets one table for each of its objects.
    /// If the request is refused, the tables that it has created are dropped again.
    /// </summary>
    /// <param name="path">The path or address of the database.</param>
    /// <param name="chosen">The objects.</param>
    /// <param name="isWritable">Whether the tables accept edits.</param>
    /// <param name="references">The columns that contain the keys of other tables.</param>
    /// <param name="force">Whether this node takes over from another owner even if edits are pending.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">There is no such object or column, or the database has another table with that name.</exception>
    public async Task<IReadOnlyList<string>> AddAsync(string path, IReadOnlyList<(TableChoice Choice, ContentHash? Id)> chosen, bool isWritable,
        IReadOnlyList<(string Table, string Column, string Target)> references, bool force, CancellationToken cancel)
    {
        string earlier = _passwords.With(StoredPasswords.Without(path));
        path = _passwords.With(path);
        var tables = Open(path, isSecret: chosen.Any(each => each.Choice.AllowsPrivate));
        var (added, before) = (new Dictionary<string, RegisteredTable>(), (IReadOnlyList<TableStatus>?)null);
        try
        {
            await tables.TakeOverAsync(force, cancel).ConfigureAwait(false);
            before = await tables.StatusAsync(cancel).ConfigureAwait(false);
            if (references.Count > 0)
            {
                // Add and fill the tables before validating the references, because the columns are derived from the rows.
                // Pass null for isWritable, so that a failed validation leaves that setting of existing tables unchanged.
                foreach (var (choice, id) in chosen) await tables.AddAsync(choice, id, null, cancel).ConfigureAwait(false);
                await tables.SyncAsync(cancel).ConfigureAwait(false);
                await tables.RequireReferencesAsync(references, cancel).ConfigureAwait(false);
            }
            foreach (var (choice, id) in chosen)
            {
                var referring = references.Aggregate(choice, (one, each) => one.Refers(each.Table, each.Column, each.Target));
                foreach (var table in await tables.AddAsync(referring, id, isWritable, cancel).ConfigureAwait(false))
                    added[table.Name] = RegisteredTable.Of(table);
            }
            return [.. added.Keys];
        }
        catch (HhsException) when (before is not null)
        {
            var now = await tables.StatusAsync(cancel).ConfigureAwait(false);
            foreach (var table in now.ExceptBy(before.Select(table => table.Name), table => table.Name))
            {
                await tables.DropAsync(table.Name, cancel).ConfigureAwait(false);
                added.Remove(table.Name);
            }
            throw;
        }
        finally
        {
            if (added.Count > 0) Register(path, [.. RegisteredIn(path).Where(each => !added.ContainsKey(each.Key)), .. added]);
            await CloseIfUnusedAsync(path).ConfigureAwait(false);
            await CloseIfUnusedAsync(earlier).ConfigureAwait(false);   // The password may have changed.
        }
    }

    /// <summary>Runs <paramref name="work"/> for a database, and returns its result. Returns null if the database has no live tables.</summary>
    /// <remarks>
    /// If the database is registered, <paramref name="work"/> receives its registered path.
    /// That can differ from <paramref name="path"/>, which may be a symbolic link or an address without its password.
    /// An unregistered database works too, because an app or an earlier store may have created its tables.
    /// </remarks>
    public async Task<string?> WithTablesAsync(string path, Func<string, Task<string>> work, CancellationToken cancel)
    {
        static string Normalize(string target) => PostgresAddress.IsAddress(target) ? PostgresAddress.Redact(target) : RealPath.Resolve(target);

        if (Paths.Contains(path)) return await work(path).ConfigureAwait(false);
        if (Paths.FirstOrDefault(known => Normalize(known) == Normalize(path)) is { } same) return await work(same).ConfigureAwait(false);
        if (!PostgresAddress.IsAddress(path) && !File.Exists(path)) return null;
        try
        {
            return await Open(path).StatusAsync(cancel).ConfigureAwait(false) is [] ? null : await work(path).ConfigureAwait(false);
        }
        finally
        {
            await CloseIfUnusedAsync(path).ConfigureAwait(false);
        }
    }

    /// <summary>Drops a table from a database, and unregisters it. Returns false if there is no such table.</summary>
    public async Task<bool> DropAsync(string path, string table, CancellationToken cancel)
    {
        table = RegisteredName(path, table);
        bool existed = await Open(path).DropAsync(table, cancel).ConfigureAwait(false);
        Unregister(path, table);
        await CloseIfUnusedAsync(path).ConfigureAwait(false);
        return existed;
    }

    // Closes the database if no table is registered in it any more. While it is open, the node would recreate the file if the user deleted it.
    private async Task CloseIfUnusedAsync(string path)
    {
        if (!_isRunning && Running.TryGetValue(_node.Journal, out var running)) await running.CloseIfUnusedAsync(path).ConfigureAwait(false);
        if (Paths.Contains(path) || !_open.TryRemove(path, out var tables)) return;
        _refusedInClosed += tables.Value.RefusedEdits;
        await tables.Value.CloseAndCleanUpAsync().ConfigureAwait(false);
    }

    /// <summary>Unregisters a table without dropping it from the database. Returns false if the table was not registered.</summary>
    public bool Unregister(string path, string table)
    {
        var registered = RegisteredIn(path);
        if (!registered.Remove(RegisteredName(path, table))) return false;
        Register(path, [.. registered]);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isRunning) Running.Remove(_node.Journal);
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _opening.ConfigureAwait(false);
        foreach (var tables in _open.Values.Where(each => each.IsValueCreated)) await tables.Value.DisposeAsync().ConfigureAwait(false);
    }

    // An earlier release has put whole addresses into the store.
    private void MovePasswords()
    {
        foreach (var (key, tables) in _node.Journal.Settings(StoreKeys.Tables))
        {
            string address = key[StoreKeys.Tables.Length..];
            if (KeyOf(address) == key) continue;
            Register(address, [.. Parse(tables.Span).UnionBy(RegisteredIn(address), table => table.Key)]);
            _node.Journal.PutSetting(key, null);
        }
    }

    private ObjectTables OpenTables(string path, bool isSecret)
    {
        var tables = NodeTables.Open(_node, path, isSecret);
        foreach (var (table, registered) in RegisteredIn(path)) tables.Restore(registered.ToDefinition(table));
        return _isRunning ? tables.Start() : tables;
    }

    // Returns the table's name with the capitalization under which it is registered. Users may type it in any case, as in SQL.
    private string RegisteredName(string path, string table) =>
        RegisteredIn(path).Keys.OrderByDescending(name => name == table).FirstOrDefault(name => name.Equals(table, StringComparison.OrdinalIgnoreCase))
            ?? table;

    private Dictionary<string, RegisteredTable> RegisteredIn(string path) =>
        _node.Journal.TryGetSetting(KeyOf(path), out var registered) ? Parse(registered.Span) : [];

    private static Dictionary<string, RegisteredTable> Parse(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize<Dictionary<string, RegisteredTable>>(json)!;

    private static string KeyOf(string path) => StoreKeys.Tables + StoredPasswords.Without(path);

    private void Register(string path, IReadOnlyList<KeyValuePair<string, RegisteredTable>> tables)
    {
        ReadOnlyMemory<byte>? registered = null;
        if (tables.Count > 0) registered = JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, RegisteredTable>(tables));
        if (tables.Count > 0) _passwords.Save(path);
        _node.Journal.PutSetting(KeyOf(path), registered);
        if (tables.Count == 0) _passwords.Delete(path);
    }

    private sealed record RegisteredTable(string Object, bool IsWritten, string? Part = null, IReadOnlyDictionary<string, string>? Refers = null)
    {
        /// <summary>
        /// The columns of a table that was declared from a .NET type; null for other tables.
        /// They are saved here, because the object's contents do not reveal them.
        /// </summary>
        public IReadOnlyList<TableColumn>? Columns { get; init; }

        public static RegisteredTable Of(TableDefinition table) =>
            new(table.Object.ToString(), table.IsWritable, table.Member?.ToString(), table.ReferenceTargets) { Columns = table.IsTyped ? table.Columns : null };

        public TableDefinition ToDefinition(string name) => new(name, ContentHash.Parse(Object))
        {
            IsWritable = IsWritten, Member = Part is null ? null : ContentHash.Parse(Part), ReferenceTargets = Refers ?? new Dictionary<string, string>(),
            Columns = Columns ?? [],
        };
    }

    private static readonly TimeSpan MinBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);
}

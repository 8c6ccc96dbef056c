using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sql.Kept;
using Hhs.Sql.Postgres;

namespace Hhs.Sql;

/// <summary>
/// Databases with live tables that are registered in the node's store. A running node keeps them current, and the <c>hhs tables</c> commands change them.
/// </summary>
internal sealed class KeptFiles : IAsyncDisposable
{
    private static readonly ConditionalWeakTable<IJournal, KeptFiles> Running = [];

    private readonly HhsNode _node;
    private readonly bool _isRunning;
    private readonly ConcurrentDictionary<string, Lazy<ObjectTables>> _open = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _end = new();
    private Task _opening = Task.CompletedTask;

    private KeptFiles(HhsNode node, bool isRunning) => (_node, _isRunning) = (node, isRunning);

    /// <summary>
    /// Returns an instance for commands, which the caller must dispose of.
    /// If the node is already updating the databases, the instance uses the same open tables.
    /// </summary>
    public static KeptFiles Of(HhsNode node) => new(node, false);

    /// <summary>Opens all registered databases, and keeps their tables current until the result is disposed of.</summary>
    /// <param name="node">The node.</param>
    /// <param name="warn">Receives a message for each database that cannot be opened or is owned by another node.</param>
    public static KeptFiles Start(HhsNode node, Action<string> warn)
    {
        var files = new KeptFiles(node, true);
        Running.AddOrUpdate(node.Journal, files);
        files._opening = Task.WhenAll(files.Paths.Select(path => Task.Run(() => files.OpenInTimeAsync(path, warn))));
        return files;
    }

    // Retries with back-off, because the disk or the database server can become available later than the node.
    private async Task OpenInTimeAsync(string path, Action<string> warn)
    {
        string told = "";
        for (var pause = ShortestPause; !_end.IsCancellationRequested && Paths.Contains(path); pause = pause < LongestPause ? 2 * pause : pause)
        {
            try
            {
                if (await Open(path).WhyNotKeptAsync(_end.Token).ConfigureAwait(false) is { } why) warn($"{PostgresAddress.Shown(path)}: {why}");
                return;
            }
            // The database is open, and its background loop handles the retries.
            catch (Exception failure) when (failure is DbException or OperationCanceledException)
            {
                return;
            }
            catch (HhsException failure)
            {
                if (failure.Message != told) warn($"{failure.Message}. The node will keep retrying");
                told = failure.Message;
            }
            await Task.Delay(pause, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the tables that show an object, according to the store. No database is opened.</summary>
    public IReadOnlyList<(string Path, string Table)> TablesOf(ContentHash id) =>
        [.. Paths.SelectMany(path => NotedIn(path).Where(table => table.Value.Object == id.ToString()).Select(table => (path, table.Key)))];

    /// <summary>The paths or addresses of the registered databases.</summary>
    public IReadOnlyList<string> Paths => [.. _node.Journal.Settings(StoreKeys.Tables).Select(file => file.Key[StoreKeys.Tables.Length..])];

    /// <summary>Returns the live tables of a database, and opens it if necessary. Registered tables that the database has lost are recreated.</summary>
    /// <exception cref="HhsException">The database cannot be opened.</exception>
    public ObjectTables Open(string path)
    {
        if (!_isRunning && Running.TryGetValue(_node.Journal, out var running)) return running.Open(path);
        var tables = _open.GetOrAdd(path, file => new(() => Begin(file)));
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
    public async Task<IReadOnlyList<TableStatus>> FollowAsync(string path, CancellationToken cancel)
    {
        try
        {
            var tables = Open(path);
            await tables.FollowAsync(cancel).ConfigureAwait(false);
            return await tables.StatusAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HhsException or DbException)
        {
            string why = NodeTables.WordsOf(path, failure);
            return [.. NotedIn(path).Select(table => new TableStatus(table.Key, ContentHash.Parse(table.Value.Object), null, why))];
        }
    }

    /// <summary>
    /// Adds tables to a database, and returns their names. A space gets one table for each of its objects. After a refusal, the new tables are dropped.
    /// </summary>
    /// <param name="path">The path or address of the database.</param>
    /// <param name="chosen">The objects.</param>
    /// <param name="isWritten">Whether the tables accept edits.</param>
    /// <param name="refers">The columns that contain the keys of other tables.</param>
    /// <param name="isSure">Whether this node takes over from another owner even if edits are pending.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">There is no such object or column, or the database has another table with that name.</exception>
    public async Task<IReadOnlyList<string>> AddAsync(string path, IReadOnlyList<(TableChoice Choice, ContentHash? Id)> chosen, bool isWritten,
        IReadOnlyList<(string Table, string Column, string Target)> refers, bool isSure, CancellationToken cancel)
    {
        var tables = Open(path);
        var (added, before) = (new Dictionary<string, Noted>(), (IReadOnlyList<TableStatus>?)null);
        try
        {
            await tables.TakeOverAsync(isSure, cancel).ConfigureAwait(false);
            before = await tables.StatusAsync(cancel).ConfigureAwait(false);
            if (refers.Count > 0)
            {
                // Fill the tables first, because only then are their columns known. Existing tables keep their settings until all references are validated.
                foreach (var (choice, id) in chosen) await tables.AddAsync(choice, id, null, cancel).ConfigureAwait(false);
                await tables.FollowAsync(cancel).ConfigureAwait(false);
                await tables.RequireReferencesAsync(refers, cancel).ConfigureAwait(false);
            }
            foreach (var (choice, id) in chosen)
            {
                var referring = refers.Aggregate(choice, (one, each) => one.Refers(each.Table, each.Column, each.Target));
                foreach (var table in await tables.AddAsync(referring, id, isWritten, cancel).ConfigureAwait(false)) added[table.Name] = Noted.Of(table);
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
            if (added.Count > 0) Note(path, [.. NotedIn(path).Where(each => !added.ContainsKey(each.Key)), .. added]);
            await LeaveAsync(path).ConfigureAwait(false);
        }
    }

    /// <summary>Runs work on a database's live tables, and returns its result; null if the database has no live tables.</summary>
    /// <remarks>
    /// The database need not be registered: an app or an earlier store may have created the tables.
    /// The path can be a symbolic link, or an address without its password. The work receives the registered spelling, if there is one.
    /// </remarks>
    public async Task<string?> WithAsync(string path, Func<string, Task<string>> work, CancellationToken cancel)
    {
        static string Place(string target) => PostgresAddress.IsOne(target) ? PostgresAddress.Shown(target) : RealPath.Of(target);

        if (Paths.Contains(path)) return await work(path).ConfigureAwait(false);
        if (Paths.FirstOrDefault(known => Place(known) == Place(path)) is { } same) return await work(same).ConfigureAwait(false);
        if (!PostgresAddress.IsOne(path) && !File.Exists(path)) return null;
        try
        {
            return await Open(path).StatusAsync(cancel).ConfigureAwait(false) is [] ? null : await work(path).ConfigureAwait(false);
        }
        finally
        {
            await LeaveAsync(path).ConfigureAwait(false);
        }
    }

    /// <summary>Drops a table from a database, and unregisters it. Returns false if there is no such table.</summary>
    public async Task<bool> DropAsync(string path, string table, CancellationToken cancel)
    {
        table = SpelledIn(path, table);
        bool wasThere = await Open(path).DropAsync(table, cancel).ConfigureAwait(false);
        Forget(path, table);
        await LeaveAsync(path).ConfigureAwait(false);
        return wasThere;
    }

    // Closes a database that has no registered tables, so that the user can delete the file without it being recreated.
    private async Task LeaveAsync(string path)
    {
        if (!_isRunning && Running.TryGetValue(_node.Journal, out var running)) await running.LeaveAsync(path).ConfigureAwait(false);
        else if (!Paths.Contains(path) && _open.TryRemove(path, out var tables)) await tables.Value.LeaveAsync().ConfigureAwait(false);
    }

    /// <summary>Unregisters a table without dropping it from the database. Returns false if the table was not registered.</summary>
    public bool Forget(string path, string table)
    {
        var noted = NotedIn(path);
        if (!noted.Remove(SpelledIn(path, table))) return false;
        Note(path, [.. noted]);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isRunning) Running.Remove(_node.Journal);
        await _end.CancelAsync().ConfigureAwait(false);
        await _opening.ConfigureAwait(false);
        foreach (var tables in _open.Values.Where(each => each.IsValueCreated)) await tables.Value.DisposeAsync().ConfigureAwait(false);
    }

    private ObjectTables Begin(string path)
    {
        var tables = NodeTables.Open(_node, path);
        foreach (var (table, noted) in NotedIn(path)) tables.Restore(noted.ToNote(table));
        return _isRunning ? tables.Begin() : tables;
    }

    // Returns the registered spelling of a table's name, because SQL ignores case.
    private string SpelledIn(string path, string table) =>
        NotedIn(path).Keys.OrderByDescending(name => name == table).FirstOrDefault(name => name.Equals(table, StringComparison.OrdinalIgnoreCase)) ?? table;

    private Dictionary<string, Noted> NotedIn(string path) =>
        _node.Journal.TryGetSetting(StoreKeys.Tables + path, out var noted) ? JsonSerializer.Deserialize<Dictionary<string, Noted>>(noted.Span)! : [];

    private void Note(string path, IReadOnlyList<KeyValuePair<string, Noted>> tables)
    {
        ReadOnlyMemory<byte>? noted = null;
        if (tables.Count > 0) noted = JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, Noted>(tables));
        _node.Journal.PutSetting(StoreKeys.Tables + path, noted);
    }

    private sealed record Noted(string Object, bool IsWritten, string? Part = null, IReadOnlyDictionary<string, string>? Refers = null)
    {
        /// <summary>The columns of a typed table, which cannot be recovered from the object; null for other tables.</summary>
        public IReadOnlyList<TableColumn>? Columns { get; init; }

        public static Noted Of(TableNote table) =>
            new(table.Object.ToString(), table.IsWritten, table.Part?.ToString(), table.Refers) { Columns = table.IsTyped ? table.Columns : null };

        public TableNote ToNote(string name) => new(name, ContentHash.Parse(Object))
        {
            IsWritten = IsWritten, Part = Part is null ? null : ContentHash.Parse(Part), Refers = Refers ?? new Dictionary<string, string>(),
            Columns = Columns ?? [],
        };
    }

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);
}

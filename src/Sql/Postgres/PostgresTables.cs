using System.Data;
using System.Data.Common;
using System.Text;
using Hhs.Sql.Kept;
using Npgsql;

namespace Hhs.Sql.Postgres;

/// <summary>PostgreSQL database with tables that show objects.</summary>
internal sealed class PostgresTables : TablesDatabase
{
    private readonly NpgsqlConnection _database;
    private readonly string _settings;   // an open connection forgets its password

    private PostgresTables(string settings) => (_database, _settings) = (new(settings), settings);

    /// <summary>Opens one, in the schema that comes first for whoever connects.</summary>
    /// <exception cref="NpgsqlException">It cannot be reached, or nothing can be made there.</exception>
    public static PostgresTables Open(string settings)
    {
        var tables = new PostgresTables(settings);
        try
        {
            tables._database.Open();
            tables._database.Execute(PostgresTriggers.Begin);
            const string HasPart = "select 'yes' from pg_attribute where attrelid = 'hhs_tables'::regclass and attname = 'part'";
            if (tables._database.Texts(HasPart).Count == 0) tables._database.Execute(PostgresTriggers.Later);
            return tables;
        }
        catch
        {
            tables.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public override DbConnection Connection => _database;

    /// <inheritdoc/>
    public override bool Reconnect()
    {
        if (_database.State == ConnectionState.Open) return false;
        _database.Open();
        return true;
    }

    /// <inheritdoc/>
    public override NpgsqlConnection Another()
    {
        var other = new NpgsqlConnection(_settings);
        other.Open();
        return other;
    }

    /// <inheritdoc/>
    /// <remarks>Lower case: else people would have to quote. PostgreSQL cuts names off at 63 bytes, so there is room for '_2' behind ours.</remarks>
    public override string NameOf(string name)
    {
        string plain = SqlText.NameOf(name);
        var words = plain.SelectMany((c, i) => i > 0 && char.IsUpper(c) && char.IsLower(plain[i - 1]) ? (char[])['_', c] : [c]);
        string lower = string.Concat(words).ToLowerInvariant();
        while (Encoding.UTF8.GetByteCount(lower) > NameBytesMax) lower = lower[..^1];
        return _database.Texts("select word from pg_get_keywords() where word = @p0 and catcode in ('R', 'T')", lower).Count > 0 ? lower + "_" : lower;
    }

    /// <inheritdoc/>
    public override bool Has(string table) => _database.Texts("select 'yes' where to_regclass(@p0) is not null", SqlText.Quoted(table)).Count > 0;

    /// <inheritdoc/>
    public override IRowWriter Writer(string table, IReadOnlyList<TableColumn> known) => new PostgresWriter(this, table, known);

    /// <inheritdoc/>
    public override void Guard(TableNote note, RowKind kind) => new PostgresTriggers(_database, note, kind).Make();

    /// <inheritdoc/>
    public override bool IsGuarded(string table) => PostgresTriggers.Of(_database, table).Count > 0;

    /// <inheritdoc/>
    public override CellValue Read(TableColumn column, object value) => PostgresCells.Read(column, (string)value);

    /// <inheritdoc/>
    public override string? WordsOf(DbException failure) =>
        failure is PostgresException said && !ForNow.Contains(said.SqlState) ? said.MessageText : null;

    /// <inheritdoc/>
    /// <remarks>Whoever was allowed to read it still is.</remarks>
    protected override string NewView => "create or replace view";

    /// <inheritdoc/>
    protected override IEnumerable<string> Own =>
        [.. base.Own, "function hhs_wait()", "function hhs_key()", "function hhs_note()", "function hhs_value()", "function hhs_refuse()"];

    /// <inheritdoc/>
    /// <remarks>
    /// Whoever writes has a share of the lock before he locks a row. We give way sooner than PostgreSQL looks for deadlocks, so nobody else has to.
    /// </remarks>
    public override async Task WriteAsync(Func<Task> work)
    {
        await using var all = await _database.BeginTransactionAsync().ConfigureAwait(false);
        _database.Execute("set local lock_timeout = '500ms'; lock table hhs_edits in exclusive mode; set local hhs.own = 'on'");
        await work().ConfigureAwait(false);
        await all.CommitAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override async Task<string> TransactAsync(Func<DbConnection, Task> write, CancellationToken cancel)
    {
        await using var other = new NpgsqlConnection(_settings);
        await other.OpenAsync(cancel).ConfigureAwait(false);
        await using var all = await other.BeginTransactionAsync(cancel).ConfigureAwait(false);
        string together = other.Texts("select txid_current()::text")[0];
        await write(other).ConfigureAwait(false);
        await all.CommitAsync(cancel).ConfigureAwait(false);
        return together;
    }

    /// <inheritdoc/>
    public override async Task WatchAsync(Action told, CancellationToken end)
    {
        await using var other = new NpgsqlConnection(_settings);
        other.Notification += (_, _) => told();
        await other.OpenAsync(end).ConfigureAwait(false);
        other.Execute("listen hhs_edits");
        told();   // what was written before
        while (true) await other.WaitAsync(end).ConfigureAwait(false);
    }

    private const int NameBytesMax = 59;

    private static readonly string[] ForNow =
        [PostgresErrorCodes.DiskFull, PostgresErrorCodes.LockNotAvailable, PostgresErrorCodes.DeadlockDetected, PostgresErrorCodes.AdminShutdown];
}

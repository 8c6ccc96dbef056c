using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using SQLitePCL;

namespace Hhs.EntityFrameworkCore;

/// <summary>Defers the constraints of a batch, and checks them early wherever a broken one could give the user a row or a right.</summary>
/// <remarks>
/// One row could give up a key that other rows refer to, and the next could take that key, and with it other users' rows.
/// The database does the checks, because it also knows the constraints that the model lacks. MySQL and SQL Server defer none.
/// </remarks>
internal sealed class DeferredConstraints(DbContext db, CancellationToken cancel)
{
    private List<string>? _foreignKeys;
    private bool _mayHaveFreedKey, _hasDeleted;

    private bool IsPostgres => db.Database.ProviderName == WriteIsolation.Postgres;

    /// <summary>Allows a swap of two unique values.</summary>
    public Task DeferAsync() => WriteIsolation.DeferConstraintsAsync(db, cancel);

    /// <summary>Throws if the next row could take a key that other rows still refer to.</summary>
    public async Task BeforeRowAsync(DeviceWrite next, RowTable table)
    {
        // Deletions take no key, so they may break a cycle of references among themselves.
        if (_mayHaveFreedKey && !next.Change.IsRemoved) await RequireForeignKeysAsync().ConfigureAwait(false);
        // A trigger can stand in for a foreign key.
        if (next.IsAddition && _hasDeleted && MayReuseId(table)) await RequireAllAsync().ConfigureAwait(false);
        _hasDeleted |= next.Change.IsRemoved;
        _mayHaveFreedKey = !next.IsAddition;
    }

    /// <summary>Throws if the transaction could not be committed now.</summary>
    public async Task RequireAllAsync()
    {
        if (IsPostgres) await db.Database.ExecuteSqlRawAsync("SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED", cancel).ConfigureAwait(false);
        else await RequireForeignKeysAsync().ConfigureAwait(false);
        (_mayHaveFreedKey, _hasDeleted) = (false, false);
    }

    // A row whose key has its parent's id, such as a line, has no other user's rows below it.
    private static bool MayReuseId(RowTable table) => !table.HasParentsId && table.SettableColumns.Any(column => column.Property.IsKey());

    private async Task RequireForeignKeysAsync()
    {
        bool isViolated = IsPostgres ? await AreViolatedOnPostgresAsync().ConfigureAwait(false) : AreViolatedOnSqlite();
        if (isViolated) throw Refuse.InUse();
    }

    private bool AreViolatedOnSqlite()
    {
        if (db.Database.GetDbConnection() is not SqliteConnection sqlite) return false;
        int result = raw.sqlite3_db_status(sqlite.Handle, raw.SQLITE_DBSTATUS_DEFERRED_FKS, out int violations, out _, resetFlg: 0);
        SqliteException.ThrowExceptionForRC(result, sqlite.Handle);
        return violations != 0;
    }

    // The foreign keys are named singly, because unique constraints must stay deferred for a swap of two values.
    private async Task<bool> AreViolatedOnPostgresAsync()
    {
        _foreignKeys ??= await db.Database.SqlQueryRaw<string>(NamesQuery).ToListAsync(cancel).ConfigureAwait(false);
        if (_foreignKeys.Count == 0) return false;
        string sql = $"SET CONSTRAINTS {string.Join(", ", _foreignKeys)} IMMEDIATE; SET CONSTRAINTS ALL DEFERRED";
        try
        {
            // EF Core reads the statement as a format string.
            await db.Database.ExecuteSqlRawAsync(sql.Replace("{", "{{").Replace("}", "}}"), cancel).ConfigureAwait(false);
            return false;
        }
        catch (DbException error) when (error.SqlState == ForeignKeyViolation)
        {
            return true;
        }
    }

    private const string ForeignKeyViolation = "23503";

    private const string NamesQuery = """
        SELECT DISTINCT connamespace::regnamespace::text || '.' || quote_ident(conname) AS "Value" FROM pg_catalog.pg_constraint
        WHERE contype = 'f' AND condeferrable AND has_schema_privilege(connamespace, 'USAGE') AND NOT pg_is_other_temp_schema(connamespace)
        """;
}

using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using SQLitePCL;

namespace Hhs.EntityFrameworkCore;

/// <summary>Checks deferred foreign keys between the rows of a batch.</summary>
/// <remarks>
/// Otherwise one row could give up a key that other rows refer to, and the next could take that key, and with it other users' rows.
/// The database does the check, because it also knows the foreign keys that the model lacks. MySQL and SQL Server defer none.
/// </remarks>
internal sealed class DeferredKeys(DbContext db, CancellationToken cancel)
{
    private List<string>? _names;

    /// <summary>Returns true if the running transaction has left a row without its parent. It must then be rolled back.</summary>
    public async Task<bool> AreViolatedAsync()
    {
        if (db.Database.ProviderName == WriteIsolation.Postgres) return await AreViolatedOnPostgresAsync().ConfigureAwait(false);
        if (db.Database.GetDbConnection() is not SqliteConnection sqlite) return false;
        int result = raw.sqlite3_db_status(sqlite.Handle, raw.SQLITE_DBSTATUS_DEFERRED_FKS, out int violations, out _, resetFlg: 0);
        SqliteException.ThrowExceptionForRC(result, sqlite.Handle);
        return violations != 0;
    }

    // The foreign keys are named singly, because unique constraints must stay deferred for a swap of two values.
    private async Task<bool> AreViolatedOnPostgresAsync()
    {
        _names ??= await db.Database.SqlQueryRaw<string>(NamesQuery).ToListAsync(cancel).ConfigureAwait(false);
        if (_names.Count == 0) return false;
        string sql = $"SET CONSTRAINTS {string.Join(", ", _names)} IMMEDIATE; SET CONSTRAINTS ALL DEFERRED";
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

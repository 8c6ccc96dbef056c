using System.Data;
using Npgsql;

namespace Hhs.Actors;

/// <summary>Rewrites a PostgreSQL table, to erase its deleted rows and earlier values.</summary>
internal static class TableRewrite
{
    /// <summary>
    /// Rewrites tables with VACUUM FULL, to erase old row versions. Returns null on success, or the reason why old rows may remain.
    /// </summary>
    /// <remarks>
    /// The result is verified, because VACUUM FULL can leave old rows without failing.
    /// It only warns if it lacks permission, and it keeps old rows that a transaction or standby may still need.
    /// </remarks>
    /// <param name="connection">The connection.</param>
    /// <param name="tables">The tables. Put a small one first, because it is rewritten again until earlier transactions have ended.</param>
    /// <param name="attemptsMax">The number of rewrites of one table, with growing pauses between them.</param>
    internal static string? Run(NpgsqlConnection connection, string[] tables, int attemptsMax)
    {
        object now = connection.Scalar("SELECT (txid_current() % 4294967296)::text")!;
        connection.Execute("SET statement_timeout = 0");   // The time depends on the size of the table.
        try
        {
            return tables.Select(table => Rewrite(connection, table, now, attemptsMax)).FirstOrDefault(why => why is not null);
        }
        finally
        {
            if (connection.State == ConnectionState.Open) connection.Execute("RESET statement_timeout");
        }
    }

    private static string? Rewrite(NpgsqlConnection connection, string table, object now, int attemptsMax)
    {
        const string FileOfTable = "SELECT pg_relation_filenode($1::text::regclass)::text";
        const string IsPast = "SELECT age(relfrozenxid) <= age($2::text::xid) FROM pg_class WHERE oid = $1::text::regclass";
        try
        {
            object file = connection.Scalar(FileOfTable, table)!;
            for (int attempt = 0; attempt < attemptsMax; attempt++)
            {
                Thread.Sleep(attempt * RewritePause);
                // ANALYZE replaces the samples of the table's values in the query planner's statistics.
                using var vacuum = connection.Command($"VACUUM (FULL, ANALYZE) {table}");
                vacuum.CommandTimeout = 0;
                vacuum.ExecuteNonQuery();
                if (file.Equals(connection.Scalar(FileOfTable, table))) return $"only the owner of the table '{table}' may rewrite it";
                if (connection.Scalar(IsPast, table, now) is true) return null;
            }
            string users = connection.Scalar(UsersOfOldRows, now) as string ?? "a transaction or standby that has just ended, or vacuum_defer_cleanup_age";
            return $"PostgreSQL keeps old rows of the table '{table}' for {users}";
        }
        catch (PostgresException refused) when (PostgresFaults.IsBusy(refused) || refused.SqlState is PostgresErrorCodes.DiskFull)
        {
            // Give up instead of retrying. A database dump can lock the table for hours, and this also runs while the node is starting.
            // If an operator has cancelled the statement, it must not come back.
            return $"the table '{table}' cannot be rewritten: {refused.MessageText}";
        }
    }

    // Lists the oldest users of rows from before the transaction $1. A writing transaction counts in any database, and a reading one only in ours.
    private const string UsersOfOldRows = """
        SELECT string_agg(name, ', ') FROM (
            SELECT name FROM (
                SELECT 'an open transaction or running query of process ' || pid || ' in the database ' || datname,
                    greatest(age(backend_xid), CASE WHEN datname = current_database() THEN age(backend_xmin) END)
                FROM pg_stat_activity WHERE datname IS NOT NULL AND pid <> pg_backend_pid()
                UNION ALL SELECT 'the standby of process ' || pid, age(backend_xmin) FROM pg_stat_activity WHERE datname IS NULL
                UNION ALL SELECT 'the replication slot ' || slot_name, age(xmin) FROM pg_replication_slots
                UNION ALL SELECT 'the prepared transaction ' || gid, age(transaction) FROM pg_prepared_xacts) AS users (name, age)
            WHERE age > age($1::text::xid) ORDER BY age DESC LIMIT 5) AS oldest
        """;

    private static readonly TimeSpan RewritePause = TimeSpan.FromMilliseconds(200);
}

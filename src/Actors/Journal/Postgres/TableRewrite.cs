using Npgsql;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>Rewrites a PostgreSQL table, to erase its deleted rows and earlier values.</summary>
internal static class TableRewrite
{
    /// <summary>
    /// Rewrites tables with VACUUM FULL, to erase old row versions. Returns null on success, or the reason why old rows may remain.
    /// </summary>
    /// <remarks>
    /// The result is verified, because VACUUM FULL can leave old rows without failing.
    /// It only warns if it lacks permission, and it keeps old rows that an open transaction can still see.
    /// </remarks>
    /// <param name="connection">The connection.</param>
    /// <param name="tables">The tables. Put a small one first, because it is rewritten again until earlier transactions have ended.</param>
    /// <param name="attemptsMax">The number of rewrites of one table, with growing pauses between them.</param>
    internal static string? Run(NpgsqlConnection connection, string[] tables, int attemptsMax)
    {
        object now = connection.Scalar("SELECT (txid_current() % 4294967296)::text")!;
        return tables.Select(table => Rewrite(connection, table, now, attemptsMax)).FirstOrDefault(why => why is not null);
    }

    private static string? Rewrite(NpgsqlConnection connection, string table, object now, int attemptsMax)
    {
        string fileOfTable = $"SELECT pg_relation_filenode('{table}')::text";
        string isPast = $"SELECT age(relfrozenxid) <= age($1::text::xid) FROM pg_class WHERE oid = '{table}'::regclass";
        try
        {
            object file = connection.Scalar(fileOfTable)!;
            for (int attempt = 0; attempt < attemptsMax; attempt++)
            {
                Thread.Sleep(attempt * RewritePause);
                using var vacuum = connection.Command($"VACUUM FULL {table}");
                vacuum.CommandTimeout = 0;   // The time depends on the size of the table.
                vacuum.ExecuteNonQuery();
                if (file.Equals(connection.Scalar(fileOfTable))) return $"only the owner of the table '{table}' may rewrite it";
                if (connection.Scalar(isPast, now) is true) return null;
            }
            return $"an open transaction keeps old rows of the table '{table}'";
        }
        catch (PostgresException refused) when (refused.SqlState is PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.DiskFull)
        {
            // Give up instead of retrying. A database dump can lock the table for hours, and this also runs while the node is starting.
            return $"the table '{table}' cannot be rewritten: {refused.MessageText}";
        }
    }

    private static readonly TimeSpan RewritePause = TimeSpan.FromMilliseconds(200);
}

using Npgsql;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>Rewrites a PostgreSQL table, to erase its deleted rows and earlier values.</summary>
internal static class TableRewrite
{
    /// <summary>
    /// Rewrites a table with VACUUM FULL, to erase old row versions. Returns null on success, or the reason why old rows may remain.
    /// </summary>
    /// <remarks>
    /// The result is verified, because VACUUM FULL can leave old rows without failing.
    /// It only warns if it lacks permission, and it keeps old rows that an open transaction can still see.
    /// </remarks>
    internal static string? Run(NpgsqlConnection connection, string table)
    {
        string fileOfTable = $"SELECT pg_relation_filenode('{table}')::text";
        string isPast = $"SELECT age(relfrozenxid) <= age($1::text::xid) FROM pg_class WHERE oid = '{table}'::regclass";
        try
        {
            object now = connection.Scalar("SELECT (txid_current() % 4294967296)::text")!, file = connection.Scalar(fileOfTable)!;
            for (int attempt = 0; attempt < RewritesMax; attempt++)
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

    private const int RewritesMax = 4;
    private static readonly TimeSpan RewritePause = TimeSpan.FromMilliseconds(200);
}

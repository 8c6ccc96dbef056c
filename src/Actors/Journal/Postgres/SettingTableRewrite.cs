using Npgsql;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>Rewrites the PostgreSQL table <c>setting</c>, to erase a recovery phrase that an older release stored in full.</summary>
internal static class SettingTableRewrite
{
    /// <summary>
    /// Rewrites the settings table with VACUUM FULL, to erase old row versions. Returns null on success, or the reason why old rows may remain.
    /// </summary>
    /// <remarks>
    /// The result is verified, because VACUUM FULL can leave old rows without failing.
    /// It only warns if it lacks permission, and it keeps old rows that an open transaction can still see.
    /// </remarks>
    internal static string? Run(NpgsqlConnection connection)
    {
        const string FileOfTable = "SELECT pg_relation_filenode('setting')::text";
        const string IsPast = "SELECT age(relfrozenxid) <= age($1::text::xid) FROM pg_class WHERE oid = 'setting'::regclass";
        try
        {
            object now = connection.Scalar("SELECT (txid_current() % 4294967296)::text")!, file = connection.Scalar(FileOfTable)!;
            for (int attempt = 0; attempt < RewritesMax; attempt++)
            {
                Thread.Sleep(attempt * RewritePause);
                connection.Execute("VACUUM FULL setting");
                if (file.Equals(connection.Scalar(FileOfTable))) return "only the owner of the table 'setting' may rewrite it";
                if (connection.Scalar(IsPast, now) is true) return null;
            }
            return "an open transaction keeps old rows of the table 'setting'";
        }
        catch (PostgresException refused) when (refused.SqlState is PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.DiskFull)
        {
            // Give up instead of retrying. A database dump can lock the table for hours, and this runs while the node is starting.
            return $"the table 'setting' cannot be rewritten: {refused.MessageText}";
        }
    }

    private const int RewritesMax = 4;
    private static readonly TimeSpan RewritePause = TimeSpan.FromMilliseconds(200);
}

using Npgsql;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>The person that all nodes of the database share, and the erasure of a recovery phrase that was stored whole.</summary>
public sealed partial class PostgresJournal : IKeepsPhrase
{
    IKeyFile? IKeepsPhrase.RecoveryKey { get; set; }

    bool IKeepsPhrase.TryReplaceSetting(string name, byte[]? before, byte[] value) => Read(connection => before is null
        ? connection.Execute("INSERT INTO setting VALUES ($1, $2) ON CONFLICT (name) DO NOTHING", name, value)
        : connection.Execute("UPDATE setting SET value = $2 WHERE name = $1 AND value = $3", name, value, before)) == 1;

    // The server's write-ahead log keeps the old values until it uses its files again.
    void IKeepsPhrase.EraseOldValues()
    {
        if (Read(WhyNotRewritten) is { } why) throw new JournalException(JournalFault.Locked, $"The journal in {_link.Store}: {why}.");
    }

    // VACUUM FULL only warns if it may not, and it copies old rows that an open transaction can still see. So its result is looked up.
    private static string? WhyNotRewritten(NpgsqlConnection connection)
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
            // Not tried again now: a dump can hold the table for hours, and the node is to start.
            return $"the table 'setting' cannot be rewritten: {refused.MessageText}";
        }
    }

    private const int RewritesMax = 4;
    private static readonly TimeSpan RewritePause = TimeSpan.FromMilliseconds(200);
}

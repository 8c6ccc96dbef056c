using Hhs.Actors.Journal;
using Npgsql;

namespace Hhs.Actors;

/// <summary>The tables of a PostgreSQL journal and their migrations, in a schema of their own.</summary>
/// <remarks>
/// An entry's key, the column <c>place</c>, has the object's number in the upper 32 bits and the entry's sequence number in the lower.
/// Each object's row in the table <c>object</c> keeps out outdated writers.
/// A writer acquires the object by locking that row and changing its epoch (a fencing token).
/// A commit locks the same row, and checks that the epoch and the next sequence number are as expected.
/// So a delayed commit cannot succeed after another writer has acquired the object.
/// </remarks>
internal static class PostgresSchema
{
    /// <summary>The migration script of each version. The schema version is the number of scripts that have run.</summary>
    internal static readonly string[] Steps =
    [
        $"""
        CREATE SEQUENCE object_number;
        CREATE SEQUENCE epoch;
        CREATE TABLE object (id bigint PRIMARY KEY, hash bytea NOT NULL UNIQUE, epoch bigint NOT NULL, holder text NOT NULL,
            acquired timestamptz NOT NULL DEFAULT now(), entries bigint NOT NULL DEFAULT 0, next bigint NOT NULL DEFAULT 0,
            frontier bytea NOT NULL, bytes bigint NOT NULL DEFAULT 0) WITH (fillfactor = 50);
        CREATE TABLE entry (place bigint PRIMARY KEY, hash bytea NOT NULL, payload_hash bytea NOT NULL, prev bytea NOT NULL,
            tags bytea NOT NULL, checksum bigint NOT NULL);
        CREATE UNIQUE INDEX entry_name ON entry ((place >> 32), hash);
        CREATE TABLE payload (place bigint PRIMARY KEY, body bytea NOT NULL, checksum bigint NOT NULL);
        CREATE TABLE quarantine (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, object bytea NOT NULL, entry bytea, reason text NOT NULL,
            payload_hash bytea, prev bytea, tags bytea, body bytea);
        CREATE INDEX quarantine_entry ON quarantine (object, entry);
        CREATE TABLE setting (name text COLLATE "C" PRIMARY KEY, value bytea NOT NULL);
        CREATE FUNCTION fence(ids bigint[], epochs bigint[], nexts bigint[]) RETURNS void LANGUAGE plpgsql AS $fence$
        BEGIN
            PERFORM FROM object WHERE id = ANY (ids) ORDER BY id FOR UPDATE;
            IF EXISTS (SELECT FROM unnest(ids, epochs, nexts) AS w (id, epoch, next) LEFT JOIN object o ON o.id = w.id
                       WHERE o.epoch IS DISTINCT FROM w.epoch OR o.next IS DISTINCT FROM w.next) THEN
                RAISE EXCEPTION 'another writer has acquired an object of this batch' USING ERRCODE = '{PostgresFaults.FencedState}';
            END IF;
        END $fence$;
        """,
        // A database that publishes all tables refuses to update one without a primary key.
        // ANALYZE must take no samples of users' data, because it never replaces those of an emptied table.
        // Setting a column's type to the same type deletes its samples, and rewrites nothing. A column that a view uses is left as it is.
        """
        ALTER TABLE hhs_journal ADD PRIMARY KEY (version);
        DO $samples$
        DECLARE c record;
        BEGIN
            FOR c IN SELECT * FROM (VALUES ('entry', 'tags', 'bytea'), ('payload', 'body', 'bytea'),
                ('quarantine', 'reason', 'text'), ('quarantine', 'tags', 'bytea'), ('quarantine', 'body', 'bytea'),
                ('setting', 'name', 'text COLLATE "C"'), ('setting', 'value', 'bytea')) AS columns (relation, name, type)
            LOOP
                BEGIN
                    EXECUTE format('ALTER TABLE %I ALTER %2$I TYPE %3$s, ALTER %2$I SET STATISTICS 0', c.relation, c.name, c.type);
                EXCEPTION WHEN feature_not_supported THEN NULL;
                END;
            END LOOP;
        END $samples$;
        """,
    ];

    /// <summary>The version that this release writes.</summary>
    internal static int Version => Steps.Length;

    /// <summary>Refuses a foreign or newer schema, and otherwise runs the missing migrations. The connection's search path must be the schema.</summary>
    /// <returns>The version that was found (0 for a new store), or null if it was already current.</returns>
    internal static int? Migrate(NpgsqlConnection connection, string schema, string store)
    {
        using var transaction = connection.BeginTransaction();
        // This lock serializes nodes that start at the same time.
        connection.Execute($"SELECT pg_advisory_xact_lock(hashtextextended('hhs-journal {schema}', 0))");
        if (Number(connection, $"SELECT count(*) FROM pg_namespace WHERE nspname = '{schema}'") == 0) connection.Execute($"CREATE SCHEMA {schema}");
        bool isJournal = Number(connection, $"SELECT count(*) FROM pg_tables WHERE schemaname = '{schema}' AND tablename = 'hhs_journal'") > 0;
        if (!isJournal && Number(connection, $"SELECT count(*) FROM pg_class WHERE relnamespace = '{schema}'::regnamespace") > 0)
            throw PostgresFaults.Of(JournalFault.ForeignSchema, store, "the schema holds tables that are not an Hhs store");
        if (!isJournal) connection.Execute("CREATE TABLE hhs_journal (version int NOT NULL); INSERT INTO hhs_journal VALUES (0)");
        long found = Number(connection, "SELECT max(version) FROM hhs_journal");
        if (found > Version) throw PostgresFaults.Of(JournalFault.NewerSchema, store, $"schema version {found}, this release knows up to {Version}");
        if (found == Version) return null;
        for (long version = found; version < Version; version++) connection.Execute(Steps[version]);
        connection.Execute($"UPDATE hhs_journal SET version = {Version}");
        transaction.Commit();
        return (int)found;
    }

    private static long Number(NpgsqlConnection connection, string sql) =>
        Convert.ToInt64(connection.Scalar(sql), System.Globalization.CultureInfo.InvariantCulture);
}

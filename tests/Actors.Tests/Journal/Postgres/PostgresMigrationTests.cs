using Hhs.Replicas;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>New stores and those of schema version 1, in databases that other programs use too.</summary>
[Collection(PostgresCollection.Name)]
public sealed class PostgresMigrationTests(SharedPostgres shared)
{
    private const string Secret = "Acme Tiling Ltd";
    private readonly string _schema = SharedPostgres.NewSchema();

    private object? SampledColumns => Sql($"""
        SELECT coalesce(string_agg(tablename || '.' || attname, ' '), '') FROM pg_stats
        WHERE schemaname = '{_schema}' AND pg_stats::text ~ '{Secret}|{Convert.ToHexStringLower("Acme"u8)}'
        """);

    [Theory]
    [InlineData(0), InlineData(1)]
    public void A_store_opens_in_a_database_that_publishes_all_tables(int version)
    {
        if (version == 1) CreateVersion1();
        Sql("CREATE PUBLICATION everything FOR ALL TABLES");
        try
        {
            using var journal = shared.Open(_schema);
            Assert.Equal(version, journal.Opening.MigratedFrom);
            journal.Append(ObjectId(2), Entry("a"));
            journal.Drop(ObjectId(2));
            journal.ForgetQuarantine();
        }
        finally
        {
            Sql("DROP PUBLICATION everything");
        }
    }

    [Fact]
    public void The_PostgreSQL_schema_migration_keeps_all_data_and_removes_sampled_values_from_the_planner_statistics()
    {
        CreateVersion1();
        Assert.NotEqual("", SampledColumns);

        using var journal = shared.Open(_schema);

        Assert.Equal("", SampledColumns);
        Assert.Equal(Chain(5, Secret).Select(entry => entry.Entry), journal.Names(ObjectId(1)));
        Assert.Equal(5, journal.VerifyAll().Entries);
        Assert.Equal(5, journal.Settings(Secret).Count);
        Assert.Equal(5, journal.Quarantine.Count);
        Assert.Equal("C", Sql($"SELECT collation_name::text FROM information_schema.columns WHERE table_schema = '{_schema}' AND column_name = 'name'"));
    }

    [Fact]
    public void A_view_of_another_program_does_not_stop_the_migration()
    {
        CreateVersion1();
        Sql("CREATE VIEW sizes AS SELECT length(body) FROM payload");
        using var journal = shared.Open(_schema);
        Assert.Equal(1, journal.Opening.MigratedFrom);
        Assert.Equal("payload.body", SampledColumns);
    }

    [Fact]
    public void Scrubbing_deleted_data_leaves_no_values_of_emptied_tables_in_the_PostgreSQL_planner_statistics()
    {
        using var journal = shared.Open(_schema);
        Fill(journal);
        journal.Drop(ObjectId(1));
        foreach (var (name, _) in journal.Settings("")) journal.PutSetting(name, null);
        ((IDatabaseJournal)journal).Scrub();
        Assert.Equal("", SampledColumns);
    }

    // Version 2 changes no rows, so the data can come from a current store.
    private void CreateVersion1()
    {
        string source = SharedPostgres.NewSchema();
        using (var journal = shared.Open(source)) Fill(journal, source);
        Sql($"CREATE SCHEMA {_schema}");
        Sql($"CREATE TABLE hhs_journal (version int NOT NULL); INSERT INTO hhs_journal VALUES (1); {PostgresSchema.Steps[0]}");
        foreach (string table in (string[])["object", "entry", "payload", "quarantine", "setting"])
            Sql($"INSERT INTO {table} OVERRIDING SYSTEM VALUE SELECT * FROM {source}.{table}; ANALYZE {table}");
        Sql("SELECT setval('object_number', 100), setval('epoch', 100)");
    }

    private void Fill(PostgresJournal journal, string? schema = null)
    {
        journal.Append(ObjectId(1), [.. Chain(5, Secret)]);
        for (int i = 0; i < 5; i++) journal.PutSetting($"{Secret} {i}", "Acme"u8.ToArray());
        shared.Server.Sql($"""
            SET search_path = {schema ?? _schema};
            INSERT INTO quarantine (object, reason, tags, body) SELECT hash, '{Secret}', 'Acme', 'Acme' FROM object, generate_series(1, 5);
            ANALYZE entry, payload, quarantine, setting
            """);
    }

    private object? Sql(string sql) => shared.Server.Sql($"SET search_path = {_schema}; {sql}");
}

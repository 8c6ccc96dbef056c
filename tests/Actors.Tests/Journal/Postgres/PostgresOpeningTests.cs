using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>What opening finds in the database, and what it refuses.</summary>
[Collection(PostgresCollection.Name)]
public sealed class PostgresOpeningTests(SharedPostgres shared)
{
    private readonly string _schema = SharedPostgres.NewSchema();

    private JournalException Refused(PostgresSettings settings) => Assert.Throws<JournalException>(() => { using var _ = PostgresJournal.Open(settings); });

    [Fact]
    public async Task Nodes_that_start_at_the_same_time_make_the_tables_once()
    {
        var opened = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() => shared.Open(_schema))));
        Assert.Equal([0, null, null, null], opened.Select(j => j.Opening.MigratedFrom).OrderDescending());
        Assert.All(opened, j => Assert.Equal(2, j.Opening.SchemaVersion));
        foreach (var journal in opened) journal.Dispose();
    }

    [Fact]
    public void A_newer_schema_is_refused_and_left_alone()
    {
        shared.Open(_schema).Dispose();
        shared.Server.Sql($"UPDATE {_schema}.hhs_journal SET version = 99");
        Assert.Equal(JournalFault.NewerSchema, Refused(shared.Settings(_schema)).Fault);
        Assert.Equal(99, shared.Server.Sql($"SELECT version FROM {_schema}.hhs_journal"));
    }

    [Fact]
    public void A_schema_with_tables_of_another_program_is_refused_and_left_alone()
    {
        shared.Server.Sql($"CREATE SCHEMA {_schema}; CREATE TABLE {_schema}.object (name text)");
        Assert.Equal(JournalFault.ForeignSchema, Refused(shared.Settings(_schema)).Fault);
        Assert.Equal(1L, shared.Server.Sql($"SELECT count(*) FROM pg_tables WHERE schemaname = '{_schema}'"));
    }

    [Fact]
    public void A_user_needs_the_privileges_that_are_documented_and_no_more()
    {
        shared.Server.Sql($"CREATE ROLE plain_{_schema} LOGIN");
        var settings = shared.Settings(_schema) with { ConnectionString = shared.Server.ConnectionString.Replace("Username=postgres", $"Username=plain_{_schema}", StringComparison.Ordinal) };
        Assert.Equal(JournalFault.Unwritable, Refused(settings).Fault);
        shared.Server.Sql($"CREATE SCHEMA {_schema} AUTHORIZATION plain_{_schema}");
        using var journal = PostgresJournal.Open(settings);
        journal.Append(ObjectId(1), Entry("a"));
        Assert.Single(journal.Names(ObjectId(1)));
    }

    [Fact]
    public void Commits_are_synchronous_even_if_the_role_turns_synchronous_commit_off()
    {
        shared.Server.Sql($"CREATE ROLE lax_{_schema} LOGIN; ALTER ROLE lax_{_schema} SET synchronous_commit = off; CREATE SCHEMA {_schema} AUTHORIZATION lax_{_schema}");
        var settings = shared.Settings(_schema) with { ConnectionString = shared.Server.ConnectionString.Replace("Username=postgres", $"Username=lax_{_schema}", StringComparison.Ordinal) };
        using var link = new PostgresConnections(settings);
        Assert.Equal("on", link.Write(connection => connection.Scalar("SHOW synchronous_commit")));
        Assert.Equal("on", link.Read(connection => connection.Scalar("SHOW synchronous_commit")));
    }

    [Fact]
    public void Opening_a_PostgreSQL_store_deletes_old_rows_of_objects_without_entries_and_their_owner_can_no_longer_write()
    {
        using var journal = shared.Open(_schema);
        var epoch = journal.Acquire(ObjectId(1));
        shared.Server.Sql($"UPDATE {_schema}.object SET acquired = now() - interval '2 days'");
        shared.Open(_schema).Dispose();
        Assert.Equal(0L, shared.Server.Sql($"SELECT count(*) FROM {_schema}.object"));
        Assert.Equal(JournalFault.Fenced, Assert.Throws<JournalException>(() => journal.Append([new(ObjectId(1), [Entry("a")], epoch)])).Fault);
    }

    [Theory]
    [InlineData("", "hhs")]
    [InlineData("Database=hhs", "hhs")]
    [InlineData("Host=db;Nonsense=1", "hhs")]
    [InlineData("Host=db", "Hhs")]
    [InlineData("Host=127.0.0.1;Port=1", "hhs\n")]
    [InlineData("Host=db", "hhs; DROP SCHEMA public")]
    public void An_invalid_connection_string_or_schema_name_throws_ArgumentException(string connectionString, string schema) =>
        Assert.Throws<ArgumentException>(() => PostgresJournal.Open(new() { ConnectionString = connectionString, Schema = schema }));
}

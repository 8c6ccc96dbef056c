using Hhs.Actors.Journal;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>What makes a journal a journal, in Akka.Persistence; and what two processes see of one.</summary>
public abstract class AkkaPersistenceJournalTests(AkkaDatabase database) : SharedDatabaseContract
{
    protected override IJournal Open() => database.Open();

    public override void Dispose()
    {
        base.Dispose();
        database.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void The_settings_table_is_compacted_after_many_changes_and_keeps_its_values()
    {
        using var other = database.Open();
        other.PutSetting("other", "1"u8.ToArray());
        for (int i = 0; i < 250; i++) Journal.PutSetting("name", BitConverter.GetBytes(i));
        long events = Convert.ToInt64(database.Sql($"SELECT count(*) FROM {database.Table} WHERE persistence_id = 'hhs-table'"));
        Assert.InRange(events, 1, 100);
        Assert.True(other.TryGetSetting("name", out var value));
        Assert.Equal(249, BitConverter.ToInt32(value.Span));
        other.PutSetting("name", null);
        Reopen();
        Assert.False(Journal.TryGetSetting("name", out _));
        Assert.True(Journal.TryGetSetting("other", out _));
    }

    [Fact]
    public void The_database_has_a_unique_index_on_persistence_id_and_sequence_number()
    {
        Journal.Append(ObjectId(1), Entry("a"));
        Assert.Equal("persistence_id,sequence_number", database.UniqueColumns);
    }
}

[Trait("Category", "Long")]
public sealed class AkkaOnSqliteTests() : AkkaPersistenceJournalTests(new AkkaSqlite());

[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class AkkaOnPostgresTests(SharedPostgres shared) : AkkaPersistenceJournalTests(new AkkaPostgres(shared));

using System.Text;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>On PostgreSQL, a scrub deletes the events, and leaves the rewriting of Akka's table to the operator.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class AkkaOnPostgresScrubTests(SharedPostgres shared)
{
    [Fact]
    public void Scrubbing_Akka_Persistence_on_PostgreSQL_leaves_no_row_with_erased_data_and_recommends_VACUUM_FULL()
    {
        using var database = new AkkaPostgres(shared);
        using var journal = database.Open();
        journal.Append([new(ObjectId(1), [.. Chain(5, "kept")]), new(ObjectId(2), [.. Chain(5, Secret)])]);
        journal.PutSetting($"name/{Secret}", Encoding.UTF8.GetBytes(Secret));
        Assert.NotEqual(0, RowsWithSecret(database));

        journal.Drop(ObjectId(2));
        journal.PutSetting($"name/{Secret}", null);
        Assert.Contains("VACUUM FULL", ((IDatabaseJournal)journal).Scrub(), StringComparison.Ordinal);

        Assert.Equal(0, RowsWithSecret(database));
        Assert.Equal(5, journal.ReadIndex(ObjectId(1)).Count());
    }

    private static long RowsWithSecret(AkkaDatabase database) =>
        (long)database.Sql($"SELECT count(*) FROM {database.Table} WHERE position('{Secret}'::bytea IN message) > 0")!;

    private const string Secret = "Acme Tiling Ltd";
}

using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Tests.Contracts;
using Npgsql;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal.Postgres;

[Collection(PostgresCollection.Name)]
public sealed class PostgresScrubTests(SharedPostgres shared) : ScrubContract
{
    private readonly string _schema = SharedPostgres.NewSchema();

    [Fact]
    [Trait("Category", "Long")]
    public void Scrubbing_deleted_data_fails_while_an_open_PostgreSQL_transaction_can_still_see_the_old_rows()
    {
        using var journal = (IDatabaseJournal)Open();
        journal.Append(ObjectId(1), Entry(Secret));
        using var report = new NpgsqlConnection(shared.Server.ConnectionString + ";Pooling=false");
        report.Open();
        report.Execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
        report.Execute("SELECT 1");
        journal.Drop(ObjectId(1));
        Assert.Contains("an open transaction", Assert.Throws<JournalException>(journal.Scrub).Message);

        report.Execute("COMMIT");
        journal.Scrub();
        Assert.Empty(Search());
    }

    [Theory(Timeout = Hang.Test), InlineData(1, true), InlineData(1 << 20, false)]
    [Trait("Category", "Long")]
    public async Task A_groups_erasure_rewrites_only_a_small_PostgreSQL_store_because_all_others_wait_for_that(int bytesMax, bool isLeft)
    {
        using var journal = Open();
        journal.Append(ObjectId(1), Entry(Secret));
        journal.Append(ObjectId(2), Entry("another group"));
        journal.Drop(ObjectId(1));
        var scrubber = new StoreScrubber(journal, () => default, (_, run) => ThreadPool.QueueUserWorkItem(_ => run())) { RewrittenBytesMax = bytesMax };

        string? remains = await scrubber.ScrubAsync();

        Assert.Equal(isLeft, remains!.Contains("too large", StringComparison.Ordinal));
        if (!isLeft) Assert.Empty(Search());
    }

    protected override IJournal Open() => shared.Open(_schema);

    protected override string[] Search() => Traces.InPostgres(shared.Server.ConnectionString, _schema);
}

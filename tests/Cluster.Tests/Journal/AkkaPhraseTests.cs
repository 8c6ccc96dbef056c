using Hhs.Actors.Journal;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Actors.Tests.Private;
using Hhs.Model.Identity;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Cluster.Tests.Journal;

public sealed class AkkaOnSqlitePhraseTests : PhraseContract
{
    private readonly AkkaSqlite _database = new();

    protected override IJournal Open() => _database.Open();

    protected override IEnumerable<byte[]> Files() =>
        PhraseTraces.FilesIn(Path.GetDirectoryName((string)_database.Sql("SELECT file FROM pragma_database_list WHERE name = 'main'")!)!);

    public override void Dispose()
    {
        base.Dispose();
        _database.Dispose();
    }
}

[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class AkkaOnPostgresPhraseTests(SharedPostgres shared) : PhraseContract
{
    private readonly AkkaPostgres _database = new(shared);

    protected override IJournal Open() => _database.Open();

    // All rows, also those that Akka only marks as deleted. The server's dead rows are left to its operator.
    protected override IEnumerable<byte[]> Files() => [(byte[])_database.Sql($"SELECT string_agg(message, '') FROM {_database.Table}")!];

    public override void Dispose()
    {
        base.Dispose();
        _database.Dispose();
    }

    [Fact]
    public void Two_nodes_that_create_the_users_identity_at_the_same_time_end_with_one_identity() => AssertOnePersonForTwoNodes();

    [Fact]
    public void A_node_loses_no_write_after_another_node_has_purged_the_recovery_phrase_from_the_store()
    {
        using IJournal setter = Open(), creator = Open();
        new PhraseTraces(SecretKey.Generate(SystemRandom.Instance), Identity).WriteAsReleased(Store, isForgotten: true);
        new UserSetting(Store).Recover(null);
        setter.PutSetting("name/diary", "late"u8.ToArray());
        Assert.True(Store.TryGetSetting("name/diary", out _));
        creator.Append([new(ObjectId(1), [.. Chain(1)])]);
        Assert.Single(Store.Objects);
    }
}

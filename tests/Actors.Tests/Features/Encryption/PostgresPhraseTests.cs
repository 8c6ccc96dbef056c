using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Journal;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Npgsql;

namespace Hhs.Actors.Tests.Private;

[Collection(PostgresCollection.Name)]
public sealed class PostgresPhraseTests(SharedPostgres shared) : PhraseContract
{
    private readonly string _schema = SharedPostgres.NewSchema();

    protected override int OpeningsMax => 50;

    protected override IJournal Open() => shared.Open(_schema);

    // The table and its long values, with their dead rows.
    protected override IEnumerable<byte[]> Files()
    {
        shared.Server.Sql("CHECKPOINT");
        return ((string[])["oid", "reltoastrelid"]).Select(column => (byte[])shared.Server.Sql(
            $"SELECT pg_read_binary_file(pg_relation_filepath({column})) FROM pg_class WHERE oid = '{_schema}.setting'::regclass")!);
    }

    [Fact]
    public void Two_nodes_that_create_the_user_at_the_same_time_end_up_with_one_recovery_phrase() => AssertOnePersonForTwoNodes();

    [Fact]
    public void Erasing_the_recovery_phrase_stays_pending_while_a_transaction_can_see_the_old_row()
    {
        using var connection = new NpgsqlConnection(shared.Server.ConnectionString + ";Pooling=false");
        connection.Open();
        var traces = new PhraseTraces(SecretKey.Generate(SystemRandom.Instance), Identity);
        using var older = new NpgsqlCommand("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", connection);
        older.ExecuteNonQuery();
        traces.WriteAsReleased(Store, isForgotten: true);
        new UserSetting(Store).Recover(null);
        Assert.Contains(PhraseTraces.AsReleased, traces.In(Files()));
        Assert.True(new UserSetting(Store).IsErasePending);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_keeps_its_recovery_phrase_across_a_restart_with_or_without_a_data_folder(bool hasFolder)
    {
        using var scratch = new ScratchStore();
        var settings = new HhsSettings
        {
            Identity = Identity, DataDirectory = hasFolder ? scratch.Beside("node") : null,
            Journal = new() { Provider = JournalProvider.PostgreSql, PostgreSql = shared.Settings(_schema) },
        };
        string? words;
        await using (var first = await HhsNode.StartAsync(settings)) words = await first.Devices.WordsAsync(TestContext.Current.CancellationToken);
        await using var second = await HhsNode.StartAsync(settings);
        Assert.NotNull(words);
        Assert.Equal(words, await second.Devices.WordsAsync(TestContext.Current.CancellationToken));
        Assert.Equal(hasFolder, File.Exists(scratch.Beside("node/recovery.key")));
    }
}

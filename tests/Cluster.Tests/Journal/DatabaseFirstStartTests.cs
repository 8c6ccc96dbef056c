using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Replicas;
using Npgsql;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>Nodes start together on a new database. The class has its own server, because it stalls each change of a schema.</summary>
[Trait("Category", "Long")]
public sealed class DatabaseFirstStartTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private readonly AkkaPostgres _akka = new(postgres);

    public void Dispose() => _akka.Dispose();

    [Theory(Timeout = Hang.Test)]
    [InlineData(JournalProvider.PostgreSql)]
    [InlineData(JournalProvider.AkkaPersistence)]
    public async Task A_slow_node_keeps_the_name_that_another_node_has_given_the_store_meanwhile(JournalProvider provider)
    {
        var open = NewStore(provider);
        using var fast = await OpenAsync(open);
        using var store = await OpenAsync(open);
        string? first = null;
        var slow = HookedJournal.Of(store.Persistent!, call =>
        {
            if (call is [StoreKeys.ClusterStore, null, byte[]]) first = StoreName.ReadOrCreate(fast);
        });

        string second = StoreName.ReadOrCreate(slow);

        Assert.Equal(first, second);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(JournalProvider.PostgreSql)]
    [InlineData(JournalProvider.AkkaPersistence)]
    public async Task A_node_opens_the_store_while_a_slow_node_creates_its_tables(JournalProvider provider)
    {
        var open = NewStore(provider);
        using var gate = new NpgsqlConnection(postgres.Server.ConnectionString + ";Pooling=false");
        await gate.OpenAsync(TestContext.Current.CancellationToken);
        using var close = new NpgsqlCommand(
            """
            SELECT pg_advisory_lock(1);
            CREATE OR REPLACE FUNCTION stall() RETURNS event_trigger LANGUAGE plpgsql SET lock_timeout = 0 AS
                'BEGIN PERFORM pg_advisory_xact_lock_shared(1); END';
            DROP EVENT TRIGGER IF EXISTS stall;
            CREATE EVENT TRIGGER stall ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION stall()
            """, gate);
        await close.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);

        Task<IJournal>[] opening = [OpenAsync(open), OpenAsync(open)];
        await Eventually.Holds(() => postgres.Server.Sql("SELECT count(*) = 2 FROM pg_locks WHERE NOT granted") is true, "one node waits for the other");
        await gate.CloseAsync();

        using var one = await opening[0];
        using var two = await opening[1];
        Assert.Equal(StoreName.ReadOrCreate(one), StoreName.ReadOrCreate(two));

        // The store on Akka.Persistence needs this constraint to keep out a second writer.
        if (provider == JournalProvider.AkkaPersistence) Assert.Equal("persistence_id,sequence_number", _akka.UniqueColumns);
    }

    private Func<IJournal> NewStore(JournalProvider provider)
    {
        string schema = SharedPostgres.NewSchema();
        if (provider == JournalProvider.PostgreSql) return () => postgres.Open(schema);
        var settings = _akka.Settings;
        return () => new AkkaPersistencePlugin().Open(settings);
    }

    private static Task<IJournal> OpenAsync(Func<IJournal> open) =>
        Task.Factory.StartNew(open, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}

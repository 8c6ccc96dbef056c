using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Model;
using Hhs.Node;
using DataFolder = Hhs.Node.Tests.DataFolder;

namespace Hhs.Cluster.Tests.Outages;

/// <summary>A node whose database goes away, for longer than <c>give-up-after</c>.</summary>
[Collection(PostgresCollection.Name)]
public sealed class NodeOutageTests(SharedPostgres postgres)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Serve_survives_a_database_outage_and_counts_each_acknowledged_write_once()
    {
        using var proxy = new CuttingProxy(postgres.Server.Port);
        using var data = new DataFolder();
        string config = data.Write("hhs.conf", StoreConfig.Of(StoreKind.Postgres, postgres.Server, proxy.Port, Soon));
        await using var serving = data.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--config", config);
        await serving.LineWithAsync("listening");
        Assert.Equal(ExitCode.Ok, await RunAsync("create", "counter", "sold"));
        Assert.Equal(ExitCode.Ok, await RunAsync("inc", "sold"));
        await serving.LineWithAsync("2 entries");

        proxy.GoAway();
        for (int i = 0; i < 5; i++) Assert.Equal(ExitCode.Store, await RunAsync("inc", "sold"));
        proxy.ComeBack();

        await Eventually.Holds(async () => await RunAsync("inc", "sold") == ExitCode.Ok, "it writes again");
        await serving.LineWithAsync("3 entries");
        Assert.Equal(ExitCode.Ok, await serving.StopAsync());

        async Task<int> RunAsync(params string[] arguments) => (await data.HhsAsync([.. arguments, "--config", config])).Code;
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(StoreKind.Postgres)]
    [InlineData(StoreKind.PostgresOfTwoHosts)]
    [InlineData(StoreKind.AkkaPersistence)]
    [Trait("Category", "Long")]
    public async Task Calls_fail_during_a_database_outage_and_afterwards_the_node_recovers_and_stores_a_peers_writes(StoreKind kind)
    {
        using var proxy = new CuttingProxy(postgres.Server.Port);
        // The first store of a process opens slowly, and on a busy machine the node would give up on it.
        JournalStore.Open(Settings(kind, proxy, giveUpAfter: "1h").Journal, directory: null).Dispose();
        await using var node = await HhsNode.StartAsync(Settings(kind, proxy, Soon) with { Listen = [new("ws://127.0.0.1:0")] }, Silent, Cancel);
        await using var peer = await HhsNode.StartAsync(new() { Peers = [node.Address()] }, Silent, Cancel);
        var set = await node.Objects.CreateAsync<GrowSetHandle>("set");
        await set.AddAsync("before");
        var theirs = await peer.OpenAsync<GrowSetHandle>(set.Id);
        await Eventually.Holds(async () => (await theirs.ElementsAsync()).Count == 1, "the peer has it");

        proxy.GoAway();
        // More failures than an object is restarted for.
        for (int i = 0; i < 5; i++) Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => set.AddAsync($"meanwhile {i}"))).Why.Code);
        Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => node.Objects.ListAsync(Cancel))).Why.Code);
        Assert.NotNull(await node.WhyNotReadyAsync(Cancel));
        await theirs.AddAsync("by the peer");
        proxy.ComeBack();

        await Eventually.Holds(async () => await node.WhyNotReadyAsync(Cancel) is null, "it is ready");
        await Eventually.Holds(() => OutageTolerantJournal.Of(node.Journal).Objects.Single().EntryCount == 3, "it has stored what the peer wrote");
        await set.AddAsync("after");
        Assert.Equal(["after", "before", "by the peer"], (await set.ElementsAsync()).Select(e => e.ToString()!.Trim('"')).Order());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(StoreKind.Postgres, false)]
    [InlineData(StoreKind.Postgres, true)]
    [InlineData(StoreKind.AkkaPersistence, false)]
    public async Task A_node_stopped_during_an_outage_does_not_wait_for_the_database(StoreKind kind, bool isByItsSystem)
    {
        using var proxy = new CuttingProxy(postgres.Server.Port);
        await using var node = await HhsNode.StartAsync(Settings(kind, proxy, giveUpAfter: "1h"), Silent, Cancel);
        var set = await node.Objects.CreateAsync<GrowSetHandle>("set");
        proxy.GoAway();
        node.System.ActorSelection("/user/hhs/journal").Tell(new JournalProtocol.Drop(set.Id));
        await Eventually.Holds(async () => await node.WhyNotReadyAsync(Cancel) is not null, "the journal waits");

        await (isByItsSystem ? node.System.Terminate() : node.DisposeAsync().AsTask()).WaitAsync(Hang.Wait, Cancel);

        Assert.Throws<ObjectDisposedException>(() => node.Journal.Settings(""));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_outage_tolerant_store_retries_a_write_until_the_database_is_back()
    {
        using var proxy = new CuttingProxy(postgres.Server.Port);
        using var journal = JournalStore.Open(Settings(StoreKind.Postgres, proxy, giveUpAfter: "1ms").Journal, directory: null);
        proxy.GoAway();

        var writing = Task.Run(() => OutageTolerantJournal.Of(journal).PutSetting("hosted", new byte[] { 7 }), Cancel);
        await Eventually.Holds(() => writing.IsCompleted || proxy.TurnedAway >= 5, "it has tried again");
        proxy.ComeBack();

        await writing;
        Assert.True(journal.TryGetSetting("hosted", out _));
    }

    private HhsSettings Settings(StoreKind kind, CuttingProxy proxy, string giveUpAfter) =>
        HhsSettings.FromConfig(ConfigurationFactory.ParseString(StoreConfig.Of(kind, postgres.Server, proxy.Port, giveUpAfter)));

    private const string Soon = "300ms";
    private static readonly Config Silent = ConfigurationFactory.ParseString("akka.loglevel = OFF");
}

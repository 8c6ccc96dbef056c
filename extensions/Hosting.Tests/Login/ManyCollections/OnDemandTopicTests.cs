using System.Collections.Concurrent;
using System.Reflection;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A server with families looks its objects up when a device or a call needs them, and still offers its other objects to peers.</summary>
public sealed class OnDemandTopicTests
{
    private readonly MemoryJournal _store = new();
    private readonly ConcurrentQueue<string> _scans = [];
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);

    [Fact(Timeout = Hang.Test)]
    public async Task A_restarted_server_syncs_a_stored_collection_and_its_file_without_listing_its_store()
    {
        await using (var first = await StartAsync())
        {
            await using var ann = await UserDevice.LogInAsync(first, "ann");
            await ann.SaveAsync("stored", await ann.AttachAsync());
            var file = (await first.Boards["a"].GetAsync("stored"))!.File!;
            await Eventually.Holds(() => _store.ReadIndex(file.Id).Count() == 2, "the server has the file");
        }
        _scans.Clear();

        await using var server = await StartAsync();
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        await vic.SeesAsync("stored");
        var stored = (await (await vic.OpenAsync()).GetAsync("stored"))!.File!;
        await Eventually.Holds(() => vic.Peer.Journal.ReadIndex(stored.Id).Count() == 2, "the device has the file");
        await server.Boards["a"].PutAsync("later", new("later"));
        await vic.SeesAsync("later");
        Assert.Empty(_scans);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_to_a_collection_that_is_unloaded_between_them_reach_all_devices()
    {
        await using var server = await StartAsync(new() { Objects = new() { PassivateAfter = TimeSpan.FromMilliseconds(20) } });
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        for (int round = 0; round < 2; round++)
        {
            await ann.SaveAsync($"device {round}");
            await vic.SeesAsync($"device {round}");
            await UnloadedAsync(server, ann.IdOf("boards/a"));
            await server.Boards["a"].PutAsync($"server {round}", new($"server {round}"));
            await ann.SeesAsync($"server {round}");
            await vic.SeesAsync($"server {round}");
            await UnloadedAsync(server, ann.IdOf("boards/a"));
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restarted_server_offers_a_peer_its_other_objects_and_a_collection_only_once_its_allow_list_admits_the_peer(bool serverDials)
    {
        var (collection, notes) = await StoreBothKindsAsync();
        await using var server = await StartAsync(new() { Listen = serverDials ? [] : [Loopback] });
        await using var peer = await HhsNode.StartAsync(new() { Listen = [Loopback] });
        var (fetchOfCollection, fetchOfNotes) = (peer.OpenAsync(collection), peer.OpenAsync(notes));
        if (serverDials) server.Node.Peers.Add(AddressOf(peer));
        else peer.Peers.Add(AddressOf(server.Node));
        await fetchOfNotes;
        Assert.False(peer.Journal.Contains(collection, collection));

        await server.Node.Peers.OfferToAsync(collection, new Audience.Keys([peer.KeyId]));
        await fetchOfCollection;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_with_the_key_of_a_restarted_server_gets_its_collections()
    {
        var (collection, _) = await StoreBothKindsAsync();
        await using var server = await StartAsync(new() { Listen = [Loopback] });
        await using var standby = await HhsNode.StartAsync(new() { Identity = _identity, Peers = [AddressOf(server.Node)] });
        await standby.OpenAsync(collection);
        Assert.True(standby.Journal.Contains(collection, collection));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_without_a_login_is_refused_the_file_of_a_hidden_collection()
    {
        await using var server = await StartAsync(new() { Listen = [Loopback] });
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var file = await ann.AttachAsync();
        await ann.SaveAsync("photo", file);
        await Eventually.Holds(() => _store.ReadIndex(file.Id).Count() == 2, "the server has the file");

        await using var peer = await HhsNode.StartAsync(new() { Peers = [AddressOf(server.Node)] });
        _ = peer.OpenAsync(file.Id);
        // The file would arrive before two later objects, because they share its connection.
        foreach (string name in (string[])["first", "second"]) await peer.OpenAsync((await server.Node.CounterAsync(name)).Object.Id);
        Assert.False(peer.Journal.Contains(file.Id, file.Id));
    }

    private async Task<(ContentHash Collection, ContentHash Notes)> StoreBothKindsAsync()
    {
        await using var server = await StartAsync();
        await server.Boards["a"].PutAsync("card", new("card"));
        await server.Node.Map<Card>("notes").PutAsync("note", new("note"));
        var notes = (await server.Node.Objects.IdOfAsync("notes"))!.Value;
        await server.Node.Peers.SetSharedAsync(notes, isShared: true, CancellationToken.None);
        return ((await server.Node.Objects.IdOfAsync("boards/a"))!.Value, notes);
    }

    private Task<TeamServer> StartAsync(HhsSettings? settings = null)
    {
        var journal = DispatchProxy.Create<IJournal, ScanRecorder>();
        ((ScanRecorder)journal).Target = (_store, _scans);
        settings = (settings ?? new()) with { Store = journal, Identity = _identity };
        return new TeamServer().StartAsync((builder, _) => builder.Services.PostConfigure<HhsOptions>(options => options.Settings = settings));
    }

    private static Task UnloadedAsync(TeamServer server, ContentHash id)
    {
        string actor = $"{id}".Replace('/', '_').Replace('+', '-');
        return Eventually.Holds(() => server.Node.Actors("objects")!.Children.All(child => child.Name != actor), "the collection is unloaded");
    }

    private static PeerAddress AddressOf(HhsNode node) => new(node.KeyId.Hash, node.Peers.Listening[0]);

    private static readonly Uri Loopback = new("ws://127.0.0.1:0");

    /// <summary>Records the calls whose cost grows with the number of collections, and keeps the store open for the next server.</summary>
    public class ScanRecorder : DispatchProxy
    {
        internal (IJournal Store, ConcurrentQueue<string> Scans) Target { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            string name = targetMethod!.Name;
            if (name is "get_Objects" or nameof(IJournal.ObjectsFrom)) Target.Scans.Enqueue(name);
            if (name == nameof(IJournal.Settings) && args![0] is StoreKeys.Audience or StoreKeys.Name or StoreKeys.Login) Target.Scans.Enqueue($"{args[0]}");
            return name == nameof(IDisposable.Dispose) ? null : targetMethod.Invoke(Target.Store, BindingFlags.DoNotWrapExceptions, null, args, null);
        }
    }
}

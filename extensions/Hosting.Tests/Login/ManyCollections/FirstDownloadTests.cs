using System.Reflection;
using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A server with one small checked board has restarted, so it has loaded no object. Vic may read the board.</summary>
public sealed class FirstDownloadTests : IAsyncLifetime
{
    private readonly DataFolder _folder = new();
    private TeamServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        await using (var first = await StartAsync())
        {
            await using var ann = await UserDevice.LogInAsync(first, "ann");
            await ann.SaveAsync("one");
            await ann.SaveAsync("two");
        }
        _server = await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_first_download_and_a_reconnect_start_no_object_on_the_server()
    {
        await using var vic = await UserDevice.LogInAsync(_server, "vic");
        Assert.Equal(["one", "two"], await vic.TitlesAsync());
        await vic.SavedAsync();
        await vic.LeaveAsync();
        await vic.ComeBackAsync(_server);
        await vic.SavedAsync();

        Assert.Equal(["sleepers"], _server.Node.Actors("objects")!.Children.Select(child => child.Name));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_stores_a_collection_and_its_permissions_in_one_commit_after_the_receipt()
    {
        var store = ReadCounter.Over(new MemoryJournal());
        int commitsAtReceipt = -1;
        await using var vic = await UserDevice.LogInAsync(_server, "vic", store.Journal, configure: device => device.Incoming = message =>
        {
            if (message is LoginMessage.Receipt && commitsAtReceipt < 0) commitsAtReceipt = store.Commits.Count;
            return message;
        });

        Assert.Equal(["one", "two"], await vic.TitlesAsync());
        Assert.Equal(2, Assert.Single(store.Commits).Count);
        Assert.Equal(0, commitsAtReceipt);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_got_a_log_from_the_store_gets_later_writes()
    {
        await using var vic = await UserDevice.LogInAsync(_server, "vic");
        await vic.OpenAsync();
        await _server.Boards["a"].AddAsync(new("later"));
        await vic.SeesAsync("later");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_above_the_limit_of_a_whole_log_is_downloaded_as_usual()
    {
        for (int i = 0; i < 8; i++) await _server.Boards["a"].AddAsync(new(RandomNumberGenerator.GetHexString(SmallLogs.StoredBytesMax / 5)));
        await using var vic = await UserDevice.LogInAsync(_server, "vic");

        Assert.Equal(10, (await vic.TitlesAsync()).Length);
        Assert.Null(Assert.Single(new SmallLogs(_server.Node.Journal).Read([$"{BoardId}"])).Log);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_is_read_once_for_many_devices_and_again_after_a_write()
    {
        var store = ReadCounter.Over(_server.Node.Journal);
        var logs = new SmallLogs(store.Journal);
        string[] topics = [$"{BoardId}"];
        var before = logs.Read(topics)[0].Log!;
        Assert.Same(before, logs.Read(topics)[0].Log);
        Assert.Single(store.Loads);

        await _server.Boards["a"].AddAsync(new("later"));

        Assert.NotEqual(before.Heads, logs.Read(topics)[0].Log!.Heads);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_takes_no_log_of_another_object_and_no_write_without_its_permissions()
    {
        var (id, other) = (BoardId, ContentHash.Of("another object"u8));
        var log = new SmallLogs(_server.Node.Journal).Read([$"{id}"])[0].Log!;
        await using var vic = await UserDevice.LogInAsync(_server, "vic");
        var objects = vic.Peer.Replicas;

        await vic.Peer.Loop.InvokeAsync(() =>
        {
            objects.Request(other);
            objects.Request(id);
            Assert.Null(objects.Importer.TryAdd(other, log.Message));
            Assert.NotNull(objects.Importer.TryAdd(id, log.Message));
        });

        await Eventually.Holds(() => vic.Has(id), "the first entry is stored");
        Assert.DoesNotContain(log.Heads, head => vic.Peer.Journal.Contains(id, head));
    }

    [Fact]
    public void A_damaged_log_is_left_to_its_object()
    {
        var store = DispatchProxy.Create<IJournal, DamagedPayloads>();
        ((DamagedPayloads)store).Inner = _server.Node.Journal;
        Assert.Null(Assert.Single(new SmallLogs(store).Read([$"{BoardId}"])).Log);
    }

    public class DamagedPayloads : DispatchProxy
    {
        public IJournal Inner { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name == nameof(IJournal.TryReadPayload)
            ? throw new JournalException(JournalFault.DamagedRecord, "the payload does not match its checksum")
            : targetMethod.Invoke(Inner, args);
    }

    private ContentHash BoardId =>
        new LocalNames(_server.Node.Journal).TryFind("boards/a", out var id) ? id : throw new KeyNotFoundException();

    private Task<TeamServer> StartAsync() =>
        new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check(string? (Change<Card> _) => null) }.StartAsync(_folder);
}

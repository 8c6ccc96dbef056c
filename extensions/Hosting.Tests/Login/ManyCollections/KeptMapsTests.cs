using System.Security.Claims;
using System.Text.Json.Serialization;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>An app holds the maps that the server lists, and closes the others without losing a write.</summary>
public sealed partial class KeptMapsTests : IDisposable
{
    private readonly DataFolder _folder = new();
    private volatile string[] _kept = ["1", "2/b"];

    public void Dispose() => _folder.Dispose();

    // It also has the code of docs/server/many-collections.md.
    [Fact(Timeout = Hang.Test)]
    public async Task A_live_query_over_all_maps_assigned_to_a_device_updates_when_items_or_the_assignment_change()
    {
        await using var server = await StartAsync(namesMax: 2);
        await using var peer = Start(server);
        var jobs = peer.Maps("jobs", WorkJson.Default.Work);
        using var open = jobs.Where(work => !work.Done).OrderBy(work => work.Title).Live();
        await jobs.WhenLoadedAsync();
        await ShowsAsync(open, "job 1", "job 2/b");

        var row = open[1];
        var (job, key) = jobs.SplitKey(row.Key);
        await jobs[job].UpdateAsync(key, work => work with { Done = true });
        Assert.Equal(("2/b", ItemKey), (job, key));
        await ShowsAsync(open, "job 1");

        await KeepAsync(server, "2/b", "3");
        await Eventually.Holds(async () => await jobs.NamesAsync() is ["2/b", "3"], "job 3 has replaced job 1");
        await ShowsAsync(open, "job 3");
        await JobsOf(server).ForgetHistoryAsync("3");
        await JobsOf(server)["3"].PutAsync("b", new("added"));
        await Eventually.Holds(async () => await jobs.Items.CountAsync() == 3, "the new item has arrived");
        await ShowsAsync(open, "added", "job 3");

        static async Task ShowsAsync(LiveList<Work> list, params string[] titles)
        {
            await list.WhenCurrentAsync();
            Assert.Equal(titles, list.Select(row => row.Item.Title));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_watched_query_over_all_maps_assigned_to_a_device_reports_new_items_and_drops_those_of_unassigned_maps()
    {
        await using var server = await StartAsync();
        await using var peer = Start(server);
        await using var results = peer.Maps("jobs", WorkJson.Default.Work).Items.Take(10).WatchAsync().GetAsyncEnumerator();
        await UntilAsync(2);
        await JobsOf(server)["1"].PutAsync("b", new("added"));
        await UntilAsync(3);
        await KeepAsync(server);
        await UntilAsync(0);

        async Task UntilAsync(int count)
        {
            do Assert.True(await results.MoveNextAsync());
            while (results.Current.Count != count);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_no_longer_assigned_to_a_device_is_deleted_only_after_its_offline_writes_are_saved_or_dismissed()
    {
        await using var server = await StartAsync();
        await using (var first = Start(server)) Assert.True(await first.SyncAsync(Hang.Wait));
        await using (var offline = Start(server, token: "expired"))
        {
            var held = offline.Maps("jobs", WorkJson.Default.Work);
            Assert.Equal(["1", "2/b"], await held.NamesAsync());
            await held["1"].PutAsync("note", new("good"));
            await held["2/b"].PutAsync("note", new("bad"));
            Assert.Equal(2, (await offline.StoreSyncStatesAsync().FirstAsync()).Unsaved);
        }
        await KeepAsync(server);

        await using (var second = Start(server))
        {
            await second.StoreSyncStatesAsync().FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0, Rejected.Count: 1 });
            await Eventually.Holds(async () => await second.Maps("jobs", WorkJson.Default.Work).NamesAsync() is ["2/b"], "the saved job is closed");
        }
        Assert.Equal("good", (await JobsOf(server)["1"].GetAsync("note"))!.Title);

        await using var peer = Start(server);
        var online = await peer.StoreSyncStatesAsync().FirstAsync(state => state.Status == SyncStatus.Online);
        Assert.Equal("No.", online.Rejected["jobs/2/b"].Single().Reason);
        await FailsAsync("dismiss them first", peer.CloseCollectionAsync("jobs/2/b"));
        await peer.DismissRejectedAsync("jobs/2/b");
        await Eventually.Holds(() => peer.Opened.Journal.Objects.Count == 0, "both jobs are deleted");
        Assert.True(await peer.SyncAsync(Hang.Wait));
        Assert.Empty(peer.Opened.Journal.Objects);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Closing_a_map_with_unsaved_writes_is_refused_and_a_closed_map_reopens_at_its_next_use()
    {
        await using var server = await StartAsync();
        await using (var first = Start(server)) await first.Map("jobs/3", WorkJson.Default.Work).CountAsync();
        await using (var offline = Start(server, token: "expired"))
        {
            await offline.Map("jobs/3", WorkJson.Default.Work).PutAsync("offline", new("note"));
            await FailsAsync("has not saved", offline.CloseCollectionAsync("jobs/3"));
        }

        await using var peer = Start(server);
        var job = peer.Map("jobs/3", WorkJson.Default.Work);
        var id = (await job.RecordAsync()).Id;
        Assert.True(await peer.SyncAsync(Hang.Wait));
        await peer.CloseCollectionAsync("jobs/3");
        await peer.CloseCollectionAsync("jobs/3");
        Assert.True(await peer.SyncAsync(Hang.Wait));
        Assert.False(peer.Opened.Journal.Contains(id, id));

        await job.PutAsync("again", new("note"));
        await Eventually.Holds(async () => await JobsOf(server)["3"].CountAsync() == 3, "both notes are saved");
        await FailsAsync("keeps it", peer.CloseCollectionAsync("jobs/1"));
        await FailsAsync("add Keep", peer.Maps("boards", WorkJson.Default.Work).NamesAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_map_no_longer_assigned_to_a_device_is_closed_only_after_its_photo_is_uploaded()
    {
        await using var server = await StartAsync();
        await using var tina = await UserDevice.LogInAsync(server, "tina");
        var job = await tina.MapAsync<Work>("jobs/1");
        var id = tina.IdOf("jobs/1");
        await tina.Peer.Login.Kept.OpenAsync("jobs", default);
        await tina.LeaveAsync();
        var photo = await tina.AttachAsync(2_000_000);
        await job.PutAsync("photo", new("photo") { Photo = photo });
        await KeepAsync(server);

        await tina.ComeBackAsync(server);
        await Eventually.Holds(() => !tina.Has(id), "the job is closed");
        var (bytesHere, _) = await server.Node.Attachments.StatusAsync(photo);
        Assert.Equal(2_000_000, bytesHere);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Reopening_a_map_cancels_a_close_that_is_waiting_for_the_server()
    {
        await using var server = await StartAsync();
        await using var tina = await UserDevice.LogInAsync(server, "tina");
        var job = await tina.MapAsync<Work>("jobs/3");
        var login = tina.Peer.Login;

        // In one work item, so that the server cannot save the write before the job is opened again.
        var (closing, opening) = await tina.Peer.Loop.GetAsync(() =>
        {
            var put = new ObjectProtocol.Apply(new MapMessages.Put([new("note", true, Literal.Map.Of(("title", "note")))]));
            tina.Peer.Replicas.GetOrOpen(tina.IdOf("jobs/3")).Handle(put, new TaskCompletionSource<object>());
            return (login.Closer.CloseAsync("jobs/3"), login.OpenAsync("jobs/3", default));
        });

        await opening;
        await FailsAsync("opened again", closing);
        await tina.SavedAsync("jobs/3");
        Assert.Equal(2, await job.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Listing_the_maps_assigned_to_a_new_device_fails_with_an_error_if_its_login_has_expired()
    {
        await using var server = await StartAsync();
        await using var peer = Start(server, token: "expired");
        await FailsAsync("'jobs' cannot be opened", peer.Maps("jobs", WorkJson.Default.Work).NamesAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_device_whose_first_request_has_failed_gets_its_maps_at_the_next_call(bool usesQuery)
    {
        await using var server = await StartAsync();
        var token = Task.FromException<string?>(new IOException("no network"));
        await using var peer = new HhsPeer { Folder = _folder.Path, Server = server.Address, Token = _ => Volatile.Read(ref token) };
        var jobs = peer.Maps("jobs", WorkJson.Default.Work);
        await FailsAsync("no network", ReadAsync());

        Volatile.Write(ref token, Task.FromResult<string?>(TeamServer.TokenOf("tina")));
        await ReadAsync();
        await jobs.WhenLoadedAsync();
        Assert.Equal(["1", "2/b"], await jobs.NamesAsync());

        Task ReadAsync() => usesQuery ? jobs.Items.CountAsync() : jobs.WhenLoadedAsync();
    }

    private async Task<TeamServer> StartAsync(int namesMax = 100)
    {
        var server = await new TeamServer { Callback = (ClaimsPrincipal _, string _) => Access.Write }.StartAsync((builder, hhs) =>
        {
            builder.Services.AddSingleton(new Db(_ => _kept)).Configure<HhsLoginOptions>(options => options.NamesMax = namesMax);
            var jobs =
                hhs.AddMaps<Work>("jobs").Keep((ClaimsPrincipal user, Db db) => db.OpenJobsOf(user));   // keys, such as "42"
            jobs.Check((Change<Work> change) => change.After?.Title == "bad" ? "No." : null);
        });
        foreach (string key in new[] { "1", "2/b", "3" }) await JobsOf(server)[key].PutAsync(ItemKey, new($"job {key}"));
        return server;
    }

    private Task KeepAsync(TeamServer server, params string[] keys)
    {
        _kept = keys;
        return server.Users.RefreshAsync("tina");
    }

    private HhsPeer Start(TeamServer server, string? token = null) =>
        new() { Folder = _folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(token ?? TeamServer.TokenOf("tina")) };

    private static IReplicatedMaps<Work> JobsOf(TeamServer server) => server.Services.GetRequiredService<IReplicatedMaps<Work>>();

    private static async Task FailsAsync(string reason, Task call) => Assert.Contains(reason, (await Assert.ThrowsAsync<HhsException>(() => call)).Message);

    internal sealed record Work(string Title, bool Done = false, Actors.Attachments.Attachment? Photo = null);

    private sealed record Db(Func<ClaimsPrincipal, string[]> OpenJobsOf);

    [JsonSerializable(typeof(Work))]
    private sealed partial class WorkJson : JsonSerializerContext;

    private const string ItemKey = "a/%2F";
}

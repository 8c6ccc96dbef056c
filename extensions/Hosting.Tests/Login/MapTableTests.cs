using System.Security.Claims;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A device uses the items of one map as several typed tables.</summary>
public sealed partial class MapTableTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task A_table_whose_class_does_not_fit_its_rows_warns_once()
    {
        var warnings = Channel.CreateUnbounded<string>();
        await using var peer = new HhsPeer { Folder = _folder.Path, Warn = warning => warnings.Writer.TryWrite(warning) };
        await peer.Map<JsonObject>("rows").PutAsync([new("Visit:1", new() { ["notes"] = 1 }), new("Other:1", new() { ["notes"] = 1 })]);
        var rows = peer.Rows("rows");

        foreach (string table in (string[])["Visit", "Visit", "Other"]) Assert.Empty(await rows.Table(CareJson.Default.Visit, table).ToDictionaryAsync());

        Assert.Contains("item 'Visit:1'", await warnings.Reader.ReadAsync());
        Assert.Contains("item 'Other:1'", await warnings.Reader.ReadAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_table_reads_only_its_own_items_and_refuses_writes_with_other_keys()
    {
        await using var peer = new HhsPeer { Folder = _folder.Path };
        var map = peer.Map<JsonObject>("rows");
        await map.PutAsync(Items());
        var visits = peer.Rows("rows").Table(CareJson.Default.Visit);

        string[] keys = ["Visit:1", "Visit:2"];
        Assert.Equal(keys, (await visits.ToDictionaryAsync()).Keys.Order());
        Assert.Equal(keys, (await visits.AuthorsAsync()).Keys.Order());
        Assert.Equal(keys, (await visits.WhereAsync(visit => visit.Done, false)).Keys.Order());
        Assert.Equal(keys, (await visits.ChangesSinceAsync(null).FirstAsync()).Changes.Select(change => change.Key).Order());
        Assert.Equal(keys, (await visits.Where(visit => !visit.Done).OrderBy(visit => visit.Notes).ToListAsync()).Select(row => row.Key));
        Assert.Equal("Visit:2", (await visits.OrderBy(visit => visit.Notes).After("Visit:1", new("a")).ToListAsync()).Single().Key);
        Assert.Equal(2, await visits.CountAsync());
        Assert.Empty(await visits.UnreadableAsync());
        Assert.Null(await visits.GetAsync("VisitTask:1"));

        const string Other = "VisitTask:1";
        Task[] writes =
        [
            visits.PutAsync(Other, new("x")), visits.PutAsync([new(Other, new("x"))]), visits.SaveAsync(Other, new("x")),
            visits.UpdateAsync(Other, visit => visit), visits.RemoveAsync(Other),
        ];
        foreach (var write in writes)
            Assert.Contains("'VisitTask:1' is not a key of the table Visit", (await Assert.ThrowsAsync<HhsException>(() => write)).Message);
        Assert.Contains("RecordAsync needs a whole map", (await Assert.ThrowsAsync<NotSupportedException>(() => visits.RecordAsync())).Message);
        foreach (string name in (string[])["", "a:b", "a/b", new('a', 65)])
            Assert.Throws<ArgumentException>(() => peer.Rows("rows").Table(CareJson.Default.Visit, name));

        Assert.Matches("^Visit:n[0-9a-f]{32}$", await visits.AddAsync(new("c")));
        Assert.True(await visits.RemoveAsync("Visit:1"));
        Assert.Equal(["b", "c"], (await visits.OrderBy(visit => visit.Notes).ToListAsync()).Select(row => row.Value.Notes));
        Assert.Equal(Items().Count, await map.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Large_tables_are_read_apart_and_a_change_stream_skips_the_writes_of_other_tables()
    {
        await using var peer = new HhsPeer { Folder = _folder.Path };
        var rows = peer.Rows("rows");
        var (visits, tasks) = (rows.Table(CareJson.Default.Visit), rows.Table<Visit>("Task"));
        Assert.Same(visits, rows.Table(CareJson.Default.Visit));
        await visits.PutAsync(Enumerable.Range(0, 300).Select(id => KeyValuePair.Create($"Visit:{id}", new Visit("a"))));
        await tasks.PutAsync(Enumerable.Range(0, 400).Select(id => KeyValuePair.Create($"Task:{id}", new Visit("a"))));
        await visits.UpdateAsync("Visit:7", visit => visit with { Done = true });
        Assert.Equal((299, 400), (await visits.Where(visit => !visit.Done).CountAsync(), await tasks.Where(task => !task.Done).CountAsync()));

        await using var batches = visits.ChangesSinceAsync(null).GetAsyncEnumerator();
        Assert.True(await batches.MoveNextAsync());
        await tasks.RemoveAsync("Task:1");
        await visits.RemoveAsync("Visit:1");
        Assert.True(await batches.MoveNextAsync());
        Assert.Equal(new("Visit:1", null, IsRemoved: true), batches.Current.Changes.Single());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Writes_through_a_table_keep_the_properties_that_its_class_lacks_and_the_concurrent_edits_of_the_server()
    {
        await using var server = await StartAsync();
        await using (var first = Start(server)) await first.Rows(Name).Table(CareJson.Default.Visit).CountAsync();
        await using (var offline = Start(server, token: "expired"))
        {
            var visits = offline.Rows(Name).Table(CareJson.Default.Visit);
            var photo = await offline.Attachments.AddAsync(new MemoryStream([1, 2, 3]), "photo");
            var form = await visits.GetAsync("Visit:2");
            await visits.UpdateAsync("Visit:1", visit => visit with { Done = true, Photo = photo });
            await visits.UpdateAsync("Visit:2", visit => visit with { Done = true });
            await visits.SaveAsync("Visit:2", form! with { Notes = "form" });
        }
        var stored = CarersOf(server)["1"];
        await stored.PutAsync("Visit:1", Row("""{"id":1,"notes":"office"}"""));

        await using var peer = Start(server);
        Assert.True(await peer.SyncAsync(Hang.Wait));
        Assert.Equal("""{"done":true,"id":2,"notes":"form"}""", (await stored.GetAsync("Visit:2"))!.ToJsonString());
        var merged = (await peer.Rows(Name).Table(CareJson.Default.Visit).GetAsync("Visit:1"))!;
        Assert.Equal(("office", true), (merged.Notes, merged.Done));
        Assert.Equal(3, (await server.Node.Attachments.StatusAsync(merged.Photo!)).Here);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Live_views_of_tables_follow_a_refusal_and_a_forgotten_history_and_rejected_writes_name_their_table()
    {
        var mayCheck = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await StartAsync(mayCheck.Task);
        await using var peer = Start(server);
        var rows = peer.Rows(Name);
        var (visits, tasks) = (rows.Table(CareJson.Default.Visit), rows.Table(CareJson.Default.Visit, "Task"));
        using var allVisits = visits.Live(visit => visit.Notes);
        using var openVisits = visits.Where(visit => !visit.Done).OrderBy(visit => visit.Notes).Live();
        using var allTasks = tasks.Live();
        await ShowAsync("a,b|a,b|");

        await visits.UpdateAsync("Visit:1", visit => visit with { Notes = "bad" });
        await tasks.AddAsync(new("task"));
        await ShowAsync("b,bad|b,bad|task");
        mayCheck.SetResult();
        await rows.SyncStatesAsync().FirstAsync(state => state is { Unsaved: 0, Refused.Count: 1 });
        await ShowAsync("a,b|a,b|task");
        var rejected = (await rows.RejectedAsync()).Single();
        Assert.Equal(("Visit", "Visit:1", "bad", "No."), (rejected.Table, rejected.Key, rejected.Item?.GetProperty("notes").GetString(), rejected.Reason));
        Assert.Equal("bad", (await rows.RejectedAsync(CareJson.Default.Visit)).Single().Item!.Notes);
        Assert.Empty(await rows.RejectedAsync(CareJson.Default.Visit, "Task"));
        await rows.DismissRejectedAsync();
        Assert.Empty(await rows.RejectedAsync());

        await CarersOf(server)["1"].RemoveAsync("Visit:1");
        await CarersOf(server).ForgetHistoryAsync("1");
        await CarersOf(server)["1"].PutAsync("Visit:3", Row("""{"notes":"c","done":true}"""));
        await Eventually.Holds(async () => await visits.GetAsync("Visit:3") is not null, "the new row has arrived");
        await ShowAsync("b,c|b|task");

        async Task ShowAsync(string expected) =>
            Assert.Equal(expected, string.Join('|', await NotesAsync(allVisits), await NotesAsync(openVisits), await NotesAsync(allTasks)));

        static async Task<string> NotesAsync(LiveList<Visit> list)
        {
            await list.WhenCurrentAsync();
            return string.Join(',', list.Select(row => row.Item.Notes));
        }
    }

    // It has the code of docs/server/rows.md.
    [Fact(Timeout = Hang.Test)]
    public async Task A_new_device_updates_and_queries_a_table_of_the_server()
    {
        await using var server = await StartAsync();
        await using var peer = Start(server);
        var rows = peer.Rows("carers/1");
        IReplicatedMap<Visit> visits = rows.Table(CareJson.Default.Visit);
        await visits.UpdateAsync("Visit:1", visit => visit with { Done = true });
        var open = await visits.Where(visit => !visit.Done).ToListAsync();
        Assert.Equal("Visit:2", open.Single().Key);
    }

    private static async Task<TeamServer> StartAsync(Task? mayCheck = null)
    {
        var server = await new TeamServer
        {
            Callback = (ClaimsPrincipal _, string _) => Access.Write,
            Collections = hhs => hhs.AddMaps<JsonObject>("carers").Check(async (Change<JsonObject> change) =>
            {
                await (mayCheck ?? Task.CompletedTask);
                return (string?)change.After?["notes"] == "bad" ? "No." : null;
            }),
        }.StartAsync();
        await CarersOf(server)["1"].PutAsync(Items());
        return server;
    }

    private HhsPeer Start(TeamServer server, string? token = null) =>
        new() { Folder = _folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(token ?? TeamServer.TokenOf("tina")) };

    private static IReplicatedMaps<JsonObject> CarersOf(TeamServer server) => server.Services.GetRequiredService<IReplicatedMaps<JsonObject>>();

    private static Dictionary<string, JsonObject> Items() => new()
    {
        ["Visit:1"] = Row("""{"id":1,"notes":"a"}"""),
        ["Visit:2"] = Row("""{"id":2,"notes":"b"}"""),
        ["VisitTask:1"] = Row("""{"id":1,"notes":"a"}"""),
        ["Client:1"] = Row("""{"id":1,"notes":["no text"]}"""),
        ["Visit"] = Row("""{"version":1}"""),
    };

    private static JsonObject Row(string json) => JsonNode.Parse(json)!.AsObject();

    internal sealed record Visit(string Notes, bool Done = false, Attachment? Photo = null, [property: Version] string? Version = null);

    [JsonSerializable(typeof(Visit))]
    private sealed partial class CareJson : JsonSerializerContext;

    private const string Name = "carers/1";
}

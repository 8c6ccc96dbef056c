using System.Security.Cryptography;
using System.Text.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Samples;
using Hhs.BlazorLab;
using Hhs.EntityFrameworkCore;
using Hhs.Hosting;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>The peer's features in a published and trimmed Blazor app. Each start of the app takes seconds, so a test tries several features.</summary>
[Trait("Category", "Long")]
public sealed class LabFeatureTests(LabFixture lab) : IClassFixture<LabFixture>, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-lab");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_syncs_is_queried_shows_live_takes_an_upload_and_opens_offline()
    {
        await using var server = await LabServer.StartAsync();
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        string keyId = await page.CallAsync<string>("Open");
        await page.ReturnsAsync("Online", "State");
        await page.CallAsync("Show", "todos/a");
        foreach (string text in (string[])["beans", "bread", "butter", "tea"]) await page.CallAsync("Put", "todos/a", text);
        await server.Todos["a"].PutAsync("milk", new("milk"));
        await page.ShowsAsync("#rows", "beans,bread,butter,milk,tea");
        await page.CallAsync("Finish", "todos/a", "bread");
        Assert.Equal("milk,butter,beans", await page.CallAsync<string>("Query", "todos/a", "b", (string[])["milk"]));

        await page.CallAsync("Put", "todos/a", "bad");
        await page.ReturnsAsync("bad: Not this one.", "Rejected", "todos/a");
        await page.ShowsAsync("#rows", "beans,bread,butter,milk,tea");

        string hash = await UploadAsync(page, server);

        server.Site.CutOff();
        await page.ReloadAsync();
        Assert.Equal(keyId, await page.CallAsync<string>("Open"));
        Assert.Equal(hash, await page.CallAsync<string>("HashOfFile", "todos/a", "photo.bin"));
        await page.CallAsync("Put", "todos/a", "offline");
        await page.ReturnsAsync("Offline", "State");
        server.Site.Reconnect();
        Assert.True(await page.CallAsync<bool>("Sync"));
        Assert.Equal("beans,bread,butter,milk,offline,photo.bin,tea", await server.TextsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rows_of_EF_Core_items_by_reflection_names_with_accents_and_the_other_types_work()
    {
        await using var server = await LabServer.StartAsync(AddCollections);
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        (server.Site.Rights[("ann", "1")], server.Site.Rights[("ann", "caf\u00e9")]) = (Access.Write, Access.Write);
        await page.ReturnsAsync("Online", "State");
        Assert.Equal("Tea, cake", await page.CallAsync<string>("AddNote", "carers/1", "Visit:1", ", cake"));
        Assert.Equal("dishes", await page.CallAsync<string>("PutByReflection", "chores/a"));
        await page.CallAsync("Put", "todos/cafe\u0301", "espresso");
        Assert.True(await page.CallAsync<bool>("Sync"));

        await using var db = OpenDatabase();
        await Eventually.Holds(async () => await db.Visits.Select(visit => visit.Notes).SingleAsync() == "Tea, cake", "the table has the edit");
        var chore = await server.Site.Get<IReplicatedMaps<Dictionary<string, JsonElement>>>()["a"].GetAsync("dishes");
        Assert.Equal("""{"due":"2030-01-02","step":{"minutes":2,"name":"rinse"},"tags":["home"],"title":"dishes"}""", JsonSerializer.Serialize(chore));
        Assert.Equal("espresso", await server.TextsAsync("caf\u00e9"));

        await server.Site.Get<IReplicatedSpaces<Shop>>()["a"].TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen", 10));
        Assert.Equal("first,logged,typed,True,True,24", await page.CallAsync<string>("UseOtherTypes"));
        Assert.Contains("StoreKey", await page.FailureOfAsync("OpenWithStoreKey"), StringComparison.Ordinal);
        await page.CallAsync("Put", "private cafe\u0301", "mocha");
        Assert.Equal("mocha", await page.CallAsync<string>("Texts", "private caf\u00e9"));
        Assert.Contains("Pass the item's JsonTypeInfo", await page.FailureOfAsync("PutTrimmedByReflection", "chores/a"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Invitations_a_group_and_a_custom_type_work_through_a_relay()
    {
        await using var files = await Chromium.Site.StartAsync(folder: LabFixture.Folder);
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [files.Origin] }, Relay = new() { Enabled = true },
            Objects = new() { FetchTimeout = Hang.Wait },
        });
        await using var bob = await HhsNode.StartAsync(new()
        {
            Peers = [relay.Address()], Types = TypeRegistry.BuiltIn.With(new PollType()), Objects = new() { FetchTimeout = Hang.Wait },
        });
        await using var page = await lab.OpenAsync(await lab.StartAsync(), new Uri(files.Address, $"?peer={Uri.EscapeDataString($"{relay.Address()}")}"));

        await page.CallAsync("Put", "private", "bread");
        Assert.True(await page.CallAsync<bool>("Sync"));
        var todos = bob.Map<Todo>("todos", isPrivate: true);
        await todos.JoinAsync(await page.CallAsync<string>("Invite", "private"));
        await todos.PutAsync("milk", new("milk"));
        await page.ReturnsAsync("bread,milk", "Texts", "private");

        var forum = await bob.Groups.OpenAsync<Forum>("forum", Rules);
        await forum.Map(all => all.Posts).PutAsync("hello", new(forum.Me, "hello"));
        await page.CallAsync("JoinForum", await forum.InviteAsync(MemberRight.Write));
        await page.ReturnsAsync("hello", "Posts");
        await page.CallAsync("AddPost", null, "reply");
        Assert.Contains("Post in your own name.", await page.FailureOfAsync("AddPost", forum.Me, "forged"), StringComparison.Ordinal);
        await Eventually.Holds(async () => await forum.Map(all => all.Posts).GetAsync("reply") is not null, "Bob has the reply");

        string[] ids = await page.CallAsync<string[]>("Vote", "soup");
        foreach (string id in ids) await relay.OpenAsync(ContentHash.Parse(id));   // The relay does not know that the poll needs the permissions.
        var poll = await bob.OpenAsync(ContentHash.Parse(ids[^1]));
        await Eventually.Holds(async () => (await poll.AskAsync<PollView>(new PollMessages.Read())).Tally["soup"] == 1, "Bob has the vote");
    }

    // Picks a file in the page's InputFile, and returns its hash.
    private async Task<string> UploadAsync(LabPage page, LabServer server)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(200_000);
        string path = Path.Combine(_folder.FullName, "photo.bin");
        await File.WriteAllBytesAsync(path, bytes);
        await (await page.Page.QuerySelectorAsync("input[type=file]")).UploadFileAsync(path);
        await page.ShowsAsync("#rows", "beans,bread,butter,milk,photo.bin,tea");
        Assert.True(await page.CallAsync<bool>("Sync"));
        await using var saved = await server.Site.Get<AttachmentStore>().OpenAsync((await server.Todos["a"].GetAsync("photo.bin"))!.File!);
        Assert.Equal(SHA256.HashData(bytes), await SHA256.HashDataAsync(saved));
        Assert.Contains("use ReadAsync", await page.FailureOfAsync("ReadBlocking", "todos/a", "photo.bin"), StringComparison.Ordinal);
        Assert.Contains("a browser has no folders", await page.FailureOfAsync("SaveFile", "todos/a", "photo.bin"), StringComparison.Ordinal);
        return Convert.ToHexString(SHA256.HashData(bytes));
    }

    private void AddCollections(HhsBuilder hhs)
    {
        using var db = OpenDatabase();
        db.Database.EnsureCreated();
        db.Add(new Visit { CarerId = 1, Notes = "Tea" });
        db.SaveChanges();
        hhs.Services.AddDbContext<Care>(options => options.UseSqlite(Database));
        hhs.AddMaps<Dictionary<string, JsonElement>>("chores").AddSpaces<Shop>("shops").AddRows<Care, int>("carers", rows => rows
            .Table(care => care.Visits.Select(visit => Row.For(visit.CarerId, visit)), visit => new { visit.Notes }).CanEdit(visit => new { visit.Notes }));
    }

    private Care OpenDatabase() => new(new DbContextOptionsBuilder<Care>().UseSqlite(Database).Options);

    private string Database => $"Data Source={Path.Combine(_folder.FullName, "care.db")};Pooling=false";

    private const string Rules = """
        { "maps": { "Posts": { "fields": { "by": "string", "text": "string" }, "add": { "Post in your own name.": "after.by == author" } } } }
        """;

    private sealed class Visit
    {
        public int Id { get; set; }

        public int CarerId { get; set; }

        public string Notes { get; set; } = "";
    }

    private sealed class Care(DbContextOptions<Care> options) : DbContext(options)
    {
        public DbSet<Visit> Visits => Set<Visit>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRowTables();
    }
}

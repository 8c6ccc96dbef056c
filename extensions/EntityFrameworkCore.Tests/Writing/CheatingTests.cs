using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class CheatingTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_modified_client_cannot_reach_a_row_outside_its_scope_or_set_a_read_only_column(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await CareDb.StartAsync(database);
        await using RowsDevice ann = await server.DeviceAsync("1"), bob = await server.DeviceAsync("2");
        string bobs = await bob.AddAsync("Visit", NewVisit("Client:2")), own = await ann.AddAsync("Visit", NewVisit("Client:1"));
        Assert.Empty((string[])[.. await bob.ReasonsAsync(), .. await ann.ReasonsAsync()]);
        await ann.SeesAsync(own, "status", "Planned");
        string ownById = $"Visit:{(await ann.Map.GetAsync(own))!["id"]}", before = await DumpAsync(server);

        await ann.GoOfflineAsync();
        List<string> expected = [];
        await Try(ann.Map.PutAsync("Visit:2", NewVisit("Client:1")), NeedsNewKey);
        await Try(ann.Map.PutAsync(bobs, NewVisit("Client:1")), NeedsNewKey);
        await Try(ann.Map.PutAsync("visit:1", NewVisit("Client:1")), NoTable("visit"));
        await Try(ann.Map.PutAsync("Carer:1", new JsonObject { ["name"] = "x" }), NoTable("Carer"));
        await Try(ann.SetAsync(VersionMarker.Key, "version", 1_000_000), NoTable("#version"));
        await Try(ann.AddAsync("Client", new() { ["name"] = "x" }), "You cannot add a Client.");
        await Try(ann.Map.RemoveAsync("Client:1"), "You cannot delete a Client.");
        foreach (string client in (string[])["Client:2", "Client:99", "Client:01", "Client:1\0"])
            await Try(ann.AddAsync("Visit", NewVisit(client)), "Its Client was deleted, or is no longer yours.");
        foreach (var client in (JsonNode[])[2, "Visit:1", "client:2"])
            await Try(ann.AddAsync("Visit", NewVisit(client)), "ClientId must be the key of a Client.");
        foreach (string visit in (string[])[bobs, ownById])
            await Try(ann.AddAsync("VisitTask", new() { ["visitId"] = visit, ["text"] = "x" }), "Its Visit was deleted, or is no longer yours.");
        foreach (string name in (string[])["carerId", "id", "Status"])
            await Try(ann.AddAsync("Visit", With(NewVisit("Client:1"), name, 2)), $"You cannot set {name}.");
        await Try(ann.SetAsync("Visit:1", "clientId", "Client:2"), "You cannot change ClientId.");
        await Try(ann.SetAsync("Visit:1", "carerId", 2), "You cannot change carerId.");
        await Try(ann.SetAsync("Visit:1", "id", 2), "You cannot change id.");
        await Try(ann.SetAsync("VisitTask:1", "text", "x"), "You cannot change Text.");
        Assert.Equal(expected, await ann.ReasonsAsync());

        // The library's own client cannot edit an item that it lacks, so these go straight to the check.
        foreach (string key in (string[])["Visit:2", "Visit:99", "Visit:01", "Visit:+1", "Visit:1 ", "Visit:", bobs, ownById, $"Visit:n{Guid.NewGuid():N}"])
        {
            Assert.Equal(NotYours, await SendAsync(server, Edit(key, "notes", "\"x\"")));
            Assert.Equal(NotYours, await SendAsync(server, Edit(key, "notes", "null") with { IsEdit = false, IsRemoved = true, Written = [] }));
        }
        Assert.Equal("You cannot change Notes.", await SendAsync(server, Edit("Visit:1", "Notes", "\"x\"")));
        Assert.Equal("Notes has an invalid value.", await SendAsync(server, Edit("Visit:1", "notes", "\"\\ud800\"")));

        Assert.Equal(before, await DumpAsync(server));
        await server.Sync.RefreshAsync(1);
        await ann.SyncAsync();
        Assert.Equal(["Client:1", "Visit:1", own, "VisitTask:1"], await ann.KeysAsync());

        static string NoTable(string name) => $"There is no table '{name}'. The tables are Client, Visit, VisitTask.";

        async Task Try(Task write, string reason)
        {
            await write;
            expected.Add(reason);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_repeated_write_is_not_applied_again_and_its_id_cannot_carry_other_values()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database);
        var write = Edit("Visit:1", "notes", "\"first\"") with { Before = new() { ["status"] = "Planned" } };
        Assert.Null(await SendAsync(server, write));
        await server.SaveAsync(db => db.Visits.Find(1)!.Notes = null);
        string before = await DumpAsync(server);

        Assert.Null(await SendAsync(server, write));
        Assert.Null(await SendAsync(server, write with { Written = [.. write.Written, Property("status", "\"Planned\"")] }));
        Change<JsonObject>[] reuses =
        [
            write with { Written = [Property("notes", "\"second\"")] },
            write with { Written = [Property("status", "\"Completed\"")] },
            write with { Written = [], IsEdit = false, IsRemoved = true },
            write with { UserId = "2" },
        ];
        foreach (var reuse in reuses) Assert.Equal("Another write has already used this write's id.", await SendAsync(server, reuse));
        Assert.Equal(before, await DumpAsync(server));
        Assert.DoesNotContain("first", JsonSerializer.Serialize(await server.WithDbAsync(db => db.Set<HhsWrite>().SingleAsync())), StringComparison.Ordinal);

        var refused = Edit("VisitTask:1", "text", "\"mine\"");
        Assert.Equal("You cannot change Text.", await SendAsync(server, refused));
        Assert.Equal("You cannot change Text.", await SendAsync(server, refused with { Written = [Property("done", "true")] }));
        Assert.Equal("""{"text":"mine"}""", (await server.WithDbAsync(db => db.Set<HhsWrite>().SingleAsync(w => w.Reason != null))).Values);
        var erased = Edit("Visit:1", "notes", "null") with { Written = [Property("notes", "\"x\"") with { IsSeenErased = true }] };
        Assert.Equal("Notes was changed meanwhile.", await SendAsync(server, erased));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Another_spelling_of_a_scope_or_of_a_text_key_reaches_no_row_even_if_the_database_ignores_case()
    {
        using TestDatabase care = new(Provider.Sqlite), stock = new(Provider.Sqlite);
        await using var carers = await CareDb.StartAsync(care);
        await using var device = await carers.DeviceAsync("01");
        await device.AddAsync("Visit", NewVisit("Client:1"));
        Assert.Equal(["This collection has no rows."], await device.ReasonsAsync());

        await using var stocks = await StockDb.StartAsync(stock);
        foreach (string key in (string[])["Part:b", "Part:A", "Part:~0061"])
            Assert.Equal("This Part was deleted, or is no longer yours.", await SendAsync(stocks, Edit(key, "isHidden", "false") with { Name = "stocks/ann" }));
        Assert.Null(await SendAsync(stocks, Edit("Part:a", "isHidden", "false") with { Name = "stocks/ann" }));
    }

    private static JsonObject NewVisit(JsonNode client) => new() { ["clientId"] = client, ["start"] = CareDb.Morning.AddDays(1) };

    private static JsonObject With(JsonObject item, string name, JsonNode value)
    {
        item[name] = value;
        return item;
    }

    private static Change<JsonObject> Edit(string key, string name, string json) =>
        new("carers/1", key, "1", [], []) { WriteId = $"{Guid.NewGuid():N}"[..10], IsEdit = true, Written = [Property(name, json)] };

    private static WrittenProperty Property(string name, string json) => new(name, JsonElement.Parse(json), JsonElement.Parse("null"));

    private static Task<string?> SendAsync<TDb>(RowsServer<TDb> server, Change<JsonObject> change) where TDb : DbContext => server.WriteAsync([change]);

    private static Task<string> DumpAsync(RowsServer<CareDb> server) => server.WithDbAsync(async db => JsonSerializer.Serialize<object[]>(
    [
        await db.Clients.OrderBy(c => c.Id).ToListAsync(), await db.Visits.OrderBy(v => v.Id).ToListAsync(), await db.Tasks.OrderBy(t => t.Id).ToListAsync(),
    ]));

    private const string NotYours = "This Visit was deleted, or is no longer yours.";
    private const string NeedsNewKey = "A new Visit needs a new key. If you have deleted it, add it again as a new row.";
}

using System.Text.Json.Nodes;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Hhs.EntityFrameworkCore.Tests.Restore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>The id of a deleted row returns, with the same row or with another.</summary>
public sealed class ReturningIdTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task Old_writes_reach_a_reloaded_row_but_no_other_row_with_its_id(Provider provider)
    {
        await using var app = await CareApp.StartAsync(provider);
        await app.ImportAsync(db => AddAsync(db, [.. Enumerable.Range(11, 5).Select(id => VisitOf(id)), new VisitTask { Id = 12, VisitId = 12 }]));
        await using RowsDevice phone = await app.DeviceAsync(1), desk = await app.DeviceAsync(1);
        await phone.GoOfflineAsync();
        await phone.SetAsync("Visit:11", "notes", "first");
        await phone.SetAsync("Visit:11", "notes", "reloaded");
        await phone.SetAsync("Visit:12", "notes", "replaced");
        await phone.SetAsync("VisitTask:12", "done", true);
        await phone.AddAsync("VisitTask", new() { ["visitId"] = "Visit:12", ["text"] = "Cook" });
        await phone.Map.RemoveAsync("Visit:13");
        await phone.SetAsync("Visit:14", "notes", "deleted by a device");
        await phone.SetAsync("Visit:15", "notes", "only away");

        await desk.Map.RemoveAsync("Visit:14");
        await desk.SyncAsync();
        await app.ImportAsync(db => db.Visits.Where(v => v.Id > 10 && v.Id < 15).ExecuteDeleteAsync());
        await app.ImportAsync(db => db.Visits.Where(v => v.Id == 15).ExecuteUpdateAsync(set => set.SetProperty(v => v.CarerId, 2)));
        await app.Server.Sync.RefreshAsync(1);
        await app.ImportAsync(db => db.Visits.Where(v => v.Id == 15)
            .ExecuteUpdateAsync(set => set.SetProperty(v => v.CarerId, 1).SetProperty(v => v.ClientId, 2)));
        await app.ImportAsync(db => AddAsync(db, [VisitOf(11), VisitOf(12, 2), VisitOf(13, 2), VisitOf(14, 2), new VisitTask { Id = 12, VisitId = 12 }]));
        await app.Server.Sync.RefreshAsync(1);

        Assert.Equal(5, (await phone.ReasonsAsync()).Length);
        Assert.Equal(["reloaded", null, null, null, "only away"], await NotesAsync(app));
        Assert.Equal([false], await app.Server.WithDbAsync(db => db.Tasks.Where(t => t.VisitId == 12).Select(t => t.Done).ToListAsync()));

        // The new row is writable under its own key. That key is retired in turn, if the id returns once more.
        string key = await KeyAsync(app, 13);
        await phone.SeesAsync(key, "id", "13");
        await phone.SetAsync(key, "notes", "new");
        await phone.SyncAsync();
        Assert.Equal("new", await app.NotesAsync(13));
        Assert.Equal(key, await ReloadAsync(app, VisitOf(13, 2, "new")));
        Assert.NotEqual(key, await ReloadAsync(app, VisitOf(13, 2, "newer")));

        await app.ImportAsync(db => db.Visits.Where(v => v.Id == 13).ExecuteDeleteAsync());
        await app.Server.Sync.RefreshAsync(1);
        foreach (var (days, count) in ((int, int)[])[(89, 1), (2, 0)])
        {
            await app.RunForAsync(days);
            var marks = await app.Server.WithDbAsync(async db =>
            {
                await new GoneRows(app.Server.Family, db, default).PruneAsync();
                return await db.Set<HhsKey>().ToListAsync();
            });
            Assert.Equal(count, marks.Count(mark => GoneMark.Read(mark.ItemKey, mark.RowId).Mark is not null));
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task While_the_store_recovers_gone_rows_are_noticed_and_a_write_judges_a_returned_row_by_itself()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await app.ImportAsync(db => AddAsync(db, [VisitOf(11), VisitOf(12)]));
        await using RowsDevice phone = await app.DeviceAsync(1), missing = await app.DeviceAsync(1);
        await missing.GoOfflineAsync();
        await app.BackUpBothStoresAsync();
        await app.Server.StopAsync();
        app.RestoreHhsStore();
        await app.Server.StartAsync();
        await phone.SyncAsync();

        await app.ImportAsync(db => db.Visits.Where(v => v.Id > 10).ExecuteDeleteAsync());
        Assert.False(await app.Server.Family.Comparer.CompareAsync("1", default));
        await app.ImportAsync(db => AddAsync(db, [VisitOf(11), VisitOf(12, 2)]));

        var (family, visits) = (app.Server.Family, app.Server.Family.TableOf("Visit:")!);
        var ids = await app.Server.WithDbAsync(db => family.Keys.IdsOfAsync(db, visits, "1", ["Visit:11", "Visit:12"], default));
        Assert.Equal(["Visit:11"], ids.Keys);
        await app.ImportAsync(db => db.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.Notes, "written")));
        Assert.Equal("11", await app.Server.WithDbAsync(db => family.Keys.IdOfAsync(db, visits, "1", "Visit:11", default)));
    }

    [Theory]
    [InlineData("""{ "price": 1.10 }""", """{ "price": "1.10", "name": null }""", true)]
    [InlineData("""{ "price": 5.0 }""", """{ "price": 5 }""", true)]
    [InlineData("""{ "price": 50 }""", """{ "price": 5 }""", false)]
    [InlineData("""{ "name": "" }""", """{ "name": null }""", false)]
    [InlineData("""{ "name": "01" }""", """{ "name": "1" }""", false)]
    [InlineData("""{ "tags": ["a", "b"] }""", """{ "tags": ["ab"] }""", false)]
    [InlineData("""{ "photo": { "a": 1, "b": 2 } }""", """{ "photo": { "b": 2, "a": 1 } }""", true)]
    public void A_mark_fits_the_same_values_in_any_spelling_of_a_map(string shown, string returned, bool expected)
    {
        string mark = GoneMark.Create(Products.Value, JsonNode.Parse(shown)!.AsObject(), DateTime.UnixEpoch);
        Assert.Equal(expected, GoneMark.Fits(mark, Products.Value, JsonNode.Parse(returned)!.AsObject()));
    }

    private static async Task<string> ReloadAsync(CareApp app, Visit visit)
    {
        await app.Server.Sync.RefreshAsync(1);
        await app.ImportAsync(db => db.Visits.Where(v => v.Id == visit.Id).ExecuteDeleteAsync());
        await app.Server.Sync.RefreshAsync(1);
        await app.ImportAsync(db => AddAsync(db, [visit]));
        await app.Server.Sync.RefreshAsync(1);
        return await KeyAsync(app, visit.Id);
    }

    private static Task<string> KeyAsync(CareApp app, int visit) =>
        app.Server.WithDbAsync(db => app.Server.Family.Keys.KeyOfAsync(db, app.Server.Family.TableOf("Visit:")!, $"{visit}", default));

    private static Task<List<string?>> NotesAsync(CareApp app) =>
        app.Server.WithDbAsync(db => db.Visits.Where(v => v.Id > 10).OrderBy(v => v.Id).Select(v => v.Notes).ToListAsync());

    private static Visit VisitOf(int id, int client = 1, string? notes = null) =>
        new() { Id = id, CarerId = 1, ClientId = client, Start = CareDb.Morning.AddDays(id), Notes = notes };

    private static Task AddAsync(CareDb db, object[] rows) => db.AddRangeAsync(rows);

    private static readonly Lazy<RowTable> Products = new(() =>
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlite(), ShopDb.AddRows);
        return services.GetRequiredService<RowFamily>().TableOf("Product:")!;
    });
}

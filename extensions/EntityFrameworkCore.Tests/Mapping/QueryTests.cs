using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Mapping;

public sealed class QueryTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_scope_gets_each_of_its_rows_once_with_parents_first_and_references_as_keys(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await CareDb.SeedAsync(database);
        await using var services = ShopDb.ServicesOf(database.Configure, hhs => CareDb.AddRows(hhs));
        var family = services.GetRequiredService<RowFamily>();
        await using var session = family.OpenDb();
        var db = session.Db;
        db.AddRange(new Visit { CarerId = 1, ClientId = 1, Start = CareDb.Morning.AddDays(1) }, new Visit { ClientId = 1, Start = CareDb.Morning.AddDays(2) });
        await db.SaveChangesAsync();
        var (clients, visits, tasks) = (family.Tables[0], family.Tables[1], family.Tables[2]);
        string key = ItemKeys.New(visits);
        await family.Keys.MapAsync(db, visits, "1", key, default);
        await db.SaveChangesAsync();

        Assert.Equal(["Client", "Visit", "VisitTask"], family.Tables.Select(table => table.Name));
        var rows = await clients.Queries.ReadAsync(db, Enumerable.Range(0, 600).Select(scope => $"{scope}"), default);
        Assert.Equal(["1:1", "2:2"], rows.Select(row => $"{row.Scope}:{row.Id}").Order());
        Assert.Empty(await clients.Queries.ReadAsync(db, ["01"], default));
        Assert.Equal(["1"], await clients.Queries.ScopesOfAsync(db, ["1"], default));
        Assert.Null(await visits.Queries.FindAsync(db, "1", "2", default));
        var task = Assert.Single(await RowItems.CreateAsync(family.Keys, db, await tasks.Queries.ReadAsync(db, ["1"], default), default));
        Assert.Equal($$"""VisitTask:1 {"id":1,"visitId":"{{key}}","text":"Task 1","done":false}""", $"{task.Key} {task.Value.ToJsonString()}");
        string[] keys = [key, "Visit:1", "Visit:2", "Visit:02", "Visit:+2", "Visit:~0032", "Client:2", "Visit:", ItemKeys.New(visits)];
        Assert.Equal(new Dictionary<string, string> { [key] = "1", ["Visit:2"] = "2" }, await family.Keys.IdsOfAsync(db, visits, "1", keys, default));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task Rows_with_text_Guid_and_converted_keys_are_found_only_by_their_exact_scope_and_key(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var services = ShopDb.ServicesOf(database.Configure, ShopDb.AddRows);
        var family = services.GetRequiredService<RowFamily>();
        await using var db = database.Open<ShopDb>();
        await db.Database.EnsureCreatedAsync();
        string[] codes = ["a", "a b:~0020/é😀", $"n{Guid.NewGuid():N}", new('x', 100), $"#{Hashes.Of(new string('x', 100)):N}"];
        var shelf = new Shelf { Shop = "bob", OtherShop = "ann" };
        db.AddRange(codes.Select(code => new Product { Code = code, Shop = "ann" }));
        db.AddRange(new Product { Code = "b", Shop = "Ann" }, shelf, new Shelf { Shop = "ann", Label = "hidden" });
        db.AddRange(new Order { Id = new(1), Shop = "ann" }, new RushOrder { Id = new(2), Shop = "ann", ProductCode = "a", ParentId = new(1) });
        await db.SaveChangesAsync();
        db.ChangeTracker.Clear();

        foreach (var (name, ids) in new[] { ("Product", codes), ("Order", ["2"]), ("Shelf", [$"{shelf.Id}"]) })
        {
            var table = family.TableOf($"{name}:")!;
            Assert.Equal(ids.Order(), (await table.Queries.ReadAsync(db, ["ann"], default)).Select(row => row.Id).Order());
            Assert.Contains("ann", await table.Queries.ScopesOfAsync(db, ids, default));
            foreach (string id in ids)
            {
                string key = await family.Keys.KeyOfAsync(db, table, id, default);
                Assert.False(ItemKeys.IsDeviceKey(table, key));
                Assert.InRange(key.Length, 1, table.KeyPrefix.Length + ItemKeys.IdLengthMax);
                Assert.Equal(id, await family.Keys.IdOfAsync(db, table, "ann", key, default));
                Assert.Equal(EntityState.Unchanged, db.Entry((await table.Queries.FindAsync(db, "ann", id, default))!).State);
                Assert.Null(await table.Queries.FindAsync(db, "Ann", id, default));
            }
        }
        var products = family.TableOf("Product:")!;
        Assert.Null(await products.Queries.FindAsync(db, "ann", "A", default));
        Assert.Null(await products.Queries.ReadOneAsync(db, "ann", "b", default));
        Assert.Null(await family.Keys.IdOfAsync(db, products, "ann", "Product:~0000", default));
        var order = await family.TableOf("Order:")!.Queries.ReadOneAsync(db, "ann", "2", default);
        var item = Assert.Single(await RowItems.CreateAsync(family.Keys, db, [order!], default)).Value;
        Assert.Equal("""{"id":2,"productCode":"Product:a","parentId":"Order:1","fee":0}""", item.ToJsonString());
    }

    [Fact]
    public void The_provider_of_SQL_Server_translates_every_query_with_parameters_and_creates_the_three_tables()
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlServer(), hhs =>
        {
            ShopDb.AddRows(hhs);
            CareDb.AddRows(hhs);
        });
        foreach (var family in services.GetServices<RowFamily>())
        {
            using var session = family.OpenDb();
            Assert.All(family.Tables.SelectMany(table => table.Queries.Translate(session.Db)), sql => Assert.StartsWith("DECLARE @", sql, StringComparison.Ordinal));
            string script = session.Db.Database.GenerateCreateScript();
            string[] parts = ["TABLE [HhsWrite]", "TABLE [HhsKey]", "TABLE [HhsScope]", "[Values] nvarchar(max) NULL", "[Reason] nvarchar(400) NULL"];
            Assert.All(parts, part => Assert.Contains(part, script, StringComparison.Ordinal));
        }
    }
}

using Hhs.Login;
using Hhs.Model.Json;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Values;

/// <summary>The calls behind a page's queries of tables.</summary>
public sealed class PageQueryTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_pages_query_compares_each_column_by_its_type_in_its_table()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<MenuDb>(database, hhs => hhs.AddRows<MenuDb, int>("cafes", rows =>
        {
            rows.Table(db => db.Set<Dish>().Select(d => Row.For(d.Cafe, d)), d => new { d.Price, d.Size, d.Code });
            rows.Table(db => db.Set<Booth>().Select(b => Row.For(b.Cafe, b)), b => new { b.Code });
        })).StartAsync();
        await server.SaveAsync(db => db.AddRange(
            new Dish { Id = 1, Price = 100m, Size = Size.Large, Code = 10.5m }, new Dish { Id = 2, Price = 2.50m, Size = Size.Small, Code = 9.50m },
            new Booth { Id = 1, Code = "9.50" }, new Booth { Id = 2, Code = "10.5" }));
        await using var page = await server.DeviceAsync("1");
        var peer = page.Peer.Opened;
        await page.GoOfflineAsync();
        await peer.Loop.InvokeAsync(() => peer.Login.Schemas.AreWanted = true);
        await page.SyncAsync();
        string id = $"{(await peer.Login.OpenAsync(page.Name, TestContext.Current.CancellationToken)).Id}";

        Assert.Equal("Dish:2", await FindAsync("'table':'Dish','query':{'where':{'price':{'$lt':20}}}"));
        Assert.Equal("Dish:2", await FindAsync("'query':{'where':{'price':{'$lt':'20'}}}"));
        Assert.Equal("Dish:2,Dish:1", await FindAsync("'table':'Dish','query':{'orderBy':'price'}"));
        Assert.Equal("Dish:2,Dish:1", await FindAsync("'table':'Dish','query':{'orderBy':'size'}"));
        Assert.Equal("Dish:2,Dish:1", await FindAsync("'table':'Dish','query':{'orderBy':'code'}"));
        Assert.Equal("Booth:2,Booth:1", await FindAsync("'table':'Booth','query':{'orderBy':'code'}"));

        async Task<string> FindAsync(string json)
        {
            var arguments = CallText.ParseArguments($"{{{json}}}".Replace('\'', '"')).With("id", id).With("isOfServer", true);
            var found = (Literal.Array)await CallTable.InvokeAsync(peer, "map.find", arguments);
            return string.Join(',', found.Items.ToArray().Select(item => ((Literal.Map)item).Text("key")));
        }
    }

    private enum Size { Small, Large }

    private sealed class MenuDb(DbContextOptions<MenuDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Dish>();
            modelBuilder.Entity<Booth>();
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Dish
    {
        public int Id { get; set; }
        public int Cafe { get; set; } = 1;
        public decimal Price { get; set; }
        public Size Size { get; set; }
        public decimal Code { get; set; }
    }

    private sealed class Booth
    {
        public int Id { get; set; }
        public int Cafe { get; set; } = 1;
        public string Code { get; set; } = "";
    }
}

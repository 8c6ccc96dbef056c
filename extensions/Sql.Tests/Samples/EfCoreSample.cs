using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Net.Http.Json;
using Dapper;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Sql.Tests.Samples;

/// <summary>The sample of docs/data/sql-copies.md: a web app whose DbContext reads and writes a synced map.</summary>
public sealed class EfCoreSample
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_synced_map_is_read_and_written_by_EF_Core_without_converters()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-ef-").FullName;
        string[] args = ["--urls", "http://127.0.0.1:0", "--contentRoot", folder, "--Logging:LogLevel:Default", "Warning", "--Hhs:journal:provider", "memory"];
        await using (var app = Build(args))
        {
            await app.StartAsync();
            using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(app.Urls.Single()) };
            var pen = new Product("Pen", Kind.Office, 1.10m, new(2026, 12, 24, 8, 0, 0, DateTimeKind.Utc), 10);
            (string, Product)[] all = [("pen", pen), ("ink", pen with { Price = 10 }), ("tea", pen with { Kind = Kind.Food })];
            foreach (var (key, product) in all) (await client.PutAsJsonAsync($"products/{key}", product)).EnsureSuccessStatusCode();
            Assert.Equal(1, await (await client.PostAsync(new Uri("products/pen/sales", UriKind.Relative), null)).Content.ReadFromJsonAsync<int>());
            var rows = await client.GetFromJsonAsync<ProductRow[]>("products");
            Assert.Equal([("pen", 9, pen.Added), ("ink", 10, pen.Added)], rows!.Select(row => (row.Key, row.Stock, row.Added)));

            await using var scope = app.Services.CreateAsyncScope();
            var shop = scope.ServiceProvider.GetRequiredService<Shop>();
            (await shop.Products.SingleAsync(row => row.Key == "pen" && row.Added == pen.Added && row.Price == 1.10m)).Added = pen.Added.AddDays(1);
            await shop.SaveChangesAsync();
            await app.Services.GetRequiredService<ObjectTables>().WhenCurrentAsync();
            var stored = await app.Services.GetRequiredService<IReplicatedMap<Product>>().GetAsync("pen");
            Assert.Equal((pen with { Stock = 9, Added = pen.Added.AddDays(1) }, DateTimeKind.Utc), (stored, stored!.Added.Kind));

            var connection = shop.Database.GetDbConnection();
            var cheap = await connection.QueryAsync<ProductRow>(
                "select * from products where Kind = @kind and Price < @most", new { kind = Kind.Office, most = 5m });
            Assert.Equal("pen", cheap.Single().Key);
            SqliteConnection.ClearPool((SqliteConnection)connection);
            await app.StopAsync();
        }
        Directory.Delete(folder, recursive: true);
    }

    private static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        string file = Path.Combine(builder.Environment.ContentRootPath, builder.Configuration["Tables"] ?? "shop.db");
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMap<Product>("products");
        builder.Services.AddTables(file, [TableChoice.Typed<Product>("products")], takeEdits: true);
        builder.Services.AddDbContext<Shop>(options => options.UseSqlite($"Data Source={file}"));
        var app = builder.Build();

        app.MapGet("/products", (Shop shop) => shop.Products.Where(row => row.Kind == Kind.Office).OrderBy(row => row.Price).Take(20).ToListAsync());
        app.MapPost("/products/{key}/sales", (string key, Shop shop) =>
            shop.Products.Where(row => row.Key == key).ExecuteUpdateAsync(set => set.SetProperty(row => row.Stock, row => row.Stock - 1)));
        app.MapPut("/products/{key}", async (string key, Product product, IReplicatedMap<Product> products, ObjectTables tables) =>
        {
            await products.PutAsync(key, product);
            await tables.WhenCurrentAsync();   // the next query sees it
        });
        return app;
    }

    internal enum Kind { Food, Office }

    internal sealed record Product(string Name, Kind Kind, decimal Price, DateTime Added, [Counter] int Stock);

    [Table("products")]
    internal sealed class ProductRow
    {
        [Key] public string Key { get; set; } = Guid.NewGuid().ToString("n");
        public string Name { get; set; } = "";
        public Kind Kind { get; set; }
        public decimal Price { get; set; }
        public DateTime Added { get; set; }
        public int Stock { get; set; }
    }

    internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
    {
        public DbSet<ProductRow> Products => Set<ProductRow>();
    }
}

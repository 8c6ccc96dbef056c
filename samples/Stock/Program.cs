// Stock keeping for two shops. Start both as in samples/Todo/README.md, open their pages, and join before the second shop adds products.
using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using Hhs.Actors.Collections;
using Hhs.Sql;
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(args);
string file = Path.Combine(builder.Environment.ContentRootPath, builder.Configuration["Hhs:data-directory"]!, "report.db");
builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMap<Product>("products");
builder.Services.AddTables(file, [TableChoice.Typed<Product>("products")]);
builder.Services.AddDbContext<Reports>(options => options.UseSqlite($"Data Source={file}"));
builder.Services.AddProblemDetails();
var app = builder.Build();

app.UseExceptionHandler(new ExceptionHandlerOptions { StatusCodeSelector = failure => (failure as BadHttpRequestException)?.StatusCode ?? 500 });
app.UseFileServer();

// The form sends back the version that it read, so only what its user changed is written.
app.MapPost("/products", (Product product, IReplicatedMap<Product> products) => products.AddAsync(product));
app.MapGet("/products/{key}", async (string key, IReplicatedMap<Product> products) => Found(await products.GetAsync(key)));
app.MapPut("/products/{key}", (string key, Product form, IReplicatedMap<Product> products) => products.SaveAsync(key, form));
app.MapDelete("/products/{key}", (string key, IReplicatedMap<Product> products) => products.RemoveAsync(key));

// A delivery, or a sale with a negative amount. Those of both shops add up.
app.MapPost("/products/{key}/stock", async (string key, int amount, IReplicatedMap<Product> products) =>
    Found(await products.UpdateAsync(key, product => product with { Stock = product.Stock + amount })));

app.MapGet("/lowest", (IReplicatedMap<Product> products, CancellationToken cancel) =>
    TypedResults.ServerSentEvents(products.OrderBy(product => product.Stock).Take(20).WatchAsync(cancel)));

app.MapGet("/report", async (Reports reports, ObjectTables tables) =>
{
    await tables.WhenCurrentAsync();
    return await reports.Products.GroupBy(row => row.Kind).OrderBy(rows => rows.Key)
        .Select(rows => new { Kind = rows.Key, Pieces = rows.Sum(row => row.Stock), Value = rows.Sum(row => row.Price * row.Stock) }).ToListAsync();
});

// Anybody who has the invitation can read and edit the products.
app.MapGet("/invitation", (IReplicatedMap<Product> products, CancellationToken cancel) => products.InviteAsync(cancel));
app.MapPost("/join", async (string invitation, IReplicatedMap<Product> products, CancellationToken cancel) =>
{
    await products.JoinAsync(invitation, cancel);
    await (await products.RecordAsync(cancel)).Object.WhenSyncedAsync(cancel);   // until the products are here
});
app.Run();

static IResult Found(Product? product) => product is null ? Results.Problem("There is no such product.", statusCode: 404) : Results.Ok(product);

enum Kind { Food, Office }

record Product(string Name, Kind Kind, decimal Price, [Counter] long Stock, [Version] string? Version = null);

[Table("products")]
record ProductRow([property: Key] string Key, Kind Kind, decimal Price, long Stock);

class Reports(DbContextOptions<Reports> options) : DbContext(options)
{
    public DbSet<ProductRow> Products => Set<ProductRow>();
}

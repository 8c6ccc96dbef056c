// Program.cs of a web project
using Hhs.Actors.Collections;
using Hhs.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Spaces;

/// <summary>The web app of docs/reference/spaces.md.</summary>
internal static class ShopApp
{
    public static async Task RunAsync(string[] args, Action<WebApplicationBuilder> forTest, Action<WebApplication> started)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddSpace<Shop>("shop");
        builder.Services.AddProblemDetails();
        builder.Services.AddHostedService<LostSales>();
        forTest(builder);
        var app = builder.Build();
        app.UseExceptionHandler(new ExceptionHandlerOptions { StatusCodeSelector = failure => (failure as BadHttpRequestException)?.StatusCode ?? 500 });

        app.MapPut("/articles/{key}", (string key, Article article, IReplicatedSpace<Shop> shops) =>
            shops.TransactAsync((shop, tx) => tx.Put(shop.Articles, key, article).Increment(shop.Stock, key, 0)));
        app.MapPost("/stock/{key}", (string key, int amount, IReplicatedSpace<Shop> shops) =>
            shops.TransactAsync((shop, tx) => tx.Require(shop.Articles.Has(key)).Increment(shop.Stock, key, amount)));
        app.MapPost("/sales", (Sale sale, IReplicatedSpace<Shop> shops) =>
            shops.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast(sale.Key, 1)).Decrement(shop.Stock, sale.Key).Append(shop.Sales, sale)));
        app.MapGet("/stock", (IReplicatedSpace<Shop> shops) => shops.ReadAsync(shop => shop.Stock));
        app.MapGet("/sales", (IReplicatedSpace<Shop> shops) => shops.ReadAsync(shop => shop.Sales));
        app.MapGet("/invitation", (IReplicatedSpace<Shop> shops) => shops.InviteAsync());
        app.MapPost("/join", async (string invitation, IReplicatedSpace<Shop> shops, CancellationToken cancel) =>
        {
            await shops.JoinAsync(invitation, cancel);
            await (await shops.SpaceAsync(cancel)).Object.WhenSyncedAsync(cancel);   // until the shop is here
        });

        app.MapGet("/review", async (IReplicatedSpace<Shop> shops) =>
            (await shops.ReviewAsync()).Select(lost => new { lost.Entry, lost.Reason, lost.IsOwn, Sales = lost.ItemsOf(shop => shop.Sales) }));
        app.MapPost("/review", async (Answer answer, IReplicatedSpace<Shop> shops) =>
        {
            var lost = (await shops.ReviewAsync()).FirstOrDefault(lost => lost.Entry.ToString() == answer.Entry);
            if (lost is null) return Results.NotFound();
            await (answer.Retry ? lost.RetryAsync() : lost.DismissAsync());
            return Results.NoContent();
        });
        app.MapPost("/seal", async (IReplicatedSpace<Shop> shops) => await (await shops.SpaceAsync()).SealAsync());
        app.Lifetime.ApplicationStarted.Register(() => started(app));
        await app.RunAsync();
    }
}

record Shop(MapMember<Article> Articles, CountersMember Stock, LogMember<Sale> Sales);
record Article(string Name, decimal Price);
record Sale(string Key, string Buyer);
record Answer(string Entry, bool Retry);

sealed class LostSales(IReplicatedSpace<Shop> shops, ILogger<LostSales> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var review in shops.WatchReviewAsync(stoppingToken))   // now, and whenever the list differs
            log.LogWarning("{Count} sales of this shop wait for an answer", review.Count(lost => lost.IsOwn));
    }
}

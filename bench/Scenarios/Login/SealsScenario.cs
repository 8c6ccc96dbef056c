using System.Diagnostics;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Spaces;
using Hhs.Hosting;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Bench.Login;

/// <summary>Compares a transaction behind a login in a space with 100 sealed transactions, and in a space with many.</summary>
/// <remarks>A server with a check and two apps run in this process, with sockets and stores on disk. The two spaces are timed by turns.</remarks>
internal static class SealsScenario
{
    public static async Task RunAsync(TextWriter output, int count)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            await MeasureAsync(output, folder.FullName, count);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureAsync(TextWriter output, string folder, int count)
    {
        await using var app = await StartServerAsync(folder);
        await using HhsPeer ann = CreatePeer("ann"), eve = CreatePeer("eve");
        var (small, large) = (await FillAsync("small", Batch), await FillAsync("large", count));
        output.WriteLine($"| median, ms | after {Batch} | after {count:N0} | ratio |");
        output.WriteLine("|---|---:|---:|---:|");
        await CompareAsync("the server's own transaction", 40, shop => SellAsync(shop.Server));
        await CompareAsync("stored on a device", 40, shop => SellAsync(shop.Ann));
        await CompareAsync("from a device, until final", 40, shop => SellFinallyAsync(shop.Ann, 1));
        await CompareAsync("from two devices at once, until final", 40, shop => Task.WhenAll(SellFinallyAsync(shop.Ann, 1), SellFinallyAsync(shop.Eve, 1)));
        await CompareAsync("from a device, until rejected and readable", 3, shop => OversellAsync(shop.Ann));
        await app.StopAsync();

        HhsPeer CreatePeer(string user) =>
            new() { Folder = Path.Combine(folder, user), Server = new($"{app.Urls.Single()}/sync"), Token = _ => Task.FromResult<string?>(user) };

        async Task<Copies> FillAsync(string key, int sales)
        {
            var server = app.Services.GetRequiredService<IReplicatedSpaces<Shop>>()[key];
            await server.TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen", Stock));
            var copies = new Copies(server, await ann.ServerSpaceAsync<Shop>($"shops/{key}"), await eve.ServerSpaceAsync<Shop>($"shops/{key}"));
            var clock = Stopwatch.StartNew();
            for (int sold = Batch; sold <= sales; sold += Batch)
            {
                await Task.WhenAll(SellFinallyAsync(copies.Ann, Batch / 2), SellFinallyAsync(copies.Eve, Batch / 2));
                if (sales > Batch && sold % (sales / 10) == 0)
                    output.WriteLine($"{sold:N0} sales after {clock.Elapsed.TotalSeconds:0} s, {GC.GetTotalMemory(true) >> 20} MiB");
            }
            return copies;
        }

        async Task CompareAsync(string row, int turns, Func<Copies, Task> work)
        {
            List<(double Small, double Large)> times = [];
            while (times.Count < turns) times.Add((await TimeAsync(() => work(small)), await TimeAsync(() => work(large))));
            double early = times.Select(time => time.Small).Order().ElementAt(turns / 2), late = times.Select(time => time.Large).Order().ElementAt(turns / 2);
            output.WriteLine($"| {row} | {early:0.00} | {late:0.00} | {late / early:0.0} |");
        }
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        // The previous turn must have reached all three copies, or its work would be counted here.
        await Task.Delay(30);
        var clock = Stopwatch.StartNew();
        await work();
        return clock.Elapsed.TotalMilliseconds;
    }

    private static Task<TransactionOutcome> SellAsync(IReplicatedSpace<Shop> space) => space.TransactAsync((shop, tx) =>
    {
        string key = StoredItem.NewKey();
        tx.Require(shop.Stock.AtLeast("pen", 1), shop.Orders.Lacks(key))
            .Decrement(shop.Stock, "pen").Put(shop.Orders, key, new Order("pen")).Append(shop.Sales, key);
    });

    private static async Task SellFinallyAsync(IReplicatedSpace<Shop> space, int count)
    {
        foreach (var sale in await Task.WhenAll(Enumerable.Range(0, count).Select(_ => SellAsync(space))))
        {
            if (!await sale.WhenFinalAsync()) throw new InvalidOperationException("a sale was rejected");
        }
    }

    private static async Task OversellAsync(IReplicatedSpace<Shop> space)
    {
        var sale = await space.TransactAsync((shop, tx) => tx.Decrement(shop.Stock, "pen", 2 * Stock));
        await sale.WhenFinalAsync();
        await space.ReadAsync(shop => shop.Stock);
    }

    private static async Task<WebApplication> StartServerAsync(string folder)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().Configure<HhsLoginOptions>(options => options.WebFolder = folder);
        builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = Path.Combine(folder, "server") })
            .AddSpaces<Shop>("shops").Check((SpaceChange<Shop> change) => change.After.ValueOf(change.Members.Stock, "pen") < 0 ? "Sold out." : null);
        var app = builder.Build();
        // The app's own authentication is not measured: a token is the user's name.
        app.Use((http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, $"{http.Request.Headers.Authorization}".Split(' ')[^1])], "Token"));
            return next(http);
        });
        app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.Write);
        await app.StartAsync();
        return app;
    }

    private sealed record Order(string Article);

    private sealed record Shop(CountersMember Stock, MapMember<Order> Orders, LogMember<string> Sales);

    private sealed record Copies(IReplicatedSpace<Shop> Server, IReplicatedSpace<Shop> Ann, IReplicatedSpace<Shop> Eve);

    private const int Batch = 100;
    private const long Stock = 1_000_000_000;
}

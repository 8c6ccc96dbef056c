using System.Net;
using System.Net.Http.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Spaces;

/// <summary>Two web apps with one shop, whose nodes talk over sockets. Ann's has created it.</summary>
public sealed class ShopAppTests : IAsyncDisposable
{
    private readonly List<(WebApplication App, Task Run)> _apps = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var (app, _) in _apps) app.Lifetime.StopApplication();
        await Task.WhenAll(_apps.Select(each => each.Run));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Two_disconnected_hosts_sell_the_last_pen_and_one_sale_is_rolled_back_and_listed_for_review()
    {
        var anns = await StartAsync();
        var bobs = await StartAsync();
        using HttpClient ann = anns.GetTestClient(), bob = bobs.GetTestClient();
        await Ok(ann.PutAsJsonAsync("/articles/pen", new Article("Pen", 1.10m)));
        await Refused(ann.PostAsync($"/join?invitation={await bob.GetStringAsync("/invitation")}", null), 400, "let the other node join this one");
        await Ok(bob.PostAsync($"/join?invitation={await ann.GetStringAsync("/invitation")}", null));
        await Eventually.Holds(async () => (await bob.GetAsync("/stock")) is { IsSuccessStatusCode: true } stock
            && await stock.Content.ReadAsStringAsync() == """{"pen":0}""", "Bob has the counter");
        await Ok(bob.PostAsync("/stock/pen?amount=3", null));
        await Refused(bob.PutAsJsonAsync("/articles/ink", new Article("Ink", 4m)), 503, "lacks 'Stock/ink' here. Only the node that created it");
        await Refused(bob.PostAsJsonAsync("/sales", new Sale("ink", "Eve")), 400, "Stock/ink atLeast 1; seen: 0");
        await BothShow("/stock", """{"pen":3}""");

        await ApartAsync(new("pen", "Cy"), new("pen", "Di"));
        await BothShow("/stock", """{"pen":1}""");
        Assert.Equal("[]", await ann.GetStringAsync("/review"));

        await ApartAsync(new("pen", "Ed"), new("pen", "Flo"));
        await Eventually.Holds(async () => (await ReviewAsync(ann)).Length + (await ReviewAsync(bob)).Length == 2, "both list the lost sale");
        Lost atAnn = (await ReviewAsync(ann))[0], atBob = (await ReviewAsync(bob))[0];
        Assert.Equal(("Stock/pen atLeast 1 does not hold; seen: 0", "Flo", true, false), (atBob.Reason, atBob.Sales[0].Buyer, atBob.IsOwn, atAnn.IsOwn));
        Assert.Equal(["Cy", "Di", "Ed"], (await bob.GetFromJsonAsync<Sale[]>("/sales"))!.Select(sale => sale.Buyer).Order());
        await BothShow("/stock", """{"pen":0}""");
        var log = bobs.Services.GetRequiredService<HostLog>();
        await Eventually.Holds(() => log.Lines.Any(line => line.Text.StartsWith("1 sales", StringComparison.Ordinal)), "the watcher has followed the join");

        await Refused(bob.PostAsJsonAsync("/review", new Answer(atBob.Entry, Retry: true)), 400, "Stock/pen atLeast 1");
        await Ok(bob.PostAsync("/stock/pen?amount=1", null));
        await Ok(bob.PostAsJsonAsync("/review", new Answer(atBob.Entry, Retry: true)));
        await BothShow("/review", "[]");
        Assert.Equal(4, (await ann.GetFromJsonAsync<Sale[]>("/sales"))!.Length);
        await Refused(bob.PostAsync("/seal", null), 400, "seal authority");
        await Ok(ann.PostAsync("/seal", null));

        // The lines of a program without endpoints.
        var (shops, sale) = (anns.Services.GetRequiredService<IReplicatedSpace<Shop>>(), new Sale("pen", "Gus"));
        await Ok(ann.PostAsync("/stock/pen?amount=1", null));
        await shops.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen").Append(shop.Sales, sale));
        foreach (var lost in await shops.ReviewAsync()) Assert.Fail($"{lost.ItemsOf(shop => shop.Sales)[0].Buyer}: {lost.Reason}");

        async Task ApartAsync(Sale atAnns, Sale atBobs)
        {
            HhsNode annsNode = anns.Services.GetRequiredService<HhsNode>(), bobsNode = bobs.Services.GetRequiredService<HhsNode>();
            annsNode.Peers.Block(bobsNode.KeyId);
            await Eventually.Holds(async () => (await annsNode.Peers.ListAsync()).Count == 0, "they are apart");
            await Ok(ann.PostAsJsonAsync("/sales", atAnns));
            await Ok(bob.PostAsJsonAsync("/sales", atBobs));
            annsNode.Peers.Unblock(bobsNode.KeyId);
            await Eventually.Holds(async () => await ann.GetStringAsync("/sales") == await bob.GetStringAsync("/sales"), "they have met");
        }

        Task BothShow(string path, string json) =>
            Eventually.Holds(async () => await ann.GetStringAsync(path) == json && await bob.GetStringAsync(path) == json, $"{path} is {json}");
    }

    private sealed record Lost(string Entry, string Reason, bool IsOwn, Sale[] Sales);

    private async Task<WebApplication> StartAsync()
    {
        var started = new TaskCompletionSource<WebApplication>(TaskCreationOptions.RunContinuationsAsynchronously);
        string[] settings = ["--Hhs:data-directory=", "--Hhs:journal:provider=memory", "--Hhs:listen:0", "ws://127.0.0.1:0"];
        var run = ShopApp.RunAsync(settings, ForTest, started.SetResult);
        await await Task.WhenAny(run, started.Task);
        _apps.Add((await started.Task, run));
        return _apps[^1].App;

        static void ForTest(WebApplicationBuilder builder)
        {
            builder.WebHost.UseTestServer();
            builder.Logging.ClearProviders();
            builder.Services.AddSingleton<HostLog>().AddSingleton<ILoggerProvider>(services => services.GetRequiredService<HostLog>());
        }
    }

    private static async Task<Lost[]> ReviewAsync(HttpClient shop) => (await shop.GetFromJsonAsync<Lost[]>("/review"))!;

    private static async Task Ok(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private static async Task Refused(Task<HttpResponseMessage> request, int status, string reason)
    {
        using var answer = await request;
        Assert.Contains(reason, (await answer.Content.ReadFromJsonAsync<ProblemDetails>())!.Detail, StringComparison.Ordinal);
        Assert.Equal((HttpStatusCode)status, answer.StatusCode);
    }
}

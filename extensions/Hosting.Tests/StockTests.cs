extern alias Stock;

using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Data.Sqlite;

namespace Hhs.Hosting.Tests;

/// <summary>The stock keeping of samples/, in two shops.</summary>
public sealed class StockTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Sales_and_edits_of_two_disconnected_shops_merge_in_the_live_list_and_the_report()
    {
        using DataFolder annsData = new(), bobsData = new();
        await using var bobs = new App(bobsData);
        using var bob = bobs.CreateClient();
        using var lowest = new StreamReader(await bob.GetStreamAsync("/lowest"));
        string pen;
        Product form;
        await using (var anns = new App(annsData))
        {
            using var ann = anns.CreateClient();
            pen = "/products/" + await (await ann.PostAsJsonAsync("/products", new Product("Pen", 1.10m, 10))).Content.ReadAsStringAsync();
            await JoinAsync(bob, ann);
            form = (await bob.GetFromJsonAsync<Product>(pen))!;
        }
        await SellAndSaveAsync(bob, pen, 3, form with { Price = 1.25m });

        // Ann's shop comes back on another port, so the two stay apart until Bob has its address.
        await using var again = new App(annsData);
        using var later = again.CreateClient();
        await SellAndSaveAsync(later, pen, 2, form with { Name = "Blue pen" });
        await JoinAsync(bob, later);

        string? line;
        do Assert.NotNull(line = await lowest.ReadLineAsync());
        while (!line!.Contains("""{"name":"Blue pen","kind":0,"price":1.25,"stock":5,""", StringComparison.Ordinal));
        Assert.Equal("""[{"kind":0,"pieces":5,"value":6.25}]""", await bob.GetStringAsync("/report"));
        await Eventually.Holds(async () => await later.GetStringAsync("/report") == await bob.GetStringAsync("/report"), "the reports agree");
        Assert.Equal(HttpStatusCode.NotFound, (await bob.PostAsync("/products/ink/stock?amount=-1", null)).StatusCode);
        Assert.Contains("EventSource", await bob.GetStringAsync("/"), StringComparison.Ordinal);
    }

    private static async Task JoinAsync(HttpClient guest, HttpClient host) =>
        (await guest.PostAsync($"/join?invitation={await host.GetStringAsync("/invitation")}", null)).EnsureSuccessStatusCode();

    private static async Task SellAndSaveAsync(HttpClient shop, string path, int pieces, Product form)
    {
        (await shop.PostAsync($"{path}/stock?amount=-{pieces}", null)).EnsureSuccessStatusCode();
        (await shop.PutAsJsonAsync(path, form)).EnsureSuccessStatusCode();
    }

    private sealed record Product(string Name, decimal Price, long Stock, string? Version = null);

    private sealed class App(DataFolder data) : WebApplicationFactory<Stock::Program>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder) =>
            builder.UseSetting("Hhs:data-directory", data.Path).UseSetting("Hhs:listen:0", "ws://127.0.0.1:0");

        // Entity Framework's pooled connections outlast the app, and Windows cannot delete an open file.
        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            using var report = new SqliteConnection($"Data Source={Path.Combine(data.Path, "report.db")}");
            SqliteConnection.ClearPool(report);
        }
    }
}

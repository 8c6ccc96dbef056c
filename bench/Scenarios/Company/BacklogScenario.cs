using Hhs.CompanyApp;
using Hhs.Peer;

namespace Hhs.Bench.Company;

/// <summary>A device comes online with many unsaved writes, of which the server's check refuses none, every tenth, or every second.</summary>
internal static class BacklogScenario
{
    public static async Task RunAsync(TextWriter output, int writes, CompanyOptions options)
    {
        foreach (int size in options.Sizes(writes))
        {
            var report = new Report(output, $"{size} offline writes");
            var clean = await MeasureAsync(size, isRefused: _ => false, options);
            Print(report, "none refused", clean, null, aim: "");
            Print(report, "every tenth refused", await MeasureAsync(size, number => number % 10 == 0, options), clean, aim: "3x");
            Print(report, "every second refused", await MeasureAsync(size, number => number % 2 == 0, options), clean, aim: "linear");
        }
    }

    // Each case has a new server, so that none gains from code that an earlier one has compiled.
    private static async Task<Cost> MeasureAsync(int writes, Func<int, bool> isRefused, CompanyOptions options)
    {
        Item[] items = [.. Enumerable.Range(1, writes).Select(number => isRefused(number) ? Item.Of(number) with { Quantity = -1 } : Item.Of(number))];
        var folder = Directory.CreateTempSubdirectory("device-");
        using var server = new CompanyServer(options);
        await server.StartAsync();
        await WriteOfflineAsync(folder.FullName, server.AddressFor(0), items);

        Cost cost;
        await using (var device = CreateDevice(folder.FullName, server.AddressFor(0)))
        {
            cost = await Cost.MeasureAsync(server, () => WhenSavedAsync(device));
            await VerifyAsync(server, device, items);
        }
        folder.Delete(recursive: true);
        return cost;
    }

    private static async Task WriteOfflineAsync(string folder, Uri server, Item[] items)
    {
        await using (var online = CreateDevice(folder, server))
        {
            await online.Map(Name, CompanyJson.Default.Item).AddAsync(Item.Of(0));
            await WhenSavedAsync(online);
        }
        await using var offline = CreateDevice(folder, new(server, "nowhere"));
        var map = offline.Map(Name, CompanyJson.Default.Item);
        foreach (var item in items) await map.AddAsync(item);
    }

    private static async Task VerifyAsync(CompanyServer server, HhsPeer device, Item[] items)
    {
        int refused = items.Count(item => item.Quantity < 0);
        int saved = await server.CallAsync<int>($"count/{Name}") - 1;
        int rejected = (await device.RejectedAsync(Name, CompanyJson.Default.Item)).Count;
        if (saved != items.Length - refused || rejected != refused)
            throw new InvalidOperationException($"{refused} of {items.Length} writes are invalid, but {saved} were saved and {rejected} rejected");
    }

    private static void Print(Report report, string what, Cost cost, Cost? clean, string aim)
    {
        report.Row($"{what}, s until saved", cost.Elapsed.TotalSeconds, aim, "none refused", clean?.Elapsed.TotalSeconds);
        report.Row($"{what}, processor s", cost.Processor.TotalSeconds, "", "none refused", clean?.Processor.TotalSeconds);
    }

    private static async Task WhenSavedAsync(HhsPeer device) =>
        await device.SyncStatesAsync(Name).FirstAsync(state => state is { Unsaved: 0, Status: SyncStatus.Online });

    private static HhsPeer CreateDevice(string folder, Uri server) =>
        new() { Folder = folder, Server = server, Token = _ => Task.FromResult<string?>("ann"), Warn = _ => { } };

    private const string Name = "jobs/backlog";
}

using Hhs.Bench.Runner;
using Hhs.CompanyApp;
using Hhs.Peer;

namespace Hhs.Bench.Company;

/// <summary>A new device's first sync and its next starts, in an app and in a page, beside the same items as JSON in SQLite and IndexedDB.</summary>
internal static class FirstSyncScenario
{
    /// <summary>Measures a checked map that five devices have written.</summary>
    public static async Task RunSignedAsync(TextWriter output, int writes, int starts, CompanyOptions options)
    {
        foreach (int size in options.Sizes(writes))
        {
            using var server = new CompanyServer(options);
            var map = await StartSignedAsync(server, size);
            await CompareAsync(new(output, $"{2 * map.Items} signed writes"), server, map, starts, options, withSmallMap: false);
        }
    }

    /// <summary>Starts a server with a checked map that five devices have written. Half of the writes add an item, and the others change one.</summary>
    public static async Task<MeasuredMap> StartSignedAsync(CompanyServer server, int writes)
    {
        int itemsPerWriter = Math.Max(1, writes / Writers / 2);
        var map = new MeasuredMap($"shared/board-{writes}", itemsPerWriter * Writers, AppAim: "3x", PageAim: "4x", IsWritable: true);
        await StartFilledAsync(server, map, () => WriteOnDevicesAsync(server, map.Name, itemsPerWriter));
        return map;
    }

    /// <summary>Measures a read-only map that the server has written in bulk.</summary>
    public static async Task RunCatalogueAsync(TextWriter output, int items, int starts, CompanyOptions options)
    {
        foreach (int size in options.Sizes(items))
        {
            var map = new MeasuredMap($"catalogue/all-{size}", size, AppAim: "1.5x", PageAim: "1x", IsWritable: false);
            using var server = new CompanyServer(options);
            await StartFilledAsync(server, map, () => server.CallAsync($"fill/{map.Name}/{size}"));
            await CompareAsync(new(output, $"a catalogue of {size}"), server, map, starts, options, withSmallMap: true);
        }
    }

    // The map is there already if the option --Hhs:DataDirectory names the folder of an earlier run.
    private static async Task StartFilledAsync(CompanyServer server, MeasuredMap map, Func<Task> fill)
    {
        await server.StartAsync();
        if (await server.CallAsync<int>($"count/{map.Name}") == 0) await fill();
        int count = await server.CallAsync<int>($"count/{map.Name}");
        if (count != map.Items) throw new InvalidOperationException($"the server has {count} items in {map.Name}, not {map.Items}");
        await server.RestartAsync();
    }

    private static async Task CompareAsync(Report report, CompanyServer server, MeasuredMap map, int starts, CompanyOptions options, bool withSmallMap)
    {
        // The app's store is the baseline of the page's, so the app syncs in any case.
        using var apps = new AppStarts(report, server, map);
        var firstSync = await apps.SyncAsync();
        await server.CallAsync($"prepare-download/{map.Name}");
        if (options.MeasuresApp) await apps.CompareAsync(firstSync, starts);
        if (!options.MeasuresPage) return;

        await using var browser = await CompanyBrowser.LaunchAsync(server);
        var pages = new PageStarts(report, server, browser, map, starts);
        var baseline = await pages.CompareOnlineAsync(apps.StoreMegabytes);
        await pages.CompareEmptyPageAsync(baseline);
        if (withSmallMap) await pages.CompareSmallMapAsync();
        await pages.CompareOfflineAsync(baseline);
    }

    private static async Task WriteOnDevicesAsync(CompanyServer server, string name, int itemsPerWriter)
    {
        var stores = RamDisk.CreateFolder(bytesNeeded: Writers * StoreBytes);
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
        {
            string user = $"writer-{writer}";
            await using var device = new HhsPeer
            {
                Folder = Path.Combine(stores.FullName, user), Server = server.AddressFor(writer), Token = _ => Task.FromResult<string?>(user),
            };
            await WriteAsync(device, name, writer, itemsPerWriter);
        })));
        stores.Delete(recursive: true);
    }

    // Each write is awaited, so it has its own entry and signature. The devices write at the same time, so their histories interleave.
    private static async Task WriteAsync(HhsPeer device, string name, int writer, int items)
    {
        var map = device.Map(name, CompanyJson.Default.Item);
        var random = new Random(writer);
        List<string> keys = [];
        for (int step = 1; step <= items; step++)
        {
            keys.Add(await map.AddAsync(Item.Of(writer * items + step)));
            await map.UpdateAsync(keys[random.Next(keys.Count)], item => item with { Quantity = item.Quantity + 1, Status = $"step {step}" });
            if (step % StepsPerSync != 0 && step != items) continue;
            if (!await device.SyncAsync(SyncTimeout)) throw new TimeoutException("a writer did not sync");
        }
    }

    private const int Writers = 5, StepsPerSync = 10;
    private const long StoreBytes = 32 << 20;
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromMinutes(10);
}

/// <summary>A filled map of the server, with the aims for its first sync.</summary>
internal sealed record MeasuredMap(string Name, int Items, string AppAim, string PageAim, bool IsWritable);

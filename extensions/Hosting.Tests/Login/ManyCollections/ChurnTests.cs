using System.Diagnostics;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A device opens, writes and closes many more collections than it may have open at once.</summary>
public sealed class ChurnTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public Task Closed_collections_leave_nothing_in_the_store_or_in_memory() => RunAsync(30);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public Task Very_many_closed_collections_leave_nothing_in_the_store_or_in_memory() => RunAsync(Edition.Of(5_000, small: 300));

    private static async Task RunAsync(int count)
    {
        await using var server = await new TeamServer
        {
            Callback = (ClaimsPrincipal _, string _) => Access.Write,
            Collections = hhs => hhs.AddMaps<Card>("boards").Check(string? (Change<Card> _) => null),
        }.StartAsync(options => (options.NamesMax, options.CreatedMax) = (OpenMax, count));
        using var folder = new DataFolder();
        await using var app = new HhsPeer { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };
        var journal = app.Opened.Journal;
        var objects = new List<WeakReference>();
        var clock = Stopwatch.StartNew();

        foreach (int[] round in Enumerable.Range(0, count).Chunk(OpenMax))
        {
            objects.AddRange(await Task.WhenAll(round.Select(i => UseAsync(app, $"boards/{i}"))));
            if (objects.Count % 200 == 0) TestContext.Current.TestOutputHelper!.WriteLine($"{objects.Count} after {clock.Elapsed.TotalSeconds:0.0} s");
        }

        Assert.True(await app.SyncAsync(Hang.Wait));   // A new connection starts the scrubbing.
        Assert.Empty(journal.Objects);
        await Eventually.Holds(() => journal.Settings("").Count < 10, "only the settings of the device remain");
        await Eventually.Holds(() => !journal.TryGetSetting(StoreKeys.Login + "scrub-later", out _), "the store is scrubbed");
        await Eventually.Holds(() => CountAlive(objects) <= OpenMax, "the objects are freed");
        Assert.Equal(["done"], await server.TitlesAsync($"{count - 1}"));
        await app.DisposeAsync();   // This moves the write-ahead log into the database.
        Assert.InRange(DatabaseBytes(folder), 0, await EmptyDatabaseBytesAsync() + 20_000);
    }

    private static async Task<long> EmptyDatabaseBytesAsync()
    {
        using var folder = new DataFolder();
        await using (var app = new HhsPeer { Folder = folder.Path }) await app.OpenAsync();
        return DatabaseBytes(folder);
    }

    private static long DatabaseBytes(DataFolder folder) => new FileInfo(Path.Join(folder.Path, "device.db")).Length;

    private static async Task<WeakReference> UseAsync(HhsPeer app, string name)
    {
        var map = app.Map(name, ItemOptions.ForWeb<Card>(null));
        await map.PutAsync("a", new("done"));
        var id = (await map.RecordAsync()).Id;
        var loaded = await app.Opened.Loop.GetAsync(() => new WeakReference(app.Opened.Replicas.GetOrOpen(id).Object));
        await app.SyncStatesAsync(name).FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 });
        await app.CloseCollectionAsync(name);
        return loaded;
    }

    private static int CountAlive(List<WeakReference> objects)
    {
        GC.Collect();
        return objects.Count(reference => reference.IsAlive);
    }

    private const int OpenMax = 10;
}

using Hhs.Actors.Journal;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.Store;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The snapshot of a private map in a page's real store.</summary>
[Trait("Category", "Long")]
public sealed class SnapshotTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private bool _hasOpfs = true;

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_page_saves_a_snapshot_when_idle_and_keeps_it_at_its_next_visit(bool hasOpfs)
    {
        _hasOpfs = hasOpfs;
        var browser = await chromium.StartAsync();
        await using var site = await Site.StartAsync(before: ServeAsync);
        await using var page = await ChromiumFixture.NewPageAsync(browser);
        var id = await FillAsync(page, $"{site.Address}blank.html");
        byte[]? saved = await ReadSnapshotAsync(page, id);

        await VisitAsync(page, "same((await notes.all()).size, 200);");
        Assert.Equal(saved, await ReadSnapshotAsync(page, id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task IndexedDB_finds_the_room_for_a_snapshot_by_a_trial_that_fails_no_commit()
    {
        var browser = await chromium.StartAsync();
        await using var site = await Site.StartAsync(before: ServeAsync);
        await using var page = await ChromiumFixture.NewPageAsync(browser);
        await page.GoToAsync($"{site.Address}blank.html");
        string origin = new Uri(page.Url).GetLeftPart(UriPartial.Authority);
        await page.Client.SendAsync("Storage.overrideQuotaForOrigin", new { origin, quotaSize = 4 << 20 });
        await RunAsync(page, """
            const { StoreDatabase } = await import('/indexeddb-database.js'), { IndexedDbStore } = await import('/indexeddb-store.js');
            const failure = Promise.withResolvers(), store = await IndexedDbStore.load(await StoreDatabase.open('test'), false, failure.resolve);
            await until(() => store.calls.canGrow(0, 1000));
            same(store.calls.canGrow(0, 5 << 20), false);
            store.calls.write(0, new Uint8Array(1000), 0);
            same(await Promise.race([store.isOurs(), failure.promise]), true);
            same(store.calls.canGrow(0, 5 << 20), false);
            """);
    }

    private async Task<ContentHash> FillAsync(IPage page, string address)
    {
        await page.GoToAsync(address);
        await RunAsync(page, Open + "await Promise.all(Array.from({ length: 200 }, (_, i) => notes.put(`${i}`, { text: `note ${i}` })));");
        var id = ContentHash.Parse(await page.EvaluateExpressionAsync<string>("notes.id"));
        await Eventually.Holds(async () => await ReadSnapshotAsync(page, id) is not null, "the snapshot is saved");
        await RunAsync(page, "await h.close();");
        return id;
    }

    private async Task<byte[]?> ReadSnapshotAsync(IPage page, ContentHash id)
    {
        try
        {
            string bytes = await page.EvaluateFunctionAsync<string>(
                $"async () => {{ {(_hasOpfs ? ReadFile : ReadDatabase)} return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join('')); }}");
            using var store = new FileJournal(new MemoryFile { Bytes = Convert.FromBase64String(bytes) });
            return store.Snapshots!.Read(id);
        }
        catch (Exception failure) when (failure is EvaluationFailedException or JournalException)
        {
            return null;   // The worker has changed the file meanwhile.
        }
    }

    private async Task<bool> ServeAsync(HttpContext http)
    {
        string file = Site.Folder + http.Request.Path.Value;
        if (Path.GetExtension(file) is not (".js" or ".wasm") || !File.Exists(file)) return false;
        http.Response.Headers.CacheControl = "no-store";
        http.Response.ContentType = Path.GetExtension(file) == ".wasm" ? "application/wasm" : "text/javascript";
        if (!_hasOpfs && Path.GetFileName(file) == "worker.js") await http.Response.WriteAsync(NoSyncHandles);
        await http.Response.SendFileAsync(file);
        return true;
    }

    private static async Task VisitAsync(IPage page, string script)
    {
        await page.ReloadAsync();
        await RunAsync(page, $"{Open} {script} await h.close();");
    }

    private static async Task RunAsync(IPage page, string script) =>
        await page.EvaluateFunctionAsync($"async () => {{ ({PageAsserts.Define})({Hang.Wait.TotalMilliseconds}); {script} }}");

    private const string Open = "window.h = await hhs.open(); window.notes = await h.map('notes', { private: true });";
    private const string NoSyncHandles = "delete FileSystemFileHandle.prototype.createSyncAccessHandle;";

    // After a slow start, the store goes on in a copy with a longer name.
    private const string ReadFile = """
        const files = await Array.fromAsync((await navigator.storage.getDirectory()).values());
        const file = await files.filter(({ name }) => name.startsWith('hhs.hhs')).sort((a, b) => a.name < b.name ? 1 : -1)[0].getFile();
        const bytes = new Uint8Array(await file.arrayBuffer());
        """;
    private const string ReadDatabase = """
        const { StoreDatabase } = await import('/indexeddb-database.js'), { ChunkedFile } = await import('/indexeddb-file.js');
        const database = await StoreDatabase.open('hhs store hhs'), file = new ChunkedFile((await database.load(3))[0]);
        database.close();
        const bytes = file.read(0, file.size);
        """;
}

using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Released;

/// <summary>The store that each release made for a page opens whole.</summary>
/// <remarks><c>pages.zip</c> has the files of OPFS, and <c>indexeddb.zip</c> a dump of the database. Both have the values that the release showed.</remarks>
[Trait("Category", "Long")]
public sealed class ReleasedPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_browser_store_of_each_earlier_release_opens_with_the_same_objects_and_attachments()
    {
        using var zip = await ZipFile.OpenReadAsync(Checkout.At("tests/Browser.Tests/Released/pages.zip"));
        var releases = zip.Entries.GroupBy(file => file.FullName.Split('/')[0]).ToList();
        Assert.Equal(["6171b5a", "3dc5460f", "b3dc385e", "0bc3fe50", "c818b2a0"], releases.Select(release => release.Key));
        var page = await chromium.OpenAsync(await chromium.StartAsync());

        foreach (var release in releases)
        {
            // Each release gets a store of its own name, so that one browser serves all.
            foreach (var file in release.Where(file => file.Name != Expected))
                await page.EvaluateFunctionAsync(WriteFile, release.Key + Path.GetExtension(file.Name), Convert.ToBase64String(BytesOf(file)));
            await AssertShowsAsync(page, release.Key, release.Single(file => file.Name == Expected));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_IndexedDB_store_of_release_c818b2a0_opens_with_the_same_objects_and_attachments()
    {
        using var zip = await ZipFile.OpenReadAsync(Checkout.At("tests/Browser.Tests/Released/indexeddb.zip"));
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await page.EvaluateFunctionAsync(WriteDatabase, Encoding.UTF8.GetString(BytesOf(zip.GetEntry("c818b2a0/database.json")!)));

        await AssertShowsAsync(page, "hhs", zip.GetEntry($"c818b2a0/{Expected}")!);
    }

    private static async Task AssertShowsAsync(IPage page, string store, ZipArchiveEntry expectedFile)
    {
        var expected = JsonNode.Parse(BytesOf(expectedFile))!.AsObject();
        string shown = await page.EvaluateFunctionAsync<string>(ShowStore, store, expected.Select(pair => pair.Key).ToArray());
        Assert.True(JsonNode.DeepEquals(expected, JsonNode.Parse(shown)), $"{expectedFile.FullName}: the page shows {shown}");
    }

    private static byte[] BytesOf(ZipArchiveEntry file)
    {
        using var stream = file.Open();
        byte[] bytes = new byte[file.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    private const string Expected = "expected.json";

    private const string WriteFile = """
        async (name, base64) => {
          const folder = await navigator.storage.getDirectory();
          const file = await (await folder.getFileHandle(name, { create: true })).createWritable();
          await file.write(Uint8Array.from(atob(base64), unit => unit.charCodeAt()));
          await file.close();
        }
        """;

    // The dump has each object store's keys and values. Bytes are in Base64.
    private const string WriteDatabase = """
        dump => new Promise((resolve, reject) => {
          const { name, version, stores } = JSON.parse(dump, (_, value) => value?.bytes ? Uint8Array.from(atob(value.bytes), c => c.charCodeAt()) : value);
          const request = indexedDB.open(name, version);
          request.onupgradeneeded = () => {
            for (const [storeName, rows] of Object.entries(stores)) {
              const store = request.result.createObjectStore(storeName);
              for (const [key, value] of rows) store.put(value, key);
            }
          };
          request.onsuccess = () => resolve(request.result.close());
          request.onerror = () => reject(request.error);
        })
        """;

    private const string ShowStore = """
        async (store, names) => {
          const kinds = { notes: 'text', secret: 'text', steps: 'list', title: 'register', visits: 'counter', diary: 'log' };
          const opened = await hhs.open({ store });
          const shown = {};
          for (const name of names) {
            const object = await opened[kinds[name] ?? 'map'](name);
            const all = await object.all();
            shown[name] = { id: object.id, all: all instanceof Map ? Object.fromEntries(all) : all };
          }
          for (const { care } of Object.values(shown.plants?.all ?? {})) {
            const { size } = await opened.blob(care);
            if (size !== care.size) throw new Error(`${care.name} has ${size} bytes`);
          }
          await opened.close();
          return JSON.stringify(shown, (_, value) => typeof value === 'bigint' ? `${value}n` : value);
        }
        """;
}

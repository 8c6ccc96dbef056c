using System.IO.Compression;
using System.Text.Json.Nodes;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Released;

/// <summary>The files that each release stored for a page open whole. <c>pages.zip</c> has those files, and the values that the release showed.</summary>
[Trait("Category", "Long")]
public sealed class ReleasedPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_store_of_each_release_shows_the_same_objects_and_has_its_attachments()
    {
        using var zip = await ZipFile.OpenReadAsync(Checkout.At("tests/Browser.Tests/Released/pages.zip"));
        var releases = zip.Entries.GroupBy(file => file.FullName.Split('/')[0]).ToList();
        Assert.Equal(["6171b5a", "3dc5460f", "b3dc385e", "0bc3fe50"], releases.Select(release => release.Key));
        var page = await chromium.OpenAsync(await chromium.StartAsync());

        foreach (var release in releases)
        {
            // Each release gets a store of its own name, so that one browser serves all.
            foreach (var file in release.Where(file => file.Name != Expected))
                await page.EvaluateFunctionAsync(WriteFile, release.Key + Path.GetExtension(file.Name), Convert.ToBase64String(BytesOf(file)));
            var expected = JsonNode.Parse(BytesOf(release.Single(file => file.Name == Expected)))!.AsObject();

            string shown = await page.EvaluateFunctionAsync<string>(ShowStore, release.Key, expected.Select(pair => pair.Key).ToArray());

            Assert.True(JsonNode.DeepEquals(expected, JsonNode.Parse(shown)), $"{release.Key} shows {shown}");
        }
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

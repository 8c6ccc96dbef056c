using System.Security.Cryptography;
using Hhs.Actors.Node;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Attachments as a page uses them, in a real browser.</summary>
[Trait("Category", "Long")]
public sealed class AttachmentTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task A_picked_photo_reaches_another_page_even_if_that_page_reloads_during_the_download()
    {
        byte[] picture = Bitmap(width: 1200, height: 200);
        string path = Path.Combine(_folder.FullName, "fern.bmp");
        await File.WriteAllBytesAsync(path, picture, TestContext.Current.CancellationToken);
        var (phone, laptop) = (await OpenAsync(await chromium.StartAsync()), await OpenAsync(await chromium.StartAsync()));
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] }, Relay = new() { Enabled = true },
        });
        await phone.EvaluateFunctionAsync("() => { document.body.innerHTML = '<input type=file>'; }");
        await (await phone.QuerySelectorAsync("input")).UploadFileAsync(path);
        string link = await phone.EvaluateFunctionAsync<string>("""
            async relay => {
              const h = await hhs.open({ peers: [relay] }), plants = await h.map('plants'), parts = [];
              const photo = await h.attach(document.querySelector('input').files[0], { onProgress: part => parts.push(part) });
              same([photo.name, photo.type, photo.preview.name, photo.preview.type], ['fern.bmp', 'image/bmp', 'fern.preview.jpg', 'image/jpeg']);
              same([parts.length > 5, parts.at(-1), parts], [true, 1, parts.toSorted()]);
              await plants.put('fern', { photo });
              await plants.whenSynced();
              await until(async () => (await h.attachment(photo)).isElsewhere);
              same(await h.blob({ ...photo, key: photo.preview.key }).catch(refused => refused.message.split(': ')[1]), 'its key does not open the file');
              return plants.invite();
            }
            """, relay.Address().ToString());

        const string Join = """
            window.h = await hhs.open({ fetchMax: 0 });
            const plants = await h.map('plants', { invitation: link });
            await until(() => plants.get('fern'));   // the relay can have the photo before the item
            const { photo } = await plants.get('fern');
            """;
        await laptop.EvaluateFunctionAsync($$"""
            async link => {
              {{Join}}
              same((await h.attachment(photo)).here, 0);
              const stop = new AbortController();
              same(await h.blob(photo, { onProgress: () => stop.abort('enough'), signal: stop.signal }).catch(why => why), 'enough');
            }
            """, link);
        await laptop.ReloadAsync();
        await laptop.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        string digest = await laptop.EvaluateFunctionAsync<string>($$"""
            async link => {
              {{Join}}
              same((await h.attachment(photo)).here > 0, true);
              const shown = async preview => {
                const image = Object.assign(new Image(), { src: await h.url(photo, { preview }) });
                await image.decode();
                return [image.naturalWidth, image.naturalHeight];
              };
              same([await shown(true), await shown(false), (await h.objects()).length], [[1024, 171], [1200, 200], 1]);
              return btoa(String.fromCharCode(...new Uint8Array(await crypto.subtle.digest('SHA-256', await (await h.blob(photo)).arrayBuffer()))));
            }
            """, link);
        Assert.Equal(Convert.ToBase64String(SHA256.HashData(picture)), digest);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task A_tab_that_takes_over_from_a_suspended_tab_keeps_stored_attachments_and_finishes_adding_its_own()
    {
        var browser = await chromium.StartAsync();
        var (suspended, other) = (await OpenAsync(browser), await OpenAsync(browser));
        foreach (var page in (IPage[])[suspended, other]) await page.EvaluateFunctionAsync("async () => { window.h = await hhs.open(); }");
        await other.BringToFrontAsync();
        await other.EvaluateFunctionAsync("""
            async () => {
              window.text = Array.from({ length: 700_000 }, (_, i) => i).join();   // more than is copied at a time
              window.first = await h.attach(new Blob([text]));
              await new Promise(midway => { window.second = h.attach(new Blob([text, '!']), { onProgress: part => part > 0.6 && midway() }); });
            }
            """);
        var session = await suspended.CreateCDPSessionAsync();
        await session.SendAsync("Page.setWebLifecycleState", new { state = "frozen" });
        const string Both = "same([await (await h.blob(first)).text() === text, await (await h.blob(await second)).text() === text + '!'], [true, true]);";
        await other.EvaluateFunctionAsync($"async () => {{ {Both} }}");
        await suspended.CloseAsync();
        await other.EvaluateFunctionAsync($"async () => {{ await h.close(); window.h = await hhs.open(); {Both} }}");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task A_long_encrypted_frame_with_a_corrupted_authentication_tag_closes_the_connection()
    {
        var page = await OpenAsync(await chromium.StartAsync());
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] } });
        var (log, text) = (await node.Objects.CreateAsync<LogHandle>(), Convert.ToBase64String(RandomNumberGenerator.GetBytes(20_000)));
        await log.AppendAsync(text);
        await page.EvaluateFunctionAsync("async () => { window.h = await hhs.open(); }");
        await page.Workers.Single().EvaluateFunctionAsync("""
            () => {
              const { get } = Object.getOwnPropertyDescriptor(MessageEvent.prototype, 'data');
              Object.defineProperty(MessageEvent.prototype, 'data', { get() {
                const data = get.call(this);
                if (data?.byteLength > 10_000) new Uint8Array(data)[data.byteLength - 1] ^= 1;
                return data;
              } });
            }
            """);
        string trouble = await page.EvaluateFunctionAsync<string>("""
            async (node, id) => {
              const log = await h.open(id);
              let trouble;
              await h.connect(node);
              await until(async () => (trouble = (await h.peers())[0].trouble) || (await log.status().catch(() => ({}))).entries > 1);
              return trouble ?? 'the frame was taken';
            }
            """, node.Address().ToString(), log.Id.ToString());
        Assert.EndsWith("of the channel cannot be decrypted", trouble, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Over_the_storage_quota_an_attachment_is_refused_while_other_writes_still_succeed()
    {
        var browser = await chromium.StartAsync(Path.Combine(_folder.FullName, "profile"));
        var page = await OpenAsync(browser.DefaultContext);
        await page.Client.SendAsync("Storage.overrideQuotaForOrigin", new { origin = chromium.Origin, quotaSize = 17 << 20 });
        await page.EvaluateFunctionAsync("""
            async () => {
              const h = await hhs.open(), log = await h.log('beside');
              let code, count = 0;
              h.attach(new Blob([new Uint8Array(18 << 20)])).then(() => 'stored', refused => refused.code).then(its => { code = its; });
              while (!code) await log.append(++count);
              same([code, (await log.all()).length], ['NotStored', count]);
              for (let i = 0; i < 30; i++) await log.append('x'.repeat(60_000));
              same(await (await h.blob(await h.attach(new Blob(['fits'])))).text(), 'fits');
              await h.close();
            }
            """);
        await browser.CloseAsync();
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Adding_and_reading_a_thousand_photos_barely_grows_the_WebAssembly_heap()
    {
        var page = await OpenAsync(await chromium.StartAsync());
        const string AddAndRead = """
            async count => {
              window.h ??= await hhs.open();
              for (let i = 0; i < count; i++) same((await h.blob(await h.attach(new Blob([new Uint8Array(100_000)])))).size, 100_000);
            }
            """;
        const string Heap = "getDotnetRuntime(0).localHeapViewU8().length";
        await page.EvaluateFunctionAsync(AddAndRead, 100);
        long before = await page.Workers.Single().EvaluateExpressionAsync<long>(Heap);
        for (int i = 0; i < 10; i++) await page.EvaluateFunctionAsync(AddAndRead, 100);
        long after = await page.Workers.Single().EvaluateExpressionAsync<long>(Heap);
        TestContext.Current.TestOutputHelper!.WriteLine($"{before:N0} bytes before, {after:N0} after");
        Assert.InRange(after, before, before * 5 / 4);   // WebAssembly's memory grows by a fifth at a time; the photos' text has 135 MB
    }

    private async Task<IPage> OpenAsync(IBrowserContext browser)
    {
        var page = await chromium.OpenAsync(browser);
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        return page;
    }

    // Noise, as a BMP of 24 bits a pixel.
    private static byte[] Bitmap(int width, int height)
    {
        byte[] pixels = new byte[3 * width * height];
        new Random(1).NextBytes(pixels);
        int[] head = [54 + pixels.Length, 0, 54, 40, width, height, 1 | (24 << 16), 0, 0, 0, 0, 0, 0];
        return [.. "BM"u8, .. head.SelectMany(BitConverter.GetBytes), .. pixels];
    }
}

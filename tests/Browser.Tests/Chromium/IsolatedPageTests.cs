using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Node;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page without files, and without a peer that it may trust.</summary>
[Trait("Category", "Long")]
public sealed class IsolatedPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    // The second open() finds the first one's peer, as another tab would.
    private const string Write = """
        async () => {
          const outcome = () => hhs.open().then(() => 'open', ({ code }) => code), alone = await outcome();
          const h = await hhs.open({ allowMemory: true }), set = await h.set('x'), beside = await outcome();
          await set.add('written');
          return [alone, beside, h.notKept, ...await set.all()];
        }
        """;

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task A_page_reports_a_peer_that_accepts_the_connection_but_never_answers()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        // The page's time runs quicker.
        await using var site = await Site.StartAsync(workerBegins: "const slow = setTimeout; self.setTimeout = (what, ms, ...rest) => slow(what, ms / 30, ...rest);\n");
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await page.GoToAsync($"{site.Address}blank.html");
        Assert.StartsWith("nobody answers there", await page.EvaluateFunctionAsync<string>("""
            async peer => {
              const h = await hhs.open({ keep: false, peers: [peer] });
              for (;;) {
                const [{ trouble }] = await h.peers();
                if (trouble) return trouble.replace(/.*cannot be reached: /, '');
                await new Promise(next => h.onPeers(next));
              }
            }
            """, $"7YJEDSCs48XmK2Y981wnEAZoW6VK+STKuxE74fnhNDM=@ws://127.0.0.1:{((IPEndPoint)silent.LocalEndpoint).Port}"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_browser_storage_open_fails_unless_the_page_allows_memory()
    {
        await using var site = await Site.StartAsync("delete StorageManager.prototype.getDirectory; delete WorkerGlobalScope.prototype.indexedDB;\n");
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await page.GoToAsync($"{site.Address}blank.html");
        Assert.Equal(["NotStored", "NotStored", "this browser has no files for pages (OPFS)", "written"], await page.EvaluateFunctionAsync<string[]>(Write));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_by_plain_HTTP_under_a_host_name_syncs_in_memory_if_it_allows_that()
    {
        await chromium.StartAsync();   // skips the test without a browser
        string origin = $"http://office.example:{chromium.Address.Port}";
        await using var node = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [origin] }, Relay = new() { Enabled = true },
        });
        const string Hosts = "--host-resolver-rules=\"MAP office.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1\"";
        await using var browser = await SharedChromium.LaunchAsync(null, Hosts);
        var page = await ChromiumFixture.NewPageAsync(browser.DefaultContext);
        await page.GoToAsync($"{origin}/blank.html");

        Assert.Equal(["NotStored", "NotStored", "browsers keep files for pages that come by https or from localhost", "written"],
            await page.EvaluateFunctionAsync<string[]>(Write));
        await CheckedSite.RunAsync(page, $$"""
            const [ann, bob] = await Promise.all([0, 1].map(() => hhs.open({ keep: false, peers: ['{{node.Address()}}'] })));
            await until(async () => (await ann.peers())[0].isConnected);
            const diary = await ann.map('diary', { private: true });
            await diary.put('monday', { title: 'signed and encrypted' });
            const joined = await bob.map('diary', { private: true, invitation: await diary.invite({ right: 'read' }) });
            await until(() => joined.get('monday'));
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task If_the_browser_blocks_site_data_open_fails_unless_the_page_allows_memory()
    {
        string profile = Directory.CreateTempSubdirectory("hhs-profile-").FullName;
        try
        {
            Directory.CreateDirectory(Path.Combine(profile, "Default"));
            await File.WriteAllTextAsync(Path.Combine(profile, "Default", "Preferences"), """{"profile":{"default_content_setting_values":{"cookies":2}}}""");
            await using var browser = await chromium.StartAsync(profile);
            Assert.Equal(["NotStored", "NotStored", "this browser keeps no files for this page (SecurityError)", "written"],
                await (await chromium.OpenAsync(browser.DefaultContext)).EvaluateFunctionAsync<string[]>(Write));
        }
        finally
        {
            Directory.Delete(profile, recursive: true);
        }
    }

    // What Safari says of a file that is open elsewhere, and of one that it cannot open for reasons of its own.
    [Theory(Timeout = Hang.Test)]
    [InlineData("InvalidStateError", 3, 0, "-,kept")]
    [InlineData("InvalidStateError", int.MaxValue, 2, "-,kept")]
    [InlineData("UnknownError", 3, 0, "-,kept")]
    [InlineData("UnknownError", int.MaxValue, 20, "the store 'hhs' does not open, its data is not touched: UnknownError, says the test")]
    [Trait("Category", "Release")]
    public async Task A_store_that_fails_to_open_is_retried_or_reported_and_never_treated_as_empty(string error, int times, int seconds, string expected)
    {
        await using var site = await Site.StartAsync(workerBegins: $$"""
            const clock = performance.now.bind(performance), create = FileSystemFileHandle.prototype.createSyncAccessHandle;
            let times = {{times}}, waited = 0;
            performance.now = () => clock() + waited;
            FileSystemFileHandle.prototype.createSyncAccessHandle = async function () {
              if ((await this.getFile()).size === 0 || times-- <= 0) return create.call(this);
              waited += 1000 * {{seconds}};
              throw new DOMException('says the test', '{{error}}');
            };

            """);
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await page.GoToAsync($"{site.Address}blank.html");
        Assert.Equal(expected, await page.EvaluateFunctionAsync<string>("""
            async () => {
              const h = await hhs.open();
              await (await h.set('x')).add('kept');
              await h.close();
              const again = await hhs.open().catch(failure => failure.message);
              return again.objects ? [again.notKept ?? '-', ...await (await again.set('x')).all()].join() : again;
            }
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_a_store_whose_file_was_truncated_to_zero_bytes_fails()
    {
        // The second worker finds the file emptied.
        await using var site = await Site.StartAsync(workerBegins: """
            const create = FileSystemFileHandle.prototype.createSyncAccessHandle;
            FileSystemFileHandle.prototype.createSyncAccessHandle = async function () {
              const file = await create.call(this);
              file.truncate(0);
              return file;
            };

            """);
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await page.GoToAsync($"{site.Address}blank.html");
        Assert.Contains("the store 'hhs' has 0 bytes", await page.EvaluateFunctionAsync<string>("""
            async () => {
              await (await hhs.open()).close();
              return hhs.open().then(() => 'it opens', failure => failure.message);
            }
            """), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_can_show_why_a_peer_is_not_connected()
    {
        var browser = await chromium.StartAsync();
        await using var closed = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var open = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] } });
        var expected = closed.Address().KeyId;
        string lying = $"{expected}@{open.Address().Endpoint}";
        var page = await chromium.OpenAsync(browser);
        string[] troubles = await page.EvaluateFunctionAsync<string[]>("""
            async (...peers) => {
              const h = await hhs.open({ peers });
              const told = async () => (await h.peers()).map(p => p.trouble);
              while ((await told()).some(trouble => !trouble)) await new Promise(next => { const end = h.onPeers(() => { end(); next(); }); setTimeout(next, 1000); });
              return told();
            }
            """, closed.Address().ToString(), lying);
        Assert.EndsWith($"must list {chromium.Origin} in hhs.transport.origins", troubles[0], StringComparison.Ordinal);
        Assert.Contains($"answers for {expected.Short}", troubles[1], StringComparison.Ordinal);
    }
}

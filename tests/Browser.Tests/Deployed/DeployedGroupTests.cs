using System.Net;
using System.Net.WebSockets;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Browser.Tests.Coop;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>Follows docs/peer-to-peer/deploy.md, with real nginx and the files of deploy/.</summary>
[Trait("Category", "Long")]
public sealed class DeployedGroupTests
{
    private const string OneConnectionForEachAddress = """
        { "Hhs": { "transport": { "inbound-per-address-max": 1, "inbound-per-address-counts-loopback": true }, "mesh": { "handshake-timeout": "10m" } } }
        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task A_deployed_group_with_a_sealer_survives_the_loss_of_its_server()
    {
        await using var server = await GroupServer.CreateAsync();
        await server.RunAsync(Command("site.sh deploy"));
        await using var browser = await server.LaunchBrowserAsync();
        var ann = await Neighbour.VisitAsync(browser.DefaultContext, server.Address);
        await ann.FoundAsync("Ann");
        await ann.WhenAppIsKeptAsync();
        await AssertCompressedAsync(server);

        await ann.SeesAsync("Online");
        await ann.OpenAsync("Members");
        string link = await ann.InviteAsync();
        string sealer = await SealerCommandAsync(ann);
        await server.RunAsync(sealer);
        await ann.ClickAsync("Confirm the sealer");
        await ann.SeesAsync("The always-on sealer makes changes final");
        await PostAsync(ann, "Before the backup");
        await server.RunAsync(Command("site.sh backup"));
        await ann.ReconnectAsync();
        await PostAsync(ann, "After the backup");

        // With all devices off, Bob can get the group only from the backup.
        await ann.Page.CloseAsync();
        await server.RunAsync("stop_service sealer");
        await server.LoseDiskAsync();
        Assert.Contains("Use 'restore'", await server.RunAsync(Command("site.sh deploy"), exitCode: 1), StringComparison.Ordinal);
        await server.RunAsync(RestoreCommand(server));
        var bob = await Neighbour.VisitAsync(await browser.CreateBrowserContextAsync(), link);
        await bob.JoinAsync("Bob");
        await bob.SeesFinalAsync("Before the backup");

        await server.RunAsync(sealer);
        await bob.SeesFinalAsync("After the backup");
        await PostAsync(bob, "After the restore");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_replaces_the_page_and_the_settings_and_keeps_the_relays_key()
    {
        await using var server = await GroupServer.CreateAsync();
        await server.RunAsync($"echo old >wwwroot/old.js; {Command("site.sh deploy")}");
        string relay = await server.Http.GetStringAsync("relay.js", Cancel);
        Assert.Equal("600\n", await server.RunAsync("stat --format %a ~/hhs-backups/*/*"));

        await File.WriteAllTextAsync(server.At("project/appsettings.Production.json"), OneConnectionForEachAddress, Cancel);
        await server.RunAsync($"mv wwwroot/old.js wwwroot/new.js; {Command("site.sh deploy")}");

        Assert.Equal("old\n", await server.Http.GetStringAsync("new.js", Cancel));
        using var removed = await server.Http.GetAsync("old.js", Cancel);
        Assert.Equal(HttpStatusCode.NotFound, removed.StatusCode);
        await AssertClientsAreLimitedAsync(server);
        await AssertPort80ServesOnlyChallengesAsync(server);
        await AssertFailedUpdatesChangeNothingAsync(server);
        await AssertMistakesAreRefusedAsync(server);
        Assert.Equal(relay, await server.Http.GetStringAsync("relay.js", Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_static_site_sends_the_runtime_of_the_npm_package_compressed()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);   // then there may be no npm
        await using var server = await GroupServer.CreateAsync();
        await server.RunAsync("""
            node "$CLONE/src/Tab/npm/pack.mjs" ../runtime 0.0.1 .
            tar -xzf hhs-actors-0.0.1.tgz
            apt-get install nginx
            certbot certonly --webroot-path "$DISK/var/www/app" --cert-name app.example
            cp -r package/runtime/. package/*.js "$DISK/var/www/app"
            echo '<!DOCTYPE html>' >"$DISK/var/www/app/index.html"
            cp deploy/nginx-static.conf "$DISK/etc/nginx/conf.d"
            systemctl reload-or-restart nginx
            """);
        await Eventually.Holds(() => File.Exists(server.At("pid")), "nginx listens");   // it binds before it writes the file
        await using var browser = await server.LaunchBrowserAsync();
        var page = await ChromiumFixture.NewPageAsync(browser.DefaultContext);
        await page.GoToAsync(server.Address);

        await page.EvaluateFunctionAsync("""
            async () => {
              const { open, keepOffline } = await import('/hhs.js');
              const hhs = await open({ store: 'static', runtime: '/' });
              await (await hhs.map('todos')).add({ text: 'bread' });
              await keepOffline();
            }
            """);

        await AssertCompressedAsync(server);
    }

    private static string Command(string part) => Checkout.Samples("docs/peer-to-peer/deploy.md", "sh")
        .Single(block => block.Contains(part, StringComparison.Ordinal)).Replace("forum.example", "127.0.0.1", StringComparison.Ordinal);

    private static string RestoreCommand(GroupServer server)
    {
        string newest = Directory.GetFiles(server.At("hhs-backups/127.0.0.1")).Max(StringComparer.Ordinal)!;
        return Command("site.sh restore").Replace("DATE.tar.gz", Path.GetFileName(newest), StringComparison.Ordinal);
    }

    private static async Task<string> SealerCommandAsync(Neighbour owner)
    {
        await owner.ClickAsync("Set up an always-on sealer");
        await owner.SeesAsync("Run this on the machine");
        string shown = await owner.Page.EvaluateExpressionAsync<string>("part('Run this on the machine').querySelector('input').value");
        return Command("hhs sealer").Replace("'LINK' --install", $"'{shown.Split('\'')[1]}'", StringComparison.Ordinal);
    }

    private static async Task PostAsync(Neighbour member, string text)
    {
        await member.OpenAsync("Forum");
        await member.SubmitAsync("Post", new { text });
        await member.SeesFinalAsync(text);
    }

    private static async Task AssertCompressedAsync(GroupServer server)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"first visit: {server.SentBytes} bytes");
        Assert.InRange(server.SentBytes, 2_000_000, 4_500_000);

        string file = Directory.GetFiles(server.At("runtime/_framework"), "Hhs.Tab.*.wasm")[0];
        foreach (var (accepted, expected) in new[] { ("gzip, br", "br"), ("gzip, br;q=0", "gzip"), ("identity", null) })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"_framework/{Path.GetFileName(file)}");
            request.Headers.Add("Accept-Encoding", accepted);
            using var answer = await server.Http.SendAsync(request, Cancel);
            Assert.Equal(expected, answer.Content.Headers.ContentEncoding.SingleOrDefault());
            Assert.Equal("application/wasm", answer.Content.Headers.ContentType?.MediaType);
            Assert.Contains("Accept-Encoding", answer.Headers.Vary);
            Assert.Equal(TimeSpan.FromDays(365), answer.Headers.CacheControl?.MaxAge);
        }
        foreach (string unversioned in new[] { "/", "hhs.js", "_framework/dotnet.js" })
        {
            using var answer = await server.Http.GetAsync(unversioned, Cancel);
            Assert.True(answer.Headers.CacheControl?.NoCache, unversioned);
        }
    }

    // The limit is one connection. Each client claims another address, which nginx must replace.
    private static async Task AssertClientsAreLimitedAsync(GroupServer server)
    {
        var relay = new UriBuilder(server.Address) { Scheme = "wss", Path = "relay" }.Uri;
        using ClientWebSocket first = new(), second = new();
        first.Options.SetRequestHeader("X-Forwarded-For", "192.0.2.1");
        second.Options.SetRequestHeader("X-Forwarded-For", "192.0.2.2");
        second.Options.CollectHttpResponseDetails = true;
        await first.ConnectAsync(relay, server.Http, Cancel);
        await Assert.ThrowsAsync<WebSocketException>(() => second.ConnectAsync(relay, server.Http, Cancel));
        Assert.Equal(HttpStatusCode.TooManyRequests, second.HttpStatusCode);
    }

    private static async Task AssertPort80ServesOnlyChallengesAsync(GroupServer server)
    {
        Assert.Equal("proof", await server.Http.GetStringAsync($"{server.PlainAddress}/.well-known/acme-challenge/token", Cancel));
        using var page = await server.Http.GetAsync(server.PlainAddress, Cancel);
        Assert.Equal("https", page.Headers.Location?.Scheme);
    }

    private static async Task AssertFailedUpdatesChangeNothingAsync(GroupServer server)
    {
        string deploy = Command("site.sh deploy");
        await server.RunAsync($"rm wwwroot/new.js; echo 'mistake;' >>deploy/nginx.conf; {deploy}", exitCode: 1);
        await server.RunAsync("nginx -t");
        Assert.Equal("old\n", await server.Http.GetStringAsync("new.js", Cancel));

        Assert.DoesNotContain("restore", await server.RunAsync($"SSH_FAILS_AT=identity.json {deploy}", exitCode: 255), StringComparison.Ordinal);
        string busy = await server.RunAsync($"flock \"$DISK/opt/hhs-group\" {Command("site.sh backup")}", exitCode: 1);
        Assert.Contains("is still running", busy, StringComparison.Ordinal);
        Assert.Equal("next\n", await server.RunAsync("echo next | { bash deploy/site.sh log root@127.0.0.1 >/dev/null; cat; }"));
    }

    private static async Task AssertMistakesAreRefusedAsync(GroupServer server)
    {
        string truncated = await server.RunAsync($"truncate --size=-100 ~/hhs-backups/*/*; {RestoreCommand(server)}", exitCode: 1);
        Assert.Contains("not a complete backup", truncated, StringComparison.Ordinal);
        Assert.Contains("another domain", await server.RunAsync("bash deploy/site.sh deploy root@localhost", exitCode: 1), StringComparison.Ordinal);
        Assert.StartsWith("usage", await server.RunAsync("bash deploy/site.sh deploy https://127.0.0.1", exitCode: 1), StringComparison.Ordinal);
    }
}

using System.Net;
using System.Net.WebSockets;
using Hhs.Actors.Tests;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using static Hhs.Browser.Tests.Deployed.GroupServer;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>The scripts and configurations of deploy/ on real nginx, without a browser.</summary>
[Trait("Category", "Long")]
public sealed class DeploymentScriptTests
{
    private const string OneConnectionForEachAddress = """
        { "Hhs": { "transport": { "inbound-per-address-max": 1, "inbound-per-address-counts-loopback": true }, "mesh": { "handshake-timeout": "10m" } } }
        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_replaces_the_page_and_the_settings_and_keeps_the_relays_key()
    {
        await using var server = await GroupServer.CreateAsync();
        string first = await server.RunAsync($"echo old >wwwroot/old.js; DOTNET_BUILT='70 days ago' {Command("deploy")}");
        Assert.Matches(@"includes \.NET \d+\.\d+\.\d+, .*\nWarning: .*Update your \.NET SDK", first);
        string relay = await server.Http.GetStringAsync("relay.js", Cancel);
        Assert.Equal("600\n", await server.RunAsync("stat --format %a ~/hhs-backups/*/*"));

        await File.WriteAllTextAsync(server.At("project/appsettings.Production.json"), OneConnectionForEachAddress, Cancel);
        string second = await server.RunAsync($"mv wwwroot/old.js wwwroot/new.js; DOTNET_BUILT='50 days ago' {Command("deploy")}");
        Assert.Matches(@"includes \.NET \d+\.\d+\.\d+, .*\n(?!Warning)", second);

        string main = await File.ReadAllTextAsync(server.At("disk/etc/nginx/nginx.conf"), Cancel);
        Assert.Equal("worker_rlimit_nofile 16384;\nevents {\n\tworker_connections 4096;\n}\n", main);
        Assert.Equal("old\n", await server.Http.GetStringAsync("new.js", Cancel));
        using var removed = await server.Http.GetAsync("old.js", Cancel);
        Assert.Equal(HttpStatusCode.NotFound, removed.StatusCode);
        await AssertClientsAreLimitedAsync(server);
        await AssertPort80ServesOnlyChallengesAsync(server);
        await AssertFailedUpdatesChangeNothingAsync(server);
        await AssertMistakesAreRefusedAsync(server);
        Assert.Equal(relay, await server.Http.GetStringAsync("relay.js", Cancel));
        await AssertStaticFilesAreRevalidatedAsync(server);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_and_a_backup_cause_no_wait_and_a_moved_relay_waits_until_it_is_resumed()
    {
        const string Waits = "Sealing waits";
        await using var server = await GroupServer.CreateAsync();
        await server.RunAsync($"{Command("deploy")}; {Command("deploy")}");
        string relay = await server.RelayAsync();
        Assert.DoesNotContain(Waits, await server.RunAsync(Command("status")), StringComparison.Ordinal);

        await server.RunAsync(Command("retire"));
        await server.RunAsync(Command("status"), exitCode: 7);   // curl cannot connect
        await server.LoseDiskAsync();
        await server.RunAsync(server.RestoreCommand);
        Assert.Equal(relay, await server.RelayAsync());
        Assert.Contains(Waits, await server.RunAsync(Command("status")), StringComparison.Ordinal);
        Assert.DoesNotContain(Waits, await server.RunAsync(Command("resume")), StringComparison.Ordinal);
        Assert.Contains(Waits, await server.RunAsync(Command("wait")), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_whose_program_cannot_run_leaves_the_previous_app_running()
    {
        await using var server = await GroupServer.CreateAsync();
        string deploy = Command("deploy");
        await server.RunAsync(deploy);
        string relay = await server.RelayAsync();

        Assert.Contains("x86-64-v2", await server.RunAsync($"PROCESSOR_LACKS=popcnt {deploy}", exitCode: 1), StringComparison.Ordinal);
        string crashed = await server.RunAsync($"echo mistake >appsettings.json; {deploy}", exitCode: 1);

        Assert.Contains("the previous one runs again", crashed, StringComparison.Ordinal);
        string fetch = $"curl --silent {server.Address}/relay.js";
        await Eventually.Holds(async () => (await server.RunAsync(fetch)).Contains(relay, StringComparison.Ordinal), "the previous app answers");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_long_domain_is_deployed_also_beside_the_other_sites_and_on_a_server_with_its_own_hash_size()
    {
        await using var server = await GroupServer.CreateAsync();
        await server.RunAsync($"""
            apt-get install nginx
            certbot certonly --webroot-path "$DISK/var/www/app" --cert-name static.{LongDomain}
            sed 's/app.example/static.{LongDomain}/' sites/nginx-static.conf >"$DISK/etc/nginx/conf.d/static.conf"
            sed "s|ssl/node.example/chain|ssl/node.example/fullchain|; s|ssl/node.example/key|ssl/node.example/privkey|; s|ssl/node|letsencrypt/live/static|
              s/static.example/static.{LongDomain}/; s/node.example/node.{LongDomain}/" sites/nginx.conf >"$DISK/etc/nginx/conf.d/node.conf"
            nginx -t
            """);
        await server.RunAsync(Command("deploy", LongDomain));
        await server.RunAsync($"""echo 'server_names_hash_bucket_size 256;' >"$DISK/etc/nginx/conf.d/own.conf"; {Command("deploy", LongDomain)}""");

        string site = server.Address.Replace("127.0.0.1", $"static.{LongDomain}", StringComparison.Ordinal);
        Assert.Equal("static\n", await server.RunAsync($"""echo static >"$DISK/var/www/app/index.html"; curl --silent --insecure {site}"""));
    }

    // An app that serves its own files with UseStaticFiles, as those of the released template do, takes the place of the deployed one.
    private static async Task AssertStaticFilesAreRevalidatedAsync(GroupServer server)
    {
        await server.RunAsync("stop_service hhs-group");
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { WebRootPath = server.At("runtime") });
        builder.Logging.ClearProviders();
        await using var app = builder.Build();
        app.UseStaticFiles();
        app.Urls.Add(server.AppAddress);
        await app.StartAsync(Cancel);
        await server.AssertRevalidatedAsync("hhs.js");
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
        string deploy = Command("deploy");
        await server.RunAsync($"rm wwwroot/new.js; echo 'mistake;' >>deploy/nginx.conf; {deploy}", exitCode: 1);
        await server.RunAsync("nginx -t");
        Assert.Equal("old\n", await server.Http.GetStringAsync("new.js", Cancel));

        Assert.DoesNotContain("restore", await server.RunAsync($"SSH_FAILS_AT=identity.json {deploy}", exitCode: 255), StringComparison.Ordinal);
        string busy = await server.RunAsync($"flock \"$DISK/opt/hhs-group\" {Command("backup")}", exitCode: 1);
        Assert.Contains("is still running", busy, StringComparison.Ordinal);
        Assert.Equal("next\n", await server.RunAsync("echo next | { bash deploy/site.sh log root@127.0.0.1 >/dev/null; cat; }"));
    }

    private static async Task AssertMistakesAreRefusedAsync(GroupServer server)
    {
        string truncated = await server.RunAsync($"truncate --size=-100 ~/hhs-backups/*/*; {server.RestoreCommand}", exitCode: 1);
        Assert.Contains("not a complete backup", truncated, StringComparison.Ordinal);
        Assert.Contains("another domain", await server.RunAsync("bash deploy/site.sh deploy root@localhost", exitCode: 1), StringComparison.Ordinal);
        Assert.StartsWith("usage", await server.RunAsync("bash deploy/site.sh deploy https://127.0.0.1", exitCode: 1), StringComparison.Ordinal);
        Assert.StartsWith("usage", await server.RunAsync(Command("drop"), exitCode: 1), StringComparison.Ordinal);
    }
}

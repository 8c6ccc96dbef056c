using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Hhs.Actors.Tests;

namespace Hhs.Network.Tests;

/// <summary>People on one network sync without an address, by the commands that they type.</summary>
[Trait("Category", "Long")]
public sealed class LanDiscoveryTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("10.78.0.1", "10.78.0.2")]
    [InlineData(null, null)]   // IPv6 alone, with the addresses that hosts give themselves
    [Trait("Category", "Release")]
    public async Task An_invited_peer_finds_the_inviter_on_the_LAN_also_after_a_restart_and_no_packet_reveals_an_id(string? ann, string? bob)
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var network = new HostsOnOneNetwork();
        NetworkHost hers = network.Plug(ann), guest = network.Plug(bob);
        using Person alice = new(hers), robert = new(guest);
        hers.PlugNowhere("192.0.2.1");
        string id = (await alice.DoAsync("create", "set", "shopping", "--element", "bread")).GetProperty("id").GetString()!;
        long entries;
        string his;
        await using (var serving = alice.Begin("serve"))
        {
            var listening = await serving.UntilAsync(line => line.TryGetProperty("lan", out var lan) && lan.GetBoolean());
            Assert.Equal(24843, listening.GetProperty("lanPort").GetInt32());
            string keyId = listening.GetProperty("keyId").GetString()!;
            // Once with an address of yesterday, once with none.
            string[] address = ann is null ? [] : ["--peer", $"{keyId}@ws://10.78.0.9:4000"];
            string link = (await alice.DoAsync(["share", "shopping", .. address])).GetProperty("invitation").GetString()!;
            entries = (await robert.DoAsync("join", link, "--name", "shopping", "--until-synced")).GetProperty("entries").GetInt64();
            Assert.Contains("bread", $"{await robert.DoAsync("show", "shopping")}");

            // Who does not know what she has announced is not let in.
            string[] uninvited = ["join", keyId, "--peer", $"{keyId}@ws://{ann}:24843", "--timeout", "1"];
            if (ann is not null) Assert.Contains("the peer behind this relay is offline", await robert.FailAsync(uninvited));

            his = (await robert.DoAsync("id")).GetProperty("keyId").GetString()!;
            var frames = network.Recorded.ToList();
            Assert.Contains(frames, frame => frame.AsSpan().IndexOf("hhs1"u8) >= 0);
            foreach (string secret in (string[])[id, keyId, his])
            {
                byte[] text = Encoding.ASCII.GetBytes(secret), digest = Convert.FromBase64String(secret);
                Assert.DoesNotContain(frames, frame => frame.AsSpan().IndexOf(text) >= 0 || frame.AsSpan().IndexOf(digest) >= 0);
            }
        }
        await robert.DoAsync("add", "shopping", "milk");
        await using var again = alice.Begin("serve");
        await using var other = robert.Begin("serve");
        await again.UntilAsync(line => line.TryGetProperty("entries", out var has) && has.GetInt64() > entries);
        Assert.Contains("milk", $"{await alice.DoAsync("show", "shopping")}");
        // He can call her before she has heard him.
        await Eventually.Holds(async () => (await alice.DoAsync("peers", "--near")).TryGetProperty("keyId", out var near) && near.GetString() == his, "she hears him");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task A_LAN_peer_whose_address_changes_reconnects_without_waiting_for_a_timeout_or_back_off()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var network = new HostsOnOneNetwork();
        NetworkHost home = network.Plug("10.78.0.1"), moving = network.Plug("10.78.0.2");
        foreach (var host in (NetworkHost[])[home, moving]) host.Inside("-6", "addr", "flush", "dev", "card");   // that would stay
        using Person alice = new(home), robert = new(moving);
        await alice.DoAsync("create", "set", "shopping", "--element", "bread");
        await using var hers = alice.Begin("serve");
        await hers.UntilAsync(line => line.TryGetProperty("lan", out _));
        string link = (await alice.DoAsync("share", "shopping")).GetProperty("invitation").GetString()!;
        await robert.DoAsync("join", link, "--name", "shopping", "--until-synced");

        string patient = Path.GetTempFileName();
        await File.WriteAllTextAsync(patient, NoTimers, TestContext.Current.CancellationToken);
        await using var his = robert.Begin("serve", "--verbose", "--config", patient);
        await his.UntilAsync(line => line.TryGetProperty("peers", out var peers) && peers.GetInt32() > 0);
        moving.Inside("addr", "del", "10.78.0.2/24", "dev", "card");
        await his.UntilAsync(line => line.TryGetProperty("peers", out var peers) && peers.GetInt32() == 0);
        await robert.DoAsync("add", "shopping", "milk");
        moving.Inside("addr", "add", "10.78.0.3/24", "broadcast", "+", "dev", "card");
        await hers.UntilAsync(line => line.TryGetProperty("entries", out var has) && has.GetInt64() > 1);
        Assert.DoesNotContain("no answer to a ping", await his.StopAsync(), StringComparison.Ordinal);
        File.Delete(patient);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Join_gives_different_advice_for_a_peer_that_is_absent_and_one_behind_a_firewall()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var network = new HostsOnOneNetwork();
        NetworkHost home = network.Plug("10.78.0.1"), guest = network.Plug("10.78.0.2");
        foreach (var host in (NetworkHost[])[home, guest]) host.Inside("-6", "addr", "flush", "dev", "card");
        using Person alice = new(home), robert = new(guest);
        await alice.DoAsync("create", "set", "shopping");
        string link = (await alice.DoAsync("share", "shopping")).GetProperty("invitation").GetString()!;
        string hasty = Path.GetTempFileName();
        await File.WriteAllTextAsync(hasty, "hhs.transport.dial-timeout = 1s", TestContext.Current.CancellationToken);
        await using var joining = robert.Begin("join", link, "--timeout", "3600", "--config", hasty);
        await joining.WarnsAsync("was not found on this network");
        home.Inside("route", "add", "blackhole", "10.78.0.2/32");   // broadcasts still reach him, and no answers
        await using var serving = alice.Begin("serve");
        await joining.WarnsAsync("open TCP port 24843 in its firewall");
        File.Delete(hasty);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_serve_command_without_an_address_says_that_it_listens_on_all_networks_and_how_to_turn_that_off()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var host = new NetworkHost();
        using var ann = new Person(host);
        var process = ann.Start("serve");
        await using var serving = new Running(process);

        var said = new StringBuilder();
        while (await process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken) is { } line && !line.StartsWith("0 objects", StringComparison.Ordinal))
            said.AppendLine(line);

        Assert.Contains("all networks of this machine: it listens on port 24843", $"{said}", StringComparison.Ordinal);
        Assert.Contains("--no-lan", $"{said}", StringComparison.Ordinal);
    }

    // With these, whatever waits for one of them never happens here.
    private const string NoTimers =
        """
        hhs.transport.keep-alive = 1h
        hhs.mesh { redial-min = 1h, redial-max = 1h, ping-every = 1h, ping-timeout = 1h, offer-again-every = 1h }
        hhs.discovery { discover-every = 1h, discover-max = 1h, explore-every = 1h, explore-max = 1h, redial-min = 1h, redial-max = 1h }
        """;

    /// <summary>Somebody with a host and a data folder of his own, who types commands there.</summary>
    private sealed class Person(NetworkHost host) : IDisposable
    {
        private readonly string _folder = Directory.CreateTempSubdirectory("hhs-near-").FullName;

        /// <summary>Runs a command that must succeed; answers the last line that it prints.</summary>
        public async Task<JsonElement> DoAsync(params string[] command)
        {
            await using var running = Begin(command);
            return await running.EndAsync();
        }

        /// <summary>Runs a command that must fail; answers what it says.</summary>
        public async Task<string> FailAsync(params string[] command)
        {
            await using var running = Begin(command);
            return await running.FailAsync();
        }

        public Running Begin(params string[] command) => new(Start([.. command, "--json"]));

        public Process Start(params string[] command)
        {
            string hhs = Path.Combine(AppContext.BaseDirectory, "hhs");
            var start = new ProcessStartInfo("ip", ["netns", "exec", host.Name, hhs, .. command, "--data", _folder])
            {
                RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
            };
            start.Environment["HHS_LAN"] = "on";   // this network is the test's own
            return Process.Start(start)!;
        }

        public void Dispose() => Directory.Delete(_folder, recursive: true);
    }

    private sealed class Running(Process process) : IAsyncDisposable
    {
        private Task<string>? _reading;

        private Task<string> Errors => _reading ??= process.StandardError.ReadToEndAsync();

        /// <summary>Waits until it has written something to standard error. Not together with what reads all of that.</summary>
        public async Task WarnsAsync(string text)
        {
            if (await process.StandardError.FirstLineAsync(line => line.Contains(text, StringComparison.Ordinal)) is null)
                throw new InvalidOperationException($"it ended without '{text}'");
        }

        public async Task<JsonElement> UntilAsync(Predicate<JsonElement> isIt)
        {
            _ = Errors;
            string? told = await process.StandardOutput.FirstLineAsync(line => isIt(JsonElement.Parse(line)));
            return JsonElement.Parse(told ?? throw new InvalidOperationException(await Errors));
        }

        public async Task<JsonElement> EndAsync()
        {
            _ = Errors;
            string output = await process.StandardOutput.ReadToEndAsync(Cancel);
            await process.WaitForExitAsync(Cancel);
            Assert.True(process.ExitCode == 0, await Errors);
            return JsonElement.Parse(output.Split('\n', StringSplitOptions.RemoveEmptyEntries)[^1]);
        }

        public async Task<string> FailAsync()
        {
            _ = Errors;
            await process.StandardOutput.ReadToEndAsync(Cancel);
            await process.WaitForExitAsync(Cancel);
            Assert.NotEqual(0, process.ExitCode);
            return await Errors;
        }

        /// <summary>Ends it; answers what it has written to standard error.</summary>
        public async Task<string> StopAsync()
        {
            process.Kill();
            return await Errors;
        }

        public async ValueTask DisposeAsync()
        {
            if (!process.HasExited) process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        private static CancellationToken Cancel => TestContext.Current.CancellationToken;
    }
}

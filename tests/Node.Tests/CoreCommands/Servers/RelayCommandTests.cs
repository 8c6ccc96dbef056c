using System.Text.Json;
using Hhs.Actors.Tests;

namespace Hhs.Node.Tests.Commands;

[Trait("Category", "Long")]
public sealed class RelayCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_peers_exchange_a_set_through_a_relay_that_is_killed_and_restarted_in_between()
    {
        using DataFolder relay = new(), alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s", "--seed", "s");
        await alice.HhsAsync("add", "s", "bread");
        string address, port;
        await using (var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--health", "0", "--objects-max", "10", "--bytes-max", "1GiB", "--json"))
        {
            address = Address(await relaying.LineWithAsync("listening"));
            port = address.Split('@')[1];
            await using var serving = alice.StartHere("serve", "--peer", address, "--json");
            while ((await relay.HhsAsync("log", id, "--json")).Json.Count < 2) { }   // the running relay answers
            relaying.Kill();
            await relaying.EndAsync();
            Assert.Equal(0, await serving.StopAsync());
        }
        await using var again = relay.Start("relay", "--listen", port, "--json");
        await again.LineWithAsync("listening");
        var joined = await bob.HhsAsync("join", id, "--peer", address, "--name", "copy", "--until-synced", "--json");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Contains("bread", (await bob.HhsAsync("show", "copy")).Output, StringComparison.Ordinal);
        again.Signal("INT");
        Assert.Equal(0, await again.EndAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("--objects-max", "1", "the relay has reached its number of objects")]
    [InlineData("--object-bytes-max", "1KiB", "the relay does not sync 1 of its objects")]
    public async Task A_relay_that_has_reached_a_quota_is_degraded(string option, string limit, string reason)
    {
        using DataFolder relay = new(), alice = new();
        using var http = new HttpClient();
        await alice.CreateSetAsync("s", "--seed", "s");
        await alice.HhsAsync("add", "s", new string('x', 4000));
        await using var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--health", "0", option, limit, "--json");
        string listening = await relaying.LineWithAsync("listening");
        var ready = new Uri($"{JsonElement.Parse(listening).GetProperty("health").GetString()}/health/ready");
        Assert.Equal("ready\n", await http.GetStringAsync(ready));

        await using var serving = alice.StartHere("serve", "--peer", Address(listening));
        await Eventually.Holds(async () => (await http.GetStringAsync(ready)).StartsWith($"degraded: {reason}", StringComparison.Ordinal), "it is degraded");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_relay_reports_its_limit_to_the_sending_device_a_joining_device_and_the_operator()
    {
        using DataFolder relay = new(), alice = new();
        await alice.CreateSetAsync("small", "--seed", "small");
        await alice.CreateSetAsync("large", "--seed", "large");
        await alice.HhsAsync("add", "large", "bread");
        string key = (await alice.HhsAsync("id", "--json")).Json[0].GetProperty("keyId").GetString()!;
        await using (var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--objects-max", "1", "--json"))
        {
            string address = Address(await relaying.LineWithAsync("listening"));
            await using var serving = alice.StartHere("serve", "--peer", address, "--json");
            await serving.LineWithAsync("listening");
            while (!(await alice.HhsAsync("peers")).Output.Contains("no room for large: the relay has reached", StringComparison.Ordinal)) { }
            while ((await relay.HhsAsync("relay", "list", "--json")).Json[0].GetProperty("bytes").GetInt64() == 0) { }
            Assert.Matches(@" 1 .* now +refused .* by --objects-max", (await relay.HhsAsync("relay", "list")).Output);

            using var bob = new DataFolder();
            string[] join = ["join", new string('A', 43) + "=", "--peer", address, "--until-synced", "--timeout", "1"];
            var joined = await bob.HhsAsync(join);
            while (!joined.Errors.Contains("has no room for it", StringComparison.Ordinal)) joined = await bob.HhsAsync(join);   // its answer came too late
            Assert.Equal(3, joined.Code);
            Assert.Equal(0, await serving.StopAsync());
            Assert.Equal(0, await relaying.StopAsync());
        }
        var use = (await relay.HhsAsync("relay", "list", "--json")).Json.Single();
        Assert.Equal((key, 1), (use.GetProperty("keyId").GetString(), use.GetProperty("objects").GetInt32()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_prints_at_startup_whether_it_stores_for_everyone_or_only_for_allowed_keys()
    {
        using var data = new DataFolder();
        foreach (var (allow, said) in new[] { (Array.Empty<string>(), "everyone"), (["--allow", new string('A', 43) + "="], "1 key") })
        {
            await using var relaying = data.Start(["relay", "--listen", "ws://127.0.0.1:0", .. allow]);
            Assert.Contains(said, await relaying.LineWithAsync("storing"), StringComparison.Ordinal);
            relaying.Signal("TERM");
            Assert.Equal(0, await relaying.EndAsync());
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("hhs.sync.patience = 2s", " 256 devices")]
    [InlineData("hhs.sync.peers-max = 64", " 64 devices")]
    public async Task A_relay_has_slots_for_a_large_group_unless_its_settings_give_a_number(string settings, string said)
    {
        using var data = new DataFolder();
        string file = data.Write("relay.conf", settings);

        await using var relaying = data.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--config", file);

        Assert.Contains(said, await relaying.LineWithAsync("peers-max"), StringComparison.Ordinal);
        Assert.Equal(0, await relaying.StopAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false, 3)]
    [InlineData(true, 0)]
    public async Task A_relay_serves_a_peer_outside_its_allow_list_only_with_the_serve_all_option(bool serveAll, int code)
    {
        using DataFolder relay = new(), alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s", "--seed", "s");
        string key = (await alice.HhsAsync("id", "--json")).Json[0].GetProperty("keyId").GetString()!;
        await using var relaying = relay.StartHere(["relay", "--listen", "ws://127.0.0.1:0", "--allow", key, "--json", .. serveAll ? ["--serve-all"] : Array.Empty<string>()]);
        string address = Address(await relaying.LineWithAsync("listening"));
        await using var serving = alice.StartHere("serve", "--peer", address, "--json");
        while ((await relay.HhsAsync("log", id, "--json")).Json.Count < 1) { }   // the running relay answers
        var joined = await bob.HhsAsync("join", id, "--peer", address, "--until-synced", "--timeout", serveAll ? "300" : "1");
        Assert.True(joined.Code == code, joined.Errors);

        if (!serveAll) return;

        // Served is not hosted for.
        string his = await bob.CreateSetAsync("his", "--seed", "his");
        await using var alsoServing = bob.StartHere("serve", "--peer", address, "--json");
        await alice.HhsAsync("add", "s", "bread");
        while ((await relay.HhsAsync("log", id, "--json")).Json.Count < 2) { }
        Assert.Equal(3, (await relay.HhsAsync("log", his)).Code);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("--listen", "--tracker", "ws://127.0.0.1:1")]
    [InlineData("'nobody' is not a key id", "--listen", "ws://127.0.0.1:0", "--allow", "nobody")]
    [InlineData("--bytes-max must be a size such as", "--listen", "ws://127.0.0.1:0", "--bytes-max", "much")]
    [InlineData("--bytes-max must be a size such as", "--listen", "ws://127.0.0.1:0", "--bytes-max", "99999999TiB")]
    [InlineData("--objects-max must be a whole number", "--listen", "ws://127.0.0.1:0", "--objects-max", "0")]
    [InlineData("--retain must be a whole number", "--listen", "ws://127.0.0.1:0", "--retain", "1.5")]
    public async Task Invalid_relay_options_are_refused_with_the_expected_form(string said, params string[] arguments)
    {
        using var data = new DataFolder();
        var outcome = await data.HhsAsync(["relay", .. arguments]);
        Assert.Equal(2, outcome.Code);
        Assert.Contains(said, outcome.Errors, StringComparison.Ordinal);
    }

    private static string Address(string line) => JsonDocument.Parse(line).RootElement.GetProperty("addresses")[0].GetString()!;
}

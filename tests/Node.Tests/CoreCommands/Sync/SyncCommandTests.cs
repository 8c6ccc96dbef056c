using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Node.Tests.Commands;

/// <summary><c>hhs sync</c> and <c>hhs create map</c>.</summary>
public sealed class SyncCommandTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task All_objects_are_synced_with_the_peers_that_they_came_from_also_beside_a_running_node()
    {
        using DataFolder ann = new(), bob = new(), cid = new();
        await using var anns = await ServeAsync(ann, bob, "shopping", "chores");
        await using var cids = await ServeAsync(cid, bob, "films");
        await bob.CreateSetAsync("mine");
        await DoAsync(ann, "add", "shopping", "bread");
        await DoAsync(bob, "add", "films", "Metropolis");
        await DoAsync(bob, "add", "chores", "--file", bob.Write("plan.txt", "sweep"));

        var synced = await DoAsync(bob, "sync", "--json");
        Assert.Equal(["chores", "films", "shopping"], synced.Json.Select(line => line.GetProperty("name").GetString()).Order(StringComparer.Ordinal));
        Assert.All(synced.Json, line => Assert.Equal("synced", line.GetProperty("event").GetString()));
        Assert.Contains("kept on this device: mine.", synced.Errors, StringComparison.Ordinal);
        Assert.Contains("bread", (await DoAsync(bob, "show", "shopping")).Output, StringComparison.Ordinal);
        Assert.Contains("Metropolis", (await DoAsync(cid, "show", "films")).Output, StringComparison.Ordinal);
        Assert.StartsWith("here:", (await DoAsync(ann, "fetch", "chores", "--all")).Output, StringComparison.Ordinal);

        await using var bobs = bob.StartHere("serve", "--listen", "ws://127.0.0.1:0");
        await bobs.LineWithAsync("listening");
        await DoAsync(bob, "add", "shopping", "milk");
        Assert.Equal("synced shopping: 3 entries", (await DoAsync(bob, "sync", "shopping")).Output.Trim());
        Assert.Contains("milk", (await DoAsync(ann, "show", "shopping")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_the_sync_command_a_failed_object_sets_the_exit_code_and_does_not_stop_the_other_objects_from_syncing()
    {
        using DataFolder ann = new(), bob = new();
        await using var other = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var notes = ContentHash.Parse($"{await bob.CreateSetAsync("notes")}");
        Assert.True(PeerAddress.TryParse($"{notes}@{other.Address().Endpoint}", out var wrongKey, out string why), why);

        // A join would remember this peer only if it opened the set before the peer proved another key.
        using (var store = SqliteJournal.Open(bob.Store)) new StoredInviters(store).Add(notes, "", [wrongKey], [], notes);
        await using var anns = await ServeAsync(ann, bob, "shopping");

        var outcome = await bob.HhsAsync("sync", "notes", "shopping");
        Assert.Equal((ExitCode.Network, "synced shopping: 1 entries"), (outcome.Code, outcome.Output.Trim()));
        Assert.Contains("notes: the peer at", outcome.Errors, StringComparison.Ordinal);
        Assert.Contains("not synced: notes", outcome.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_given_to_the_sync_command_is_remembered_only_for_the_objects_that_it_has()
    {
        using var ann = new DataFolder();
        await using var peer = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await peer.FollowAsync(ContentHash.Parse(await ann.CreateSetAsync("shopping")));
        await ann.CreateSetAsync("mine");
        Assert.Equal(ExitCode.BadInput, (await ann.HhsAsync("sync", "mine")).Code);
        Assert.Equal(ExitCode.NotFound, (await ann.HhsAsync("sync", "unknown")).Code);

        await DoAsync(ann, "sync", "shopping", "--peer", $"{peer.Address()}");
        Assert.Equal(ExitCode.NotFound, (await ann.HhsAsync("sync", "mine", "--peer", $"{peer.Address()}", "--timeout", "1")).Code);
        var again = await ann.HhsAsync("sync");
        Assert.Equal((ExitCode.BadInput, "synced shopping: 1 entries"), (again.Code, again.Output.Trim()));
        Assert.Contains("mine: no peer is known", again.Errors, StringComparison.Ordinal);

        await using var endless = ann.StartHere("sync", "--peer", $"{peer.Address()}", "--timeout", "3600");
        await endless.LineWithAsync("synced shopping");
        Assert.Equal(ExitCode.Interrupted, await endless.StopAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sync_sends_an_unencrypted_object_only_if_it_is_named_shared_or_seeded()
    {
        using var eve = new DataFolder();
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        string address = $"{relay.Address()}";
        await eve.CreateSetAsync("diary");
        var alone = await eve.HhsAsync("sync", "--peer", address);
        Assert.Equal(ExitCode.NotFound, alone.Code);
        Assert.Contains("kept on this device: diary.", alone.Errors, StringComparison.Ordinal);

        string[] sent = [await eve.CreateSetAsync("named"), await eve.CreateSetAsync("shared"), await eve.CreateSetAsync("seeded", "--seed", "ours")];
        await DoAsync(eve, "share", "shared", "--peer", address);
        await DoAsync(eve, "sync", "named", "--peer", address);
        Assert.Equal(3, (await DoAsync(eve, "sync", "--peer", address, "--json")).Json.Count);
        Assert.Equivalent(sent, (await relay.Peers.HostedAsync()).Select(hosted => $"{hosted.Id}"), strict: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sync_fails_if_the_relay_declines_an_attachment()
    {
        using DataFolder ann = new(), server = new();
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--bytes-max", "1MiB", "--json");
        string address = Groups.Club.AddressIn(await relay.LineWithAsync("listening"));
        await ann.CreateSetAsync("plants");
        await DoAsync(ann, "add", "plants", "--file", ann.Write("fern.txt", new('x', 2_000_000)));

        var outcome = await ann.HhsAsync("sync", "plants", "--peer", address, "--timeout", "300", "--json");

        Assert.Equal((ExitCode.Failed, "unconfirmed"), (outcome.Code, outcome.Json[0].GetProperty("event").GetString()));
        Assert.Contains("1 attachment stayed here, since a relay has no room", outcome.Errors, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_map_created_on_the_command_line_accepts_cells_and_imports_and_opens_in_an_app(bool isPrivate)
    {
        using var data = new DataFolder();
        await DoAsync(data, ["create", "map", "todos", .. isPrivate ? ["--private"] : (string[])[]]);
        await DoAsync(data, "set", "todos", "milk", "text", "oat milk");
        await DoAsync(data, "import", data.Write("todos.csv", "key,text\nbread,rye\n"));
        Assert.Contains("2 items", (await DoAsync(data, "show", "todos")).Output, StringComparison.Ordinal);

        await using var app = await HhsNode.StartAsync(new() { DataDirectory = data.Path });
        var todos = await (await app.MapAsync<Dictionary<string, string>>("todos")).ToDictionaryAsync();
        Assert.Equal(("oat milk", "rye"), (todos["milk"]["text"], todos["bread"]["text"]));
    }

    // The owner creates sets and serves them, and the guest joins each.
    private static async Task<InProcess.Ongoing> ServeAsync(DataFolder owner, DataFolder guest, params string[] names)
    {
        foreach (string name in names) await owner.CreateSetAsync(name);
        var serving = owner.StartHere("serve", "--listen", "ws://127.0.0.1:0");
        await serving.LineWithAsync("listening");
        foreach (string name in names) await DoAsync(guest, "join", (await DoAsync(owner, "share", name)).Output.Trim(), "--name", name, "--until-synced");
        return serving;
    }

    private static async Task<HhsProcess.Outcome> DoAsync(DataFolder data, params string[] arguments)
    {
        var outcome = await data.HhsAsync(arguments);
        Assert.True(outcome.Code == 0, $"{string.Join(' ', arguments)}: {outcome.Errors}");
        return outcome;
    }
}

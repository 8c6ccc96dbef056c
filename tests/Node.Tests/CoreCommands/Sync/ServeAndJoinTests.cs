using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;

namespace Hhs.Node.Tests.Commands;

public sealed class ServeAndJoinTests
{
    private static readonly HttpClient Http = new();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_join_command_downloads_a_whole_set_from_a_serving_node_by_its_id()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s");
        await alice.HhsAsync(["add", "s", .. Enumerable.Range(0, 200).Select(i => $"item {i}")]);
        await using var serving = alice.Start("serve", "--listen", "ws://127.0.0.1:0", "--health", "0", "--json");
        var listening = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement;
        string address = listening.GetProperty("addresses")[0].GetString()!;
        string health = listening.GetProperty("health").GetString()!;

        var joined = await bob.HhsAsync("join", id, "--peer", address, "--name", "copy", "--until-synced", "--json");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Equal(201, joined.Json[^1].GetProperty("entries").GetInt32());
        Assert.Equal(200, (await bob.HhsAsync("show", "copy", "--json")).Json[0].GetProperty("elements").GetArrayLength());

        var cancel = TestContext.Current.CancellationToken;
        Assert.Equal("live\n", await Http.GetStringAsync($"{health}/health/live", cancel));
        Assert.Equal("ready\n", await Http.GetStringAsync($"{health}/health/ready", cancel));
        Assert.Contains("# TYPE hhs_sessions_open gauge", await Http.GetStringAsync($"{health}/metrics", cancel));

        // A web page whose name leads to 127.0.0.1 reads nothing.
        foreach (var (host, status) in new[] { ("page.example:80", HttpStatusCode.Forbidden), ("localhost", HttpStatusCode.OK), ("[::1]:80", HttpStatusCode.OK) })
        {
            using var asked = await Http.SendAsync(new(HttpMethod.Get, $"{health}/metrics") { Headers = { Host = host } }, cancel);
            Assert.Equal(status, asked.StatusCode);
        }

        // Nobody there has this one.
        string unknown = listening.GetProperty("keyId").GetString()!;
        var missing = await bob.HhsAsync("join", unknown, "--peer", address, "--timeout", "2");
        Assert.True(missing.Code == 3, missing.Errors);

        // The right place, another key.
        string wrong = $"{id}@{address.Split('@')[1]}";
        var refused = await bob.HhsAsync("join", unknown, "--peer", wrong);
        Assert.True(refused.Code == 5, refused.Errors);
        Assert.Contains("proved another key", refused.Errors);

        serving.Signal("INT");
        Assert.Equal(0, await serving.EndAsync());
    }

    [Theory(Timeout = Hang.Test), InlineData("received: 2 entries"), InlineData("\"event\":\"unconfirmed\"", "--json"), Trait("Category", "Long")]
    public async Task The_join_command_does_not_report_synced_if_no_peer_confirms_the_local_changes(string says, params string[] options)
    {
        using var data = new DataFolder();
        string team = (await data.HhsAsync("create", "caps", "team", "--cap", "write", "--json")).Json[0].GetProperty("id").GetString()!;
        string id = await data.CreateSetAsync("s", "--caps", "team", "--require", "add=write");
        await data.HhsAsync("add", "s", "bread");
        // The peer never gets the permissions, so it cannot take the write.
        await using var peer = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await peer.FollowAsync(ContentHash.Parse(team));
        peer.Peers.SetMode(ContentHash.Parse(team), TopicMode.Dormant);
        await peer.FollowAsync(ContentHash.Parse(id));

        // On a busy machine the time can be over before the peer has answered: that is another failure.
        await Eventually.Holds(async () =>
        {
            var joined = await data.HhsAsync(["join", "s", "--peer", $"{peer.Address()}", "--until-synced", "--timeout", "2", .. options]);
            Assert.DoesNotContain("synced", joined.Output, StringComparison.Ordinal);
            if (!joined.Errors.Contains("no connected peer has confirmed your changes", StringComparison.Ordinal)) return false;
            Assert.Equal(6, joined.Code);
            Assert.Contains(says, joined.Output, StringComparison.Ordinal);
            return true;
        }, "the peer has answered");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_serve_command_prints_the_numbers_of_peers_and_entries_when_they_change()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s");
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await serving.LineWithAsync("\"peers\":0");
        await using (bob.Start("join", id, "--peer", address)) await serving.LineWithAsync("\"peers\":1");
        await serving.LineWithAsync("\"peers\":0");
        await alice.HhsAsync("add", "s", "bread");
        await serving.LineWithAsync("\"entries\":2");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Joining_with_the_until_synced_option_waits_for_a_peer_that_pauses_during_the_transfer()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s");
        var random = new Random(1);   // what repeats itself travels in a few bytes, and the link would never pause
        await alice.HhsAsync(["add", "s", .. Enumerable.Range(0, 400).Select(_ => Convert.ToBase64String(Bytes(random, 600)))]);
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await using var link = new SlowLink(new Uri(address.Split('@')[1]).Port, bytesBefore: 150_000, pause: TimeSpan.FromSeconds(3));

        var joined = await bob.HhsAsync("join", id, "--peer", $"{address.Split('@')[0]}@ws://127.0.0.1:{link.Port}", "--until-synced", "--json");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.True(link.HasPaused);
        Assert.Equal(401, joined.Json[^1].GetProperty("entries").GetInt32());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Joining_with_the_until_synced_option_fails_if_the_peers_lack_the_object_or_are_unreachable()
    {
        using DataFolder alice = new(), bob = new();
        await alice.CreateSetAsync("another");
        string id = await bob.CreateSetAsync("s");
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        var alone = await bob.HhsAsync("join", id, "--peer", address, "--until-synced", "--timeout", "1");
        Assert.True(alone.Code == 3, $"{alone.Code} {alone.Errors}");
        Assert.Contains("no connected peer has object", alone.Errors);
        var nobody = await bob.HhsAsync("join", id, "--peer", $"{id}@ws://127.0.0.1:1", "--until-synced", "--timeout", "1");
        Assert.True(nobody.Code == 5, $"{nobody.Code} {nobody.Errors}");
        Assert.Contains("no peer could be reached within 1 s", nobody.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unreachable_peer_gives_the_network_exit_code()
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync("s");
        using var other = new DataFolder();
        var outcome = await other.HhsAsync("join", id, "--peer", $"{id}@ws://127.0.0.1:1", "--timeout", "1");
        Assert.Equal(5, outcome.Code);
        Assert.Contains("could be reached", outcome.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Joining_a_local_object_by_name_syncs_it_with_the_peer_that_it_came_from()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s");
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.Equal(0, (await bob.HhsAsync("join", id, "--peer", address, "--name", "shopping list", "--until-synced")).Code);
        Assert.Equal(0, (await alice.HhsAsync("add", "s", "bread")).Code);
        Assert.Equal(0, (await bob.HhsAsync("add", "shopping list", "milk")).Code);
        var joined = await bob.HhsAsync("join", "shopping list", "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Contains("bread", (await bob.HhsAsync("show", "shopping list")).Output);
        Assert.Contains("milk", (await alice.HhsAsync("show", "s")).Output);

        var own = await bob.CreateSetAsync("own");
        var nobody = await bob.HhsAsync("join", "own");
        Assert.Equal(2, nobody.Code);
        Assert.Contains("there is no peer to ask", nobody.Errors);
        Assert.Equal(2, (await bob.HhsAsync("join", "another")).Code);
    }

    [Fact]
    public void The_progress_line_distinguishes_a_peer_that_is_still_sending_from_a_stalled_one()
    {
        using var line = new SyncProgressLine(new(json: false));
        Assert.Contains("still sending", line.DescribeWait(new(Peers: 1, Unheard: 0, Behind: 1, Waiting: 0, IsUnderWay: true)), StringComparison.Ordinal);
        Assert.Contains("does not send what it announces", line.DescribeWait(new(Peers: 1, Unheard: 0, Behind: 1, Waiting: 0, IsUnderWay: false)), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task SIGTERM_stops_a_serving_node_cleanly_and_frees_its_store()
    {
        using var data = new DataFolder();
        await using var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await serving.LineWithAsync("listening");
        serving.Signal("TERM");
        Assert.Equal(0, await serving.EndAsync());
        Assert.Equal(0, (await data.HhsAsync("list")).Code);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Ctrl_C_ends_a_running_command_with_exit_code_130()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var adding = data.Start("add", "s", "first", "--stdin");
        await adding.LineWithAsync("first");
        adding.Signal("INT");
        Assert.Equal(130, await adding.EndAsync());
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Ctrl_C_ends_a_command_that_waits_for_a_file()
    {
        Platform.NeedsUnix("mkfifo");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        string pipe = Path.Combine(data.Path, "pipe");
        using (var make = Process.Start("mkfifo", [pipe])) await make.WaitForExitAsync(TestContext.Current.CancellationToken);
        await using var showing = data.Start("show", "s", "--config", pipe);
        await using var silent = await Task.Run(() => new FileStream(pipe, FileMode.Open, FileAccess.Write));   // waits for whoever reads
        showing.Signal("INT");
        Assert.Equal((ExitCode.Interrupted, "hhs: interrupted"), (await showing.EndAsync(), showing.Errors.Trim()));
    }

    private static byte[] Bytes(Random random, int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}

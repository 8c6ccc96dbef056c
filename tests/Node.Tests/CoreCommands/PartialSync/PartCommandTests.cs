using System.Text.Json;

namespace Hhs.Node.Tests.Commands.Parts;

/// <summary>Parts of objects as people take, read, write and drop them.</summary>
public sealed class PartCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_with_the_last_records_of_a_log_is_written_offline_and_synced_later()
    {
        using DataFolder alice = new(), bob = new();
        string id = await CreateLogAsync(alice, 50);
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        string address = listening.RootElement.GetProperty("addresses")[0].GetString()!;

        var joined = await bob.HhsAsync("join", id, "--peer", address, "--part", "last 10", "--name", "d", "--until-synced", "--json");
        Assert.True(joined.Code == 0, joined.Errors);
        var part = joined.Json.Single(line => line.GetProperty("event").GetString() == "opened").GetProperty("part");
        Assert.Equal(("last 10", address.Split('@')[0]), (part.GetProperty("holds").GetString(), part.GetProperty("claimedBy").GetString()));
        Assert.Equal(51, joined.Json[^1].GetProperty("entries").GetInt32());

        var shown = await bob.HhsAsync("show", "d");
        Assert.True(shown.Code == 0, shown.Errors);
        Assert.Contains("49      record 49", shown.Output);
        Assert.DoesNotContain("record 39", shown.Output);
        Assert.Contains("10 of 50 records", shown.Output);
        Assert.Contains("partial copy: last 10, from a snapshot signed by ", shown.Output);
        Assert.Contains("last 10", (await bob.HhsAsync("list")).Output);
        Assert.Equal("last 10", (await bob.HhsAsync("list", "--json")).Json[0].GetProperty("part").GetString());
        Assert.Equal(1, (await bob.HhsAsync("log", "d")).Code);

        Assert.Equal(0, (await bob.HhsAsync("add", "d", "offline")).Code);
        Assert.Equal(1, (await bob.HhsAsync("show", id, "--json")).Json[0].GetProperty("part").GetProperty("unconfirmed").GetInt32());
        var kept = await bob.HhsAsync("drop", "d");
        Assert.Equal(1, kept.Code);
        Assert.Contains("--lose-changes", kept.Errors);

        var again = await bob.HhsAsync("join", id, "--peer", address, "--until-synced");
        Assert.True(again is { Code: 0, Errors: "" }, again.Errors);
        Assert.Equal(0, (await bob.HhsAsync("show", id, "--json")).Json[0].GetProperty("part").GetProperty("unconfirmed").GetInt32());
        Assert.Contains("offline", (await alice.HhsAsync("show", "diary")).Output);

        Assert.Equal(0, (await bob.HhsAsync("drop", id[..8])).Code);
        var twice = await bob.HhsAsync("drop", "d");
        Assert.Equal((3, true), (twice.Code, twice.Errors.Contains("only the name", StringComparison.Ordinal)));
        Assert.Equal(0, (await bob.HhsAsync("drop", "d", "--whole")).Code);
        Assert.DoesNotContain(id, (await bob.HhsAsync("list")).Output);
        var whole = await bob.HhsAsync("join", id, "--peer", address, "--until-synced");
        Assert.True(whole.Code == 0, whole.Errors);
        Assert.Contains("51 records", (await bob.HhsAsync("show", id)).Output);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Joining_with_the_state_first_option_opens_a_snapshot_and_ends_with_the_full_history()
    {
        using DataFolder alice = new(), bob = new();
        string id = await CreateLogAsync(alice, 50);
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        string address = listening.RootElement.GetProperty("addresses")[0].GetString()!;

        Assert.Equal(2, (await bob.HhsAsync("join", id, "--peer", address, "--state-first", "--part", "last 10")).Code);
        var joined = await bob.HhsAsync("join", id, "--peer", address, "--state-first", "--name", "d", "--until-synced", "--json");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Equal("all", joined.Json.Single(line => line.GetProperty("event").GetString() == "opened").GetProperty("part").GetProperty("holds").GetString());
        Assert.Equal(51, joined.Json[^1].GetProperty("entries").GetInt32());
        Assert.Equal(0, (await bob.HhsAsync("log", "d")).Code);
        Assert.DoesNotContain("part", (await bob.HhsAsync("show", "d")).Output);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_map_is_joined_by_invitation_and_commands_say_that_the_other_items_are_not_here()
    {
        using DataFolder alice = new(), bob = new();
        string rows = alice.Write("people.csv", "key,town\n" + string.Join('\n', Enumerable.Range(0, 26).Select(i => $"{(char)('a' + i)}nn,town {i}")) + "\n");
        var imported = await alice.HhsAsync("import", rows);
        Assert.True(imported.Code == 0, imported.Errors);
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        string invitation = (await alice.HhsAsync("share", "people", "--json")).Json[0].GetProperty("invitation").GetString()!;

        var unfit = await bob.HhsAsync("join", invitation, "--part", "element x");
        Assert.Equal(1, unfit.Code);
        Assert.Contains("'items a..f'", unfit.Errors);

        // The running node is asked, as by somebody who uses an app.
        await using var running = bob.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await running.LineWithAsync("listening");
        var joined = await bob.HhsAsync("join", invitation, "--part", "items a..c", "--name", "people", "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        await running.LineWithAsync("\"parts\":1");
        var shown = await bob.HhsAsync("show", "people");
        Assert.Contains("cnn", shown.Output);
        Assert.DoesNotContain("dnn", shown.Output);
        Assert.Contains("The rest of the object is not here.", shown.Output);
        await TypeCommandsTests.Fails(bob, Hhs.Node.ExitCode.Refused, "only a part of the object is here, and not its history", "history", "people");
        var exported = await bob.HhsAsync("export", "people");
        Assert.Contains("bnn", exported.Output);
        Assert.Contains("only a part of the object is exported", exported.Errors);
        var outside = await bob.HhsAsync("set", "people", "znn/town", "here");
        Assert.Equal(1, outside.Code);
        Assert.Contains("items a..c", outside.Errors);
        var shared = await bob.HhsAsync("share", "people");
        Assert.Equal(1, shared.Code);
        Assert.Contains("this is a partial copy", shared.Errors);

        // Another part takes its place.
        var more = await bob.HhsAsync("join", invitation, "--part", "item dnn", "--part", "items a..c", "--part", "item ann", "--until-synced");
        Assert.True(more.Code == 0, more.Errors);
        Assert.Contains("dnn", (await bob.HhsAsync("show", "people")).Output);
        Assert.Equal(1, (await bob.HhsAsync("join", invitation, "--part", "element x")).Code);
        Assert.Contains("partial copy: item dnn, items a..c", (await bob.HhsAsync("show", "people")).Output);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_snapshot_from_an_untrusted_peer_is_not_used_and_the_message_names_the_key_to_trust()
    {
        using DataFolder tracking = new(), alice = new(), bob = new();
        string id = await CreateLogAsync(alice, 3);
        await using var tracker = tracking.StartHere("tracker", "--listen", "ws://127.0.0.1:0", "--json");
        using var shown = JsonDocument.Parse(await tracker.LineWithAsync("tracking"));
        string address = shown.RootElement.GetProperty("addresses")[0].GetString()!;
        await TypeCommandsTests.Do(alice, "share", id, "--tracker", address);
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--tracker", address, "--json");
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        string key = listening.RootElement.GetProperty("keyId").GetString()!;

        await using (var doubting = bob.Start("join", id, "--tracker", address, "--part", "last 2", "--timeout", $"{Hang.Wait.TotalSeconds}"))
        {
            await doubting.ErrorWithAsync($"--trust {key}");
            doubting.Signal("INT");
            Assert.Equal(130, await doubting.EndAsync());
        }
        Assert.DoesNotContain(id, (await bob.HhsAsync("list")).Output);
        var joined = await bob.HhsAsync("join", id, "--tracker", address, "--part", "last 2", "--trust", key, "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Contains("2 of 3 records", (await bob.HhsAsync("show", id)).Output);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_shows_a_nested_object_as_not_here()
    {
        using DataFolder alice = new(), bob = new();
        string id = (await alice.HhsAsync("create", "record", "page", "--json")).Json[0].GetProperty("id").GetString()!;
        Assert.Equal(0, (await alice.HhsAsync("set", "page", "title", "Home")).Code);
        Assert.Equal(0, (await alice.HhsAsync("add", "page", "visits=counter")).Code);
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        var joined = await bob.HhsAsync("join", id, "--peer", listening.RootElement.GetProperty("addresses")[0].GetString()!, "--part", "fields t..", "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        var shown = await bob.HhsAsync("show", id);
        Assert.True(shown.Code == 0, shown.Errors);
        Assert.Contains("Home", shown.Output);
        Assert.Contains("(not here: ", shown.Output);
        Assert.Equal(0, (await bob.HhsAsync("show", id, "--json")).Code);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_partial_copy_comes_with_its_permissions_object_and_is_read_and_written_offline()
    {
        using DataFolder alice = new(), bob = new();
        var own = (await bob.HhsAsync("id", "--json")).Json[0];
        Assert.Equal(0, (await alice.HhsAsync("create", "caps", "team", "--cap", "write")).Code);
        string id = (await alice.HhsAsync("create", "record", "notes", "--caps", "team", "--require", "set=write", "--json")).Json[0].GetProperty("id").GetString()!;
        foreach (string[] step in (string[][])[["permissions", "enroll", "team", own.GetProperty("publicKey").GetString()!], ["permissions", "grant", "team", own.GetProperty("keyId").GetString()!, "write"], ["permissions", "advance", "notes"]])
            Assert.Equal(0, (await alice.HhsAsync(step)).Code);
        await using (var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            var joined = await bob.HhsAsync("join", id, "--peer", await AddressOf(serving), "--part", "fields a..f", "--name", "notes", "--until-synced");
            Assert.True(joined.Code == 0, joined.Errors);
        }
        var written = await bob.HhsAsync("set", "notes", "a", "offline");
        Assert.True(written.Code == 0, written.Errors);
        Assert.Contains("offline", (await bob.HhsAsync("show", "notes")).Output);
        await using (var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json")) Assert.Equal(0, (await bob.HhsAsync("join", "notes", "--peer", await AddressOf(serving), "--until-synced")).Code);
        Assert.Contains("offline", (await alice.HhsAsync("show", "notes")).Output);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_partial_copy_is_updated_from_another_peer_that_a_later_join_names()
    {
        using DataFolder alice = new(), bob = new(), carol = new();
        string id = (await alice.HhsAsync("create", "record", "notes", "--json")).Json[0].GetProperty("id").GetString()!;
        await alice.HhsAsync("set", "notes", "a", "old");
        await using (var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json")) Assert.Equal(0, (await bob.HhsAsync("join", id, "--peer", await AddressOf(serving), "--until-synced")).Code);
        await using (var serving = bob.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json"))
            Assert.Equal(0, (await carol.HhsAsync("join", id, "--peer", await AddressOf(serving), "--part", "fields a..f", "--name", "notes", "--until-synced")).Code);
        await alice.HhsAsync("set", "notes", "a", "new");
        await using var last = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = await AddressOf(last);
        var joined = await carol.HhsAsync("join", "notes", "--peer", address, "--until-synced");
        Assert.True(joined.Code == 0, joined.Errors);
        Assert.Contains("partial copy: fields a..f", joined.Output);
        Assert.Contains("new", (await carol.HhsAsync("show", "notes")).Output);
    }

    private static async Task<string> AddressOf(InProcess.Ongoing serving)
    {
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        return listening.RootElement.GetProperty("addresses")[0].GetString()!;
    }

    [Theory]
    [InlineData("'last' is not a valid selection", "--part", "last")]
    [InlineData("'last -5' is not a valid selection", "--part", "last 100", "--part", "last -5")]
    [InlineData("--trust is for --part", "--trust", Somebody)]
    [InlineData("'me' is not a key id", "--part", "all", "--trust", "me")]
    [InlineData("'nonsense' is not a key id", "--part", "all", "--trust", "nonsense")]
    public async Task Invalid_partial_copy_or_trust_options_of_the_join_command_are_refused_before_a_store_is_created(string message, params string[] options)
    {
        using var data = new DataFolder();
        var outcome = await data.HhsAsync(["join", Somebody, "--peer", $"{Somebody}@ws://127.0.0.1:1", .. options]);
        Assert.Equal(2, outcome.Code);
        Assert.Contains(message, outcome.Errors);
        Assert.False(File.Exists(data.Store));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_copy_refuses_a_partial_join_and_a_drop_without_the_whole_option()
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync("s");
        var joined = await data.HhsAsync("join", id, "--peer", $"{Somebody}@ws://127.0.0.1:1", "--part", "all");
        Assert.Equal(1, joined.Code);
        Assert.Contains("a full copy is here", joined.Errors);
        var dropped = await data.HhsAsync("drop", "s");
        Assert.Equal(1, dropped.Code);
        Assert.Contains("is a full copy: add --whole", dropped.Errors);
    }

    internal static async Task<string> CreateLogAsync(DataFolder data, int records)
    {
        string id = (await data.HhsAsync("create", "log", "diary", "--json")).Json[0].GetProperty("id").GetString()!;
        var added = await data.HhsAsync(["add", "diary", .. Enumerable.Range(0, records).Select(i => $"record {i}")]);
        Assert.True(added.Code == 0, added.Errors);
        return id;
    }

    private const string Somebody = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
}

using Hhs.Actors.Tests;

namespace Hhs.Node.Tests.Groups;

/// <summary>The commands on groups with several members.</summary>
[Trait("Category", "Long")]
public sealed class SharedGroupTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task With_only_the_relay_running_a_guest_joins_the_first_upload_wins_and_a_removed_member_reads_nothing_new()
    {
        using DataFolder server = new(), ann = new(), bob = new();
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        await ann.FoundAsync("--sealer", Club.AddressIn(await relay.LineWithAsync("listening")));
        await bob.JoinAsync(await ann.InviteAsync());

        var (anns, bobs) = (await ann.BookAsync("a1", "Ann"), await bob.BookAsync("a1", "Bob"));
        Assert.Equal(1, (await bob.StatusAsync()).GetProperty("unsent").GetInt32());
        await bob.JsonAsync("sync");
        Assert.Equal(("live", true), await bob.FateAsync(bobs));
        var rolledBack = await ann.HhsAsync("sync", "club", "--json");
        Assert.Equal((ExitCode.Failed, "rolledBack"), (rolledBack.Code, rolledBack.Json[0].Text("event")));
        var write = Assert.Single(rolledBack.Json[0].GetProperty("rolledBack").EnumerateArray());
        Assert.Equal((anns, "ConditionFails"), (write.Text("entry"), write.Text("reason")));
        Assert.Empty(rolledBack.Errors);   // The sync itself has not failed.
        Assert.Equal(1, (await ann.StatusAsync()).GetProperty("review").GetInt32());
        Assert.Contains("1 write is rolled back", await ann.SaysAsync(0, "group", "status", "club"), StringComparison.Ordinal);
        await ann.JsonAsync("sync", "club");   // A rollback is reported once.
        Assert.Equal(anns, Assert.Single(await ann.JsonAsync("review", "club")).Text("entry"));
        await ann.SaysAsync(ExitCode.Refused, "resolve", "club", anns[..8], "retry");
        await ann.JsonAsync("resolve", "club", anns, "dismiss");
        Assert.Empty(await ann.JsonAsync("review", "club"));

        await ann.JsonAsync("members", "club", "remove", (await bob.StatusAsync()).Text("person"));
        await ann.BookAsync("a2", "Secret");
        await ann.JsonAsync("sync", "club");
        await bob.JsonAsync("sync", "club");
        Assert.Equal("none", (await bob.StatusAsync()).Text("right"));
        Assert.Matches("club +you were removed, by ", await bob.SaysAsync(0, "list"));
        var listed = Assert.Single(await bob.JsonAsync("list"));
        Assert.Equal((await ann.StatusAsync()).Text("person"), listed.GetProperty("ended").Text("by"));
        foreach (var folder in new[] { ann, server }) Assert.DoesNotContain("removed", await folder.SaysAsync(0, "list"), StringComparison.Ordinal);
        Assert.DoesNotContain("Secret", await bob.SaysAsync(0, "show", "club"), StringComparison.Ordinal);
        await bob.SaysAsync(ExitCode.Refused, "tx", "club", "--do", """Seats put a3 {"name":"Bob"}""");

        // The group counts once, with its logs. Each person's home has about 10,000 bytes, and the group's first entry about 7,000.
        var usage = await server.JsonAsync("relay", "list");
        Assert.InRange(usage.Sum(key => key.GetProperty("objects").GetInt32()), 1, 3);
        Assert.InRange(usage.Max(key => key.GetProperty("bytes").GetInt64()), 25_000, 200_000);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sync_does_not_fail_for_a_rollback_that_the_review_has_shown_and_a_later_edit_waits_there_with_both_values()
    {
        using DataFolder server = new(), ann = new(), bob = new();
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await relay.LineWithAsync("listening"));
        await ann.FoundAsync("--sealer", address);
        await bob.JoinAsync(await ann.InviteAsync());
        await ann.BookAsync("a1", "Ann");
        await bob.BookAsync("a1", "Bob");
        await bob.JsonAsync("sync");
        await using (var node = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--peer", address, "--json"))
        {
            await node.LineWithAsync("listening");
            await Eventually.Holds(async () => (await ann.StatusAsync()).GetProperty("review").GetInt32() == 1, "the node has received the rollback");
        }

        Assert.Single(await ann.JsonAsync("review", "club"));

        Assert.Equal("synced", (await ann.JsonAsync("sync", "club"))[0].Text("event"));
        await EditTogetherAsync(ann, bob);
    }

    // Both edit the seat that Bob has won, and Ann syncs last.
    private static async Task EditTogetherAsync(DataFolder ann, DataFolder bob)
    {
        string rules = Club.Rules.Replace("\"add\": {}", "\"add\": {}, \"edit\": {}", StringComparison.Ordinal);
        await ann.JsonAsync("rules", "club", "--set", ann.Write("new.json", rules));
        await ann.JsonAsync("sync", "club");
        await bob.JsonAsync("sync", "club");
        string edit = (await ann.JsonAsync("tx", "club", "--do", """Seats update a1 {"name":"Cleo"}"""))[0].Text("entry");
        await bob.JsonAsync("tx", "club", "--do", """Seats update a1 {"name":"Dan"}""");
        await bob.JsonAsync("sync", "club");

        await ann.SaysAsync(ExitCode.Failed, "sync", "club");

        string review = await ann.SaysAsync(0, "review", "club");
        Assert.Contains("meanwhile. Seats 'a1' has name = Dan, and you wrote Cleo.", review, StringComparison.Ordinal);
        Assert.Contains("a1,Dan", await ann.SaysAsync(0, "export", "club", "--map", "Seats"), StringComparison.Ordinal);
        await ann.JsonAsync("resolve", "club", edit, "retry");
        Assert.Contains("a1,Cleo", await ann.SaysAsync(0, "export", "club", "--map", "Seats"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_running_node_of_a_founder_seals_and_takes_the_commands_for_members()
    {
        using DataFolder ann = new(), bob = new();
        string id = await ann.FoundAsync();
        await using var serving = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await serving.LineWithAsync("listening"));

        string card = (await bob.JsonAsync("id", "--card"))[0].Text("card");
        string person = (await ann.JsonAsync("members", "club", "add", card, "--read"))[0].Text("person");
        await bob.JsonAsync("join", id, "--peer", address, "--name", "club", "--until-synced");
        Assert.Equal("read", (await bob.StatusAsync()).Text("right"));
        await ann.JsonAsync("members", "club", "role", person, "write");
        await bob.JsonAsync("sync");
        Assert.DoesNotContain("removed", await ann.SaysAsync(0, "list"), StringComparison.Ordinal);   // It must leave the logs to the running node.
        string entry = await bob.BookAsync("a1", "Bob");
        await bob.JsonAsync("sync");

        Assert.Equal(("live", true), await bob.FateAsync(entry));
        Assert.Equal(("live", true), await ann.FateAsync(entry));
        await ann.InviteAsync();
        await ann.JsonAsync("members", "club", "close", (await ann.JsonAsync("members", "club"))[^1].Text("link"));
        Assert.Equal(2, (await ann.JsonAsync("members", "club")).Count);
        await bob.SaysAsync(ExitCode.Refused, "share", "club", "--write");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_actor_of_a_named_group_is_shown_with_each_of_its_logs_and_their_sizes()
    {
        using DataFolder ann = new();
        await ann.FoundAsync();
        await using var serving = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        await ann.BookAsync("a1", "Ann");
        var before = await ChapterAsync();
        await ann.BookAsync("a2", "Ann");
        var after = await ChapterAsync();
        Assert.Equal(before.Records + 1, after.Records);
        Assert.True(after.Bytes > before.Bytes);

        string table = await ann.SaysAsync(0, "actors", "club");
        Assert.Contains(": club", table, StringComparison.Ordinal);
        foreach (string log in (string[])["roster", "diary/.{8}", "chapter/.{8}"]) Assert.Matches($@"\n  log {log} +\d+ records?, [\d,]+ bytes", table);
        Assert.Matches(@"log roster .*\n  and \d more logs", await ann.SaysAsync(0, "actors", "club", "--most", "1"));

        async Task<(int Records, long Bytes)> ChapterAsync()
        {
            await ann.StatusAsync();   // The actor describes a commit just after its answer, and before it takes the next request.
            var logs = (await ann.JsonAsync("actors", "club"))[0].GetProperty("logs").EnumerateArray();
            var chapter = Assert.Single(logs, log => log.Text("name").StartsWith("chapter/", StringComparison.Ordinal));
            return (chapter.GetProperty("records").GetInt32(), chapter.GetProperty("bytes").GetInt64());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_the_sealer_a_new_member_and_an_invitation_are_queued_and_a_later_sync_completes_them()
    {
        using DataFolder server = new(), ann = new(), bob = new();
        await ann.FoundAsync("--sealer", (await server.JsonAsync("id"))[0].Text("keyId"));
        string card = (await bob.JsonAsync("id", "--card"))[0].Text("card");

        string said = await ann.SaysAsync(0, "members", "club", "add", card);
        Assert.All((string[])["queued", "'hhs sync club"], text => Assert.Contains(text, said, StringComparison.Ordinal));
        Assert.Single(await ann.JsonAsync("members", "club"));
        var shared = (await ann.JsonAsync("share", "club", "--write", "--tracker", "ws://127.0.0.1:1"))[0];   // Sharing only names the tracker.
        Assert.False(shared.GetProperty("sent").GetBoolean());

        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        await ann.JsonAsync("sync", "club", "--peer", Club.AddressIn(await relay.LineWithAsync("listening")));
        Assert.Equal(3, (await ann.JsonAsync("members", "club")).Count);   // Two members and the invitation.
        Assert.Equal(0, (await ann.StatusAsync()).GetProperty("queued").GetInt32());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_sync_that_learns_of_a_queued_changes_refusal_fails_and_names_it()
    {
        using DataFolder ann = new(), bob = new(), cy = new();
        await ann.FoundAsync();
        await using (var first = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            await first.LineWithAsync("listening");
            await bob.JoinAsync(await ann.InviteAsync());
            await ann.JsonAsync("members", "club", "role", (await bob.StatusAsync()).Text("person"), "manage");
            await bob.JsonAsync("sync", "club");
        }
        string card = (await cy.JsonAsync("id", "--card"))[0].Text("card");
        Assert.Contains("queued", await bob.SaysAsync(0, "members", "club", "add", card), StringComparison.Ordinal);
        await ann.JsonAsync("members", "club", "role", (await bob.StatusAsync()).Text("person"), "write");

        await using var serving = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await serving.LineWithAsync("listening"));

        string said = await bob.SaysAsync(ExitCode.Failed, "sync", "club", "--peer", address);
        Assert.Contains("a new member or right that has waited for the sealer does not count", said, StringComparison.Ordinal);
        await bob.JsonAsync("sync", "club", "--peer", address);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_that_is_not_the_sealer_takes_a_write_and_sync_says_that_it_is_not_final()
    {
        using DataFolder server = new(), sealer = new(), ann = new();
        await using (var sealing = sealer.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            await ann.FoundAsync("--sealer", Club.AddressIn(await sealing.LineWithAsync("listening")));
            await ann.JsonAsync("sync");   // Writes can be shared only once the group's key is sealed.
        }
        string entry = await ann.BookAsync("a1", "Ann");
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");

        string said = await ann.SaysAsync(0, "sync", "club", "--peer", Club.AddressIn(await relay.LineWithAsync("listening")));

        Assert.Contains("not final", said, StringComparison.Ordinal);
        Assert.Equal(("live", false), await ann.FateAsync(entry));
    }
}

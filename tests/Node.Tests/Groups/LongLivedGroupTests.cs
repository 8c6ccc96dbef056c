namespace Hhs.Node.Tests.Groups;

/// <summary>The commands with which a group erases, and outlives its founder and its relay.</summary>
[Trait("Category", "Long")]
public sealed class LongLivedGroupTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_founder_hands_over_and_the_new_owner_erases_her_and_moves_the_group_to_another_relay()
    {
        using DataFolder server = new(), newServer = new(), ann = new(), bob = new(), cleo = new();
        await using (var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            await ann.FoundAsync("--sealer", Club.AddressIn(await relay.LineWithAsync("listening")));
            await bob.JoinAsync(await ann.InviteAsync());
            await ann.BookAsync("a1", "Ann's secret");
            await ann.JsonAsync("sync");
            var (founder, heir) = ((await ann.StatusAsync()).Text("person"), (await bob.StatusAsync()).Text("person"));
            Assert.Contains("only an owner", await bob.SaysAsync(ExitCode.Refused, "group", "forget", "club"), StringComparison.Ordinal);
            await bob.SaysAsync(ExitCode.Refused, "members", "club", "role", heir, "own");
            Assert.Contains("one owner", await ann.SaysAsync(ExitCode.Refused, "members", "club", "remove", founder), StringComparison.Ordinal);

            await ann.JsonAsync("members", "club", "role", heir, "own");
            await bob.JsonAsync("members", "club", "remove", founder);
            await bob.JsonAsync("tx", "club", "--do", "Seats delete a1");
            Assert.Contains("Ann's secret", await bob.SaysAsync(0, "log", "club"), StringComparison.Ordinal);
            Assert.NotEmpty((await bob.JsonAsync("group", "forget", "club"))[0].GetProperty("unreached").EnumerateArray());
            Assert.DoesNotContain("Ann's secret", await bob.SaysAsync(0, "log", "club"), StringComparison.Ordinal);
            await ann.SaysAsync(ExitCode.Refused, "group", "take-over", "club");
            await bob.SaysAsync(ExitCode.BadInput, "group", "end-doubts", "club");
            Assert.Contains("doubts nobody", await bob.SaysAsync(0, "group", "end-doubts", "club", founder), StringComparison.Ordinal);
        }

        string entry = await bob.BookAsync("a2", "Bob");
        await using var newRelay = newServer.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await newRelay.LineWithAsync("listening"));
        Assert.StartsWith((await bob.JsonAsync("group", "take-over", "club", "--sealer", address))[0].Text("sealer"), address, StringComparison.Ordinal);
        await cleo.JoinAsync(await bob.InviteAsync());
        Assert.Equal(("live", true), await bob.FateAsync(entry));
        Assert.Contains("Bob", await cleo.SaysAsync(0, "show", "club"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stored_space_is_upgraded_its_member_follows_at_a_sync_with_the_unsent_post_and_a_manager_copies_the_group()
    {
        using DataFolder server = new(), ann = new(), bob = new();
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await relay.LineWithAsync("listening"));
        await StoreArchive.ExtractAsync(StoreArchive.TownOnNodes, "ann", ann.Path);
        await StoreArchive.ExtractAsync(StoreArchive.TownOnNodes, "bob", bob.Path);
        await ann.JsonAsync("sync", "--peer", address);
        Assert.Matches("(?s)first.*taken.*unsent", await bob.SaysAsync(0, "show", "town"));
        Assert.Contains("hhs group upgrade", await ann.SaysAsync(ExitCode.Refused, "tx", "town", "--do", "Posts delete taken"), StringComparison.Ordinal);
        Assert.Contains("upgrade", await ann.SaysAsync(ExitCode.Refused, "group", "forget", "town"), StringComparison.Ordinal);
        await bob.SaysAsync(ExitCode.Refused, "group", "upgrade", "town");

        var upgraded = (await ann.JsonAsync("group", "upgrade", "town", "--sealer", address))[0];
        Assert.Equal(upgraded.Text("id"), (await ann.JsonAsync("group", "upgrade", "town"))[0].Text("id"));
        Assert.Contains("1 write is rolled back", await bob.SaysAsync(ExitCode.Failed, "sync", "--peer", address), StringComparison.Ordinal);
        var status = (await bob.JsonAsync("group", "status", "town"))[0];
        Assert.Equal((upgraded.Text("id"), "write", 0), (status.Text("id"), status.Text("right"), status.GetProperty("unsealed").GetInt32()));

        await bob.SaysAsync(ExitCode.Refused, "group", "copy", "town", "new-town");
        await ann.JsonAsync("members", "town", "role", status.Text("person"), "manage");
        Assert.StartsWith((await bob.JsonAsync("group", "copy", "town", "new-town"))[0].Text("sealer"), address, StringComparison.Ordinal);
        Assert.Equal("own", (await bob.JsonAsync("group", "status", "new-town"))[0].Text("right"));
        Assert.Matches("(?s)first.*taken.*unsent", await bob.SaysAsync(0, "show", "new-town"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_review_lists_an_item_that_a_takeover_has_undone_and_a_retry_puts_it_back()
    {
        using DataFolder server = new(), newServer = new(), ann = new(), bob = new();
        await using (var lost = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            await ann.FoundAsync("--sealer", Club.AddressIn(await lost.LineWithAsync("listening")));
            await bob.JoinAsync(await ann.InviteAsync());
            await ann.JsonAsync("sync");
            await bob.BookAsync("a2", "Bob");
            await bob.JsonAsync("sync");
        }
        await using var relay = newServer.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await relay.LineWithAsync("listening"));
        await ann.JsonAsync("group", "take-over", "club", "--sealer", address);

        Assert.Contains("lists the undone items", await bob.SaysAsync(ExitCode.Failed, "sync", "--peer", address), StringComparison.Ordinal);
        Assert.DoesNotContain("Bob", await bob.SaysAsync(0, "show", "club"), StringComparison.Ordinal);
        var entry = Assert.Single(await bob.JsonAsync("review", "club"));
        Assert.True(entry.GetProperty("undone").GetBoolean());
        await bob.JsonAsync("resolve", "club", entry.Text("entry"), "retry");
        await bob.JsonAsync("sync", "--peer", address);
        await ann.JsonAsync("sync");
        Assert.Contains("Bob", await ann.SaysAsync(0, "show", "club"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_takeover_asks_for_the_phrase_once_the_device_has_deleted_it()
    {
        using DataFolder server = new(), ann = new();
        await ann.FoundAsync();
        string words;
        await using (var showing = ann.Start("id", "--words"))
        {
            words = await Commands.LostDeviceCommandTests.TypeBackAsync(showing);
            Assert.Equal(0, await showing.EndAsync());
        }

        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        await using (var moving = ann.Start("group", "take-over", "club", "--sealer", Club.AddressIn(await relay.LineWithAsync("listening"))))
        {
            await moving.Input.WriteLineAsync(words);
            Assert.True(await moving.EndAsync() == 0, moving.Errors);
        }
        Assert.False((await ann.StatusAsync()).GetProperty("isSealer").GetBoolean());
    }
}

using System.Text;
using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

/// <summary>Private objects of one person, over a relay that reads nothing.</summary>
public sealed class PrivateTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task An_encrypted_text_syncs_between_two_devices_through_a_relay_that_stores_no_plain_text()
    {
        using DataFolder laptop = new(), phone = new(), relay = new();
        string address;
        await using (var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
            string id = (await Done(laptop, "create", "text", "diary", "--private", "--json")).Json[0].GetProperty("id").GetString()!;
            await Done(laptop, "insert", "diary", "0", "zebras in the garden");
            string words = (await Done(laptop, "id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
            await Done(laptop, "join", "diary", "--peer", address, "--until-synced");

            await Done(phone, "join", id, "--name", "diary", "--peer", address, "--until-synced");
            Assert.DoesNotContain("zebra", (await Done(phone, "show", "diary")).Output, StringComparison.Ordinal);
            Assert.Contains("no key yet", (await phone.HhsAsync("insert", "diary", "0", "x")).Errors, StringComparison.Ordinal);
            Assert.Contains("no key yet", (await phone.HhsAsync("do", "diary", "add", "x")).Errors, StringComparison.Ordinal);
            await using (var adding = phone.Start("device", "add"))
            {
                await adding.Input.WriteLineAsync(words);
                adding.Input.Close();
                Assert.Equal(0, await adding.EndAsync());
            }
            Assert.Contains("zebra", (await Done(phone, "show", "diary")).Output, StringComparison.Ordinal);
            await Done(phone, "insert", "diary", "0", "Today: ");
            await Done(phone, "join", "diary", "--peer", address, "--until-synced");
            await Done(laptop, "join", "diary", "--peer", address, "--until-synced");
            Assert.Contains("Today: zebras in the garden", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
            Assert.DoesNotContain("VOID", (await Done(laptop, "log", "diary")).Output, StringComparison.Ordinal);
        }
        byte[] stored = [.. Directory.GetFiles(relay.Path, "store.db*").SelectMany(File.ReadAllBytes)];
        Assert.True(stored.AsSpan().IndexOf("hhs-actors/sealed_v1"u8) >= 0);   // so what is looked for would be found
        foreach (string word in (string[])["zebra", "garden", "Today", "text_v1", "diary"])
            Assert.True(stored.AsSpan().IndexOf(Encoding.UTF8.GetBytes(word)) < 0, $"the relay has '{word}'");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_new_device_recovers_an_encrypted_text_with_only_the_relay_and_the_recovery_phrase()
    {
        using DataFolder laptop = new(), phone = new(), relay = new();
        await using var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await Done(laptop, "create", "text", "diary", "--private");
        await Done(laptop, "insert", "diary", "0", "zebras");
        string words = (await Done(laptop, "id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
        Assert.Single((await Done(laptop, "list", "--json")).Json);   // home is nothing that people have to know of
        await Done(laptop, "join", "diary", "--peer", address, "--until-synced");

        await using (var adding = phone.Start("device", "add", "--peer", address))
        {
            await adding.Input.WriteLineAsync(words);
            adding.Input.Close();
            await adding.LineWithAsync("reads diary");
            Assert.Equal(0, await adding.EndAsync());
        }
        Assert.Contains("zebras", (await Done(phone, "show", "diary")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Commands_add_a_member_to_an_encrypted_object_and_undo_that_and_show_an_unencrypted_object_as_readable_by_anybody()
    {
        using DataFolder ann = new(), bob = new();
        string card = (await Done(bob, "id", "--card", "--json")).Json[0].GetProperty("card").GetString()!;
        await Done(ann, "create", "set", "guests", "--private");
        await Done(ann, "create", "set", "open");
        await Done(ann, "members", "guests", "add", card, "--read");
        Assert.Equal([false, true], (await Done(ann, "members", "guests", "--json")).Json.Select(one => one.GetProperty("you").GetBoolean()).Order());
        var refused = await ann.HhsAsync("members", "open");
        Assert.Equal(1, refused.Code);
        Assert.Contains("anybody with its id can read it", refused.Errors, StringComparison.Ordinal);
        string list = (await Done(ann, "list")).Output;
        Assert.Contains("its users", list, StringComparison.Ordinal);
        Assert.Contains("anybody", list, StringComparison.Ordinal);
        string letIn = (await Done(ann, "members", "guests", "undo", "--json")).Json.Single().GetProperty("entry").GetString()!;
        Assert.Contains("may nothing (before: read)", (await Done(ann, "members", "guests", "undo", letIn)).Output, StringComparison.Ordinal);
        await Done(ann, "members", "guests", "undo", letIn, "--yes");
        Assert.Single((await Done(ann, "members", "guests", "--json")).Json);
        var none = await ann.HhsAsync("members", "guests", "add", "hhs-card:nothing");
        Assert.Equal(2, none.Code);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task An_access_invitation_admits_only_one_user_while_the_inviter_is_offline()
    {
        using DataFolder ann = new(), bob = new(), eve = new(), relay = new();
        await using var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await Done(ann, "create", "text", "diary", "--private");
        await Done(ann, "insert", "diary", "0", "zebras");
        Assert.Contains("a guest reads nothing until you run", (await Done(ann, "share", "diary", "--no-qr", "--peer", address)).Errors, StringComparison.Ordinal);
        string invitation = (await Done(ann, "share", "diary", "--write", "--expires", "7d", "--peer", address, "--json")).Json[0].GetProperty("invitation").GetString()!;
        string shown = (await Done(ann, "members", "diary")).Output;
        Assert.Contains("0 of 1", shown, StringComparison.Ordinal);
        await Done(ann, "join", "diary", "--peer", address, "--until-synced");

        Assert.Contains("read and write", (await Done(bob, "join", invitation, "--name", "diary", "--until-synced")).Output, StringComparison.Ordinal);
        await Done(bob, "insert", "diary", "0", "two ");
        await Done(bob, "join", "diary", "--until-synced");
        await Done(ann, "join", "diary", "--peer", address, "--until-synced");
        Assert.Contains("two zebras", (await Done(ann, "show", "diary")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("of 1", (await Done(ann, "members", "diary")).Output, StringComparison.Ordinal);
        Assert.Contains("{\"close\":", (await Done(ann, "log", "diary", "--json")).Output, StringComparison.Ordinal);   // it was used up

        var second = await eve.HhsAsync("join", invitation, "--until-synced");
        Assert.Equal(1, second.Code);
        Assert.Contains("not open any more", second.Errors, StringComparison.Ordinal);
        Assert.Equal(2, (await eve.HhsAsync("join", invitation[..^3])).Code);
        Assert.Equal(2, (await ann.HhsAsync("share", "diary", "--write", "--expires", "soon", "--peer", address)).Code);
        Assert.Equal(2, (await ann.HhsAsync("share", "diary", "--uses", "2", "--peer", address)).Code);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task On_an_encrypted_object_a_repeated_import_adds_nothing_and_log_shows_the_decrypted_write()
    {
        using var data = new DataFolder();
        await Done(data, "create", "log", "events", "--private");
        await Done(data, "add", "events", "door opened", "--import", "monday");
        await Done(data, "add", "events", "door opened", "--import", "monday");
        var log = (await Done(data, "log", "events", "--json")).Json;
        Assert.Equal(2, log.Count);
        Assert.Equal("door opened", log[1].GetProperty("says").GetProperty("value").GetString());
        var claim = await data.HhsAsync("claim", "events");
        Assert.Equal(1, claim.Code);
        Assert.Contains("private", claim.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_copy_of_an_unencrypted_text_has_its_content_but_not_its_history()
    {
        using DataFolder laptop = new();
        await Done(laptop, "create", "text", "notes");
        await Done(laptop, "insert", "notes", "0", "lions and zebras");
        await Done(laptop, "delete", "notes", "0", "10");
        await Done(laptop, "create", "text", "diary", "--private", "--from", "notes");
        Assert.Contains("zebras", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("lions", (await Done(laptop, "log", "diary")).Output, StringComparison.Ordinal);
        await Done(laptop, "members", "diary");
        var wrong = await laptop.HhsAsync("create", "counter", "visits", "--private", "--from", "notes");
        Assert.NotEqual(0, wrong.Code);
        Assert.Contains("hhs create text", wrong.Errors, StringComparison.Ordinal);
    }

    internal static async Task<HhsProcess.Outcome> Done(DataFolder data, params string[] arguments)
    {
        var outcome = await data.HhsAsync(arguments);
        Assert.True(outcome.Code == 0, $"hhs {string.Join(' ', arguments)}: {outcome.Errors}");
        return outcome;
    }
}

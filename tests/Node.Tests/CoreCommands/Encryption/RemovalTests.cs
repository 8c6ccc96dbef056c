using System.Text.Json;
using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Removal of devices and members by who has not heard of all that they have written.</summary>
public sealed class RemovalTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Removing_a_lost_device_keeps_the_writes_that_it_had_sent_to_the_relay_and_ignores_later_ones()
    {
        using DataFolder laptop = new(), phone = new(), relay = new();
        string patient = laptop.Write("patient.conf", $"hhs.objects.fetch-timeout = {Hang.Wait.TotalSeconds}s"), lost = await KeyOfAsync(phone);
        await using var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await Done(laptop, "create", "text", "diary", "--private");
        string words = (await Done(laptop, "id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
        await Done(laptop, "join", "diary", "--peer", address, "--until-synced");
        await TypeAsync(phone, words, "device", "add", "--peer", address);
        await Done(phone, "insert", "diary", "-1", "for weeks");
        await Done(phone, "join", "diary", "--until-synced");

        Assert.DoesNotContain("no peer could be reached", await TypeAsync(laptop, words, "device", "remove", lost, "--config", patient), StringComparison.Ordinal);
        Assert.Contains("for weeks", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
        await Done(phone, "insert", "diary", "-1", ", and by a thief");
        await Done(phone, "join", "diary", "--until-synced");
        await Done(laptop, "join", "diary", "--until-synced");
        Assert.DoesNotContain("thief", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Removing_a_member_keeps_the_writes_that_the_member_had_sent_to_the_relay()
    {
        using DataFolder ann = new(), bob = new(), relay = new();
        string patient = ann.Write("patient.conf", $"hhs.objects.fetch-timeout = {Hang.Wait.TotalSeconds}s");
        await using var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string id = (await Done(ann, "create", "text", "diary", "--private", "--json")).Json[0].GetProperty("id").GetString()!;
        string card = (await Done(bob, "id", "--card", "--json")).Json[0].GetProperty("card").GetString()!;
        await Done(ann, "members", "diary", "add", card);
        string person = (await Done(ann, "members", "diary", "--json")).Json.Single(one => !one.GetProperty("you").GetBoolean()).GetProperty("person").GetString()!;
        await Done(ann, "join", "diary", "--peer", address, "--until-synced");
        await Done(bob, "join", id, "--name", "diary", "--peer", address, "--until-synced");
        await Done(bob, "insert", "diary", "0", "for weeks");
        await Done(bob, "join", "diary", "--until-synced");

        Assert.DoesNotContain("no peer could be asked", (await Done(ann, "members", "diary", "remove", person, "--config", patient)).Errors, StringComparison.Ordinal);
        Assert.Contains("for weeks", (await Done(ann, "show", "diary")).Output, StringComparison.Ordinal);
        await Done(ann, "create", "set", "alone", "--private");
        await Done(ann, "members", "alone", "add", card);
        Assert.Contains("no peer could be asked first", (await Done(ann, "members", "alone", "remove", person)).Errors, StringComparison.Ordinal);
        await Done(ann, "share", "alone", "--write", "--tracker", address);   // a tracker is named, and not dialled
        string link = (await Done(ann, "members", "alone", "--json")).Json.Single(one => one.TryGetProperty("link", out _)).GetProperty("link").GetString()!;
        Assert.Contains("changes by its guests", (await Done(ann, "members", "alone", "close", link)).Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Undoing_the_offline_removal_of_a_device_needs_the_recovery_phrase_and_restores_its_writes()
    {
        using DataFolder laptop = new(), phone = new();
        string lost = await KeyOfAsync(phone);
        await Done(laptop, "create", "text", "diary", "--private");
        string words = (await Done(laptop, "id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
        await using (var serving = laptop.Start("serve", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
            await TypeAsync(phone, words, "device", "add", "--peer", address);
        }
        await Done(phone, "insert", "diary", "0", "for weeks");
        Assert.Contains("no peer could be reached", await TypeAsync(laptop, words, "device", "remove", lost), StringComparison.Ordinal);
        await using (var serving = phone.Start("serve", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
            await Done(laptop, "join", "diary", "--peer", address, "--until-synced");
        }
        Assert.DoesNotContain("for weeks", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);

        string removal = (await Done(laptop, "members", "diary", "undo", "--json")).Json
            .Single(one => one.GetProperty("says")[0].GetString()!.Contains(lost, StringComparison.Ordinal)).GetProperty("entry").GetString()!;
        var wordless = await laptop.HhsAsync("members", "diary", "undo", removal, "--yes");
        Assert.Equal((2, true), (wordless.Code, wordless.Errors.Contains("add --words", StringComparison.Ordinal)));
        await TypeAsync(laptop, words, "members", "diary", "undo", removal, "--words", "--yes");
        Assert.Contains("for weeks", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain(lost, (await Done(laptop, "members", "diary")).Output, StringComparison.Ordinal);
    }

    private static async Task<string> KeyOfAsync(DataFolder data) => (await Done(data, "id", "--json")).Json[0].GetProperty("keyId").GetString()!;

    // Answers what was said on standard error.
    private static async Task<string> TypeAsync(DataFolder data, string words, params string[] arguments)
    {
        await using var hhs = data.Start(arguments);
        await hhs.Input.WriteLineAsync(words);
        hhs.Input.Close();
        Assert.True(await hhs.EndAsync() == 0, $"hhs {string.Join(' ', arguments)}: {hhs.Errors}");
        return hhs.Errors;
    }
}

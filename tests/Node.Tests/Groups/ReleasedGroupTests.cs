using Hhs.Actors.Tests;
using Hhs.Node.Output;
using Hhs.Node.Tests.Commands;

namespace Hhs.Node.Tests.Groups;

/// <summary>A group that meets the release from before groups.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedGroupTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_released_relay_and_device_take_no_harm_from_a_group_and_the_relay_seals_it_after_its_update()
    {
        string released = ReleasedProgram.Before(3441, "groups");
        using DataFolder server = new(), ann = new(), bob = new();
        string entry;
        await using (var old = HhsProcess.StartOther(released, "relay", "--listen", "ws://127.0.0.1:0", "--json", "--data", server.Path))
        {
            string address = Club.AddressIn(await old.LineWithAsync("listening"));
            string id = await ann.FoundAsync("--sealer", address);
            entry = await ann.BookAsync("a1", "Ann");
            await Eventually.Holds(SaysToUpdateAsync, "the sync fails, and says to update the relay");

            await RunAsync(released, bob, "join", id, "--peer", address, "--name", "club", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
            Assert.Contains("is not known here", await RunAsync(released, bob, "show", "club"), StringComparison.Ordinal);
            await RunAsync(released, bob, "verify");
            await ann.CreateSetAsync("shopping");
            Assert.Equal("synced", (await ann.JsonAsync("sync", "shopping", "--peer", address))[0].Text("event"));
        }
        await RunAsync(released, server, "verify");

        await using var updated = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string updatedAddress = Club.AddressIn(await updated.LineWithAsync("listening"));
        await ann.JsonAsync("sync", "club", "--peer", updatedAddress);
        Assert.Equal(("live", true), await ann.FateAsync(entry));
        await bob.JoinAsync(await ann.InviteAsync());
        Assert.Contains("Ann", await bob.SaysAsync(0, "show", "club"), StringComparison.Ordinal);

        // The sync can only time out, so its time is short. A busy machine may need several attempts.
        async Task<bool> SaysToUpdateAsync() => await ann.HhsAsync("sync", "club", "--timeout", "2") is { Code: ExitCode.Failed } failed
            && failed.Errors.Contains("update", StringComparison.OrdinalIgnoreCase);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_released_devices_change_of_the_phrase_harms_no_group_of_its_user()
    {
        string released = ReleasedProgram.Before(3441, "groups");
        using DataFolder server = new(), laptop = new(), phone = new();
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await relay.LineWithAsync("listening"));
        await laptop.FoundAsync("--sealer", address);
        await laptop.JsonAsync("create", "text", "diary", "--private");
        await laptop.JsonAsync("insert", "diary", "0", "zebras");
        await laptop.JsonAsync("sync", "--peer", address);
        string oldWords = (await laptop.JsonAsync("id", "--words"))[0].Text("words");
        await TypeAsync(released, phone, oldWords, "device", "add", "--peer", address);
        await laptop.JsonAsync("sync");

        string newWords = (await laptop.JsonAsync("id", "--new-words"))[0].Text("words");
        string moved = await TypeAsync(released, phone, newWords, "id", "--new-words", "--typed", "--move", "--yes", "--peer", address);
        Assert.Contains("diary has moved", moved, StringComparison.Ordinal);
        await laptop.HhsAsync("sync", "diary");
        await WritesAsync("a1");

        var followed = await LostDeviceCommandTests.TypeAsync(laptop, newWords, "id", "--new-words", "--typed", "--yes");
        Assert.Contains("The old phrase still opens and owns this group", followed.Output + followed.Errors, StringComparison.Ordinal);
        await WritesAsync("a2");

        async Task WritesAsync(string seat)
        {
            string entry = await laptop.BookAsync(seat, "Ann");
            await laptop.JsonAsync("sync", "club");
            Assert.Equal(("live", true), await laptop.FateAsync(entry));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_released_device_that_writes_during_an_upgrade_stops_at_the_notice_and_follows_with_that_write_after_its_update()
    {
        string released = ReleasedProgram.Before(3441, "groups");
        using DataFolder server = new(), ann = new(), bob = new();
        await using var relay = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = Club.AddressIn(await relay.LineWithAsync("listening"));
        string space = (await ann.JsonAsync("create", "space", "club", "--rules", ann.Write("rules.json", Club.Rules)))[0].Text("id");
        await ann.BookAsync("a1", "Ann");
        await ann.JsonAsync("sync", "club", "--peer", address);
        string invitation = await ann.InviteAsync("--peer", address);
        await ann.JsonAsync("sync", "club");
        await RunAsync(released, bob, "join", invitation, "--name", "club", "--until-synced");

        string group = (await ann.JsonAsync("group", "upgrade", "club"))[0].Text("id");
        await RunAsync(released, bob, "tx", "club", "--require", "Seats absent b1", "--do", """Seats put b1 {"name":"Bob"}""");
        await RunAsync(released, bob, "sync", "club");
        await using (var refused = HhsProcess.StartOther(released, "tx", "club", "--do", """Seats put b2 {"name":"Bob"}""", "--data", bob.Path))
        {
            Assert.NotEqual(0, await refused.EndAsync());
            Assert.Contains("read-only", refused.Errors, StringComparison.Ordinal);
        }
        await ann.JsonAsync("sync");
        Assert.DoesNotContain("Bob", await ann.SaysAsync(0, "show", "club"), StringComparison.Ordinal);

        Assert.Contains("upgraded it to a group. Run 'hhs sync club'", await bob.SaysAsync(0, "show", "club"), StringComparison.Ordinal);
        Assert.Equal(group, (await bob.JsonAsync("sync", "club"))[^1].Text("id"));
        await bob.JsonAsync("sync");
        await ann.JsonAsync("sync", "club");
        Assert.Contains("Bob", await ann.SaysAsync(0, "show", "club"), StringComparison.Ordinal);
        Assert.Contains("Ann", await bob.SaysAsync(0, "show", "club"), StringComparison.Ordinal);

        Assert.Contains("A relay keeps it encrypted", await ann.SaysAsync(0, "group", "forget", "club"), StringComparison.Ordinal);
        await bob.JsonAsync("sync");
        foreach (var device in new[] { ann, bob })
            Assert.DoesNotContain(space, (await device.JsonAsync("list")).Select(line => line.Text("id")));
    }

    private static Task<string> RunAsync(string released, DataFolder data, params string[] arguments) => TypeAsync(released, data, null, arguments);

    private static async Task<string> TypeAsync(string released, DataFolder data, string? line, params string[] arguments)
    {
        await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--data", data.Path]);
        if (line is not null) await hhs.Input.WriteLineAsync(line);
        hhs.Input.Close();
        string output = await hhs.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.True(await hhs.EndAsync() == 0, output + hhs.Errors);
        return output;
    }
}

using System.Text.Json;
using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Letting people in and out on the command line, as docs/peer-to-peer/sharing.md shows it.</summary>
public sealed class MembersCommandTests
{
    private static readonly string Patience = $"{Hang.Wait.TotalSeconds}";

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Undoing_the_removal_of_a_member_with_the_texts_option_restores_their_writes_but_not_their_access()
    {
        using DataFolder ann = new(), bob = new(), relay = new();
        string patient = ann.Write("patient.conf", $"hhs.objects.fetch-timeout = {Patience}s");
        await using var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await Done(ann, "create", "text", "diary", "--private");
        var shared = (await Done(ann, "share", "diary", "--write", "--for", "Bob", "--peer", address, "--config", patient, "--json")).Json[0];
        Assert.True(shared.GetProperty("sent").GetBoolean());
        await Done(bob, "join", shared.GetProperty("invitation").GetString()!, "--name", "diary", "--until-synced", "--timeout", Patience);
        await Done(bob, "insert", "diary", "0", "late");
        await Done(ann, "share", "diary", "--read", "--uses", "5", "--tracker", address);   // a tracker is named, and not dialled
        await Done(ann, "share", "diary", "--read", "--tracker", address);

        var removed = await Done(ann, "members", "diary", "remove", "Bob", "--config", patient);   // it hears of him first, from the relay
        Assert.Matches(@"^Bob \(\S{44}\) is removed, with 1 device\s+the invitation \S{44} is revoked: waiting guests need a new one"
            + @"\s+still open: an invitation to read, used 0 of 1",
            removed.Output);
        Assert.DoesNotContain("no peer could be asked", removed.Errors, StringComparison.Ordinal);
        await Done(ann, "insert", "diary", "0", "secret");
        await Done(bob, "join", "diary", "--until-synced", "--timeout", Patience);
        await Done(ann, "join", "diary", "--until-synced", "--timeout", Patience);

        string entry = (await Done(ann, "members", "diary", "undo", "--json")).Json
            .Single(one => one.GetProperty("says")[0].GetString()!.Contains("read no more", StringComparison.Ordinal)).GetProperty("entry").GetString()!;
        Assert.Contains("With --texts only", (await Done(ann, "members", "diary", "undo", entry)).Output, StringComparison.Ordinal);
        Assert.Contains("texts by Bob (", (await Done(ann, "members", "diary", "undo", entry, "--texts")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("late", (await Done(ann, "show", "diary")).Output, StringComparison.Ordinal);
        await Done(ann, "members", "diary", "undo", entry, "--texts", "--yes");
        Assert.Contains("late", (await Done(ann, "show", "diary")).Output, StringComparison.Ordinal);
        await Done(ann, "join", "diary", "--until-synced", "--timeout", Patience);
        await Done(bob, "join", "diary", "--until-synced", "--timeout", Patience);
        Assert.DoesNotContain("secret", (await Done(bob, "show", "diary")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_is_created_with_a_second_owner_and_a_role_is_lowered()
    {
        using DataFolder ann = new(), bob = new(), cy = new();
        string owner = await FieldAsync(bob, "card", "id", "--card", "--owner"), person = await FieldAsync(cy, "person", "id", "--card");
        Assert.Equal(2, (await ann.HhsAsync("create", "set", "chat", "--owner", owner)).Code);
        Assert.Equal(2, (await ann.HhsAsync("id", "--owner")).Code);
        await Done(ann, "create", "set", "chat", "--private", "--owner", owner);
        await Done(ann, "members", "chat", "add", await FieldAsync(cy, "card", "id", "--card"), "--manage");

        await Done(ann, "members", "chat", "role", person, "read");

        Assert.Equal(2, (await ann.HhsAsync("members", "chat", "role", person, "own")).Code);
        var rights = (await Done(ann, "members", "chat", "--json")).Json.Select(member => member.GetProperty("right").GetString());
        Assert.Equal(["own", "own", "read"], rights.Order(StringComparer.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Member_commands_report_the_resulting_access_and_refuse_a_wrong_key()
    {
        using DataFolder ann = new(), bob = new();
        await Done(ann, "create", "set", "chat", "--private");
        string card = await FieldAsync(bob, "card", "id", "--card"), device = await FieldAsync(bob, "keyId", "id");
        Assert.Contains("is no person, device or invitation", await RefusedAsync(1, "remove", device), StringComparison.Ordinal);
        await RefusedAsync(1, "name", device, "Bob");
        await RefusedAsync(2, "remove", "Bob");
        string person = await FieldAsync(ann, "person", "members", "chat", "add", card, "--manage");
        Assert.Equal($"{person} may manage", await FieldAsync(ann, "done", "members", "chat", "add", card, "--read"));
        await Done(ann, "members", "chat", "name", device, "Bob");
        Assert.Matches(@"=\s+Bob\s+manage", (await Done(ann, "members", "chat")).Output);
        Assert.Contains("is a device of", await RefusedAsync(1, "close", device), StringComparison.Ordinal);
        await RefusedAsync(3, "undo", await FieldAsync(ann, "keyId", "id"), device, "--yes");

        var removed = await Done(ann, "members", "chat", "remove", device, "--json");
        Assert.Equal($"{person} is removed", removed.Json[0].GetProperty("done").GetString());
        Assert.Single((await Done(ann, "members", "chat", "--json")).Json);
        Assert.Equal($"{person} may read", await FieldAsync(ann, "done", "members", "chat", "add", "bob", "--read"));
        Assert.Contains("names one person", (await ann.HhsAsync("share", "chat", "--write", "--for", "Bob", "--uses", "2")).Errors, StringComparison.Ordinal);

        async Task<string> RefusedAsync(int code, params string[] arguments)
        {
            var outcome = await ann.HhsAsync(["members", "chat", .. arguments]);
            Assert.True(outcome.Code == code, $"{string.Join(' ', arguments)}: {outcome.Code}, {outcome.Errors}");
            return outcome.Errors;
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Removing_a_member_and_sharing_warn_if_the_only_connected_peer_does_not_have_the_object()
    {
        using DataFolder ann = new(), bob = new(), other = new();
        foreach (var data in (DataFolder[])[ann, other]) await Done(data, "create", "set", "common", "--seed", "the same");
        await using var serving = other.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await Done(ann, "create", "set", "chat", "--private");
        string person = await FieldAsync(ann, "person", "members", "chat", "add", await FieldAsync(bob, "card", "id", "--card"));
        string config = ann.Write("peer.conf", $"hhs.peers = [\"{address}\"]\nhhs.objects.fetch-timeout = 2s");

        Assert.Contains("no peer could be asked", (await Done(ann, "members", "chat", "remove", person, "--config", config)).Errors, StringComparison.Ordinal);
        var shared = await Done(ann, "share", "chat", "--write", "--peer", address, "--config", config, "--json");
        Assert.False(shared.Json[0].GetProperty("sent").GetBoolean());
        Assert.Contains("have not received it yet", shared.Errors, StringComparison.Ordinal);
    }

    private static async Task<string> FieldAsync(DataFolder data, string field, params string[] arguments) =>
        (await Done(data, [.. arguments, "--json"])).Json[0].GetProperty(field).GetString()!;
}

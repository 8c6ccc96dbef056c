using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Node.Output;
using static Hhs.Node.Tests.Commands.LostDeviceCommandTests;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Spaces;

[Trait("Category", "Long")]
public sealed class RelayedSpaceCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Explain_shows_the_delivery_to_a_relay_and_serve_dials_that_relay_only_for_that_space()
    {
        using DataFolder ann = new(), relay = new();
        await using var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await Do(ann, "create", "space", "town", "--rules", ann.Write("rules.json", """{ "maps": { "Notes": { "fields": {}, "add": {} } } }"""));
        string entry = (await ann.HhsAsync("tx", "town", "--do", "Notes put a {}", "--json")).Json[0].GetProperty("entry").GetString()!;
        Assert.Contains("only on this device", (await ann.HhsAsync("explain", "town", entry)).Output, StringComparison.Ordinal);

        await ann.HhsAsync("sync", "--peer", address);
        Assert.True((await ann.HhsAsync("explain", "town", entry, "--json")).Json[0].GetProperty("delivered").GetBoolean());

        string diary = await ann.CreateSetAsync("diary");
        entry = (await ann.HhsAsync("tx", "town", "--do", "Notes put b {}", "--json")).Json[0].GetProperty("entry").GetString()!;
        await using var serving = ann.Start("serve", "--no-lan");
        await serving.LineWithAsync("1 peers");
        await Eventually.Holds(IsFinalAsync, "the sealer has synced and sealed");
        Assert.Equal(ExitCode.NotFound, (await relay.HhsAsync("show", diary)).Code);

        async Task<bool> IsFinalAsync() => (await ann.HhsAsync("explain", "town", entry, "--json")).Json[0].GetProperty("final").GetBoolean();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Sync_on_the_sealer_delivers_a_seal_and_warns_if_the_sealer_is_removed()
    {
        using DataFolder ann = new(), bob = new(), relay = new();
        await using var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonElement.Parse(await relaying.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
        await Do(ann, "create", "space", "town", "--rules", ann.Write("rules.json", """{ "maps": { "Notes": { "fields": {}, "add": {} } } }"""));
        string entry = (await ann.HhsAsync("tx", "town", "--do", "Notes put a {}", "--json")).Json[0].GetProperty("entry").GetString()!;

        var synced = await ann.HhsAsync("sync", "town", "--peer", address, "--json");

        Assert.True((await ann.HhsAsync("explain", "town", entry, "--json")).Json[0].GetProperty("final").GetBoolean());
        string seal = synced.Json[^1].GetProperty("frontier")[0].GetString()!;
        var explained = (await ann.HhsAsync("explain", "town", seal, "--json")).Json[0];
        Assert.Equal(("seal", true), (explained.GetProperty("action").GetString(), explained.GetProperty("delivered").GetBoolean()));

        string words = (await ann.HhsAsync("id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
        string card = (await bob.HhsAsync("id", "--card", "--json")).Json[0].GetProperty("card").GetString()!, ofBob = await KeyId(bob);
        await Do(ann, "members", "town", "add", card);
        await TypeAsync(ann, words, "seal", "town", "--appoint", "--device", ofBob);
        await Do(ann, "members", "town", "remove", ofBob);
        Assert.Contains("Nothing becomes final", (await ann.HhsAsync("sync", "town")).Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Serve_warns_if_the_given_peers_leave_out_the_relay_of_a_space_that_it_seals()
    {
        using DataFolder ann = new(), relay = new(), other = new();
        await using var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        await using var unrelated = other.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = await AddressOfAsync(relaying);
        await Do(ann, "create", "space", "town", "--rules", ann.Write("rules.json", """{ "maps": { "Notes": { "fields": {}, "add": {} } } }"""));
        await Do(ann, "sync", "--peer", address);

        await using var serving = ann.Start("serve", "--peer", await AddressOfAsync(unrelated));
        await serving.ErrorWithAsync($"add --peer {address}");

        static async Task<string> AddressOfAsync(InProcess.Ongoing node) =>
            JsonElement.Parse(await node.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
    }
}

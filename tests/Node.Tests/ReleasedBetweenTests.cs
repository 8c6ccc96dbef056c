using System.Text.Json;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Json;

namespace Hhs.Node.Tests;

/// <summary>Ann and Bob edit one text, and reach each other only through the node of a released version.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedBetweenTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Text_edits_and_undos_pass_through_a_node_of_an_earlier_release_and_all_three_nodes_show_the_same_text(bool isPrivate)
    {
        string released = ReleasedProgram.Any();
        var cancel = TestContext.Current.CancellationToken;
        using var data = new DataFolder();
        string card = (await OldAsync("id", "--card", "--json")).GetProperty("card").GetString()!;
        var settings = new HhsSettings { Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } };
        await using var ann = await HhsNode.StartAsync(settings with { Name = "Ann", Listen = [new("ws://127.0.0.1:0")] });
        string[] toAnn = ["--peer", $"{ann.Address()}", "--json"];
        await using var old = HhsProcess.StartOther(released, ["serve", "--listen", "ws://127.0.0.1:0", .. toAnn, "--data", data.Path]);
        string address = JsonDocument.Parse(await old.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.True(PeerAddress.TryParse(address, out var between, out string why), why);
        await using var bob = await HhsNode.StartAsync(settings with { Name = "Bob", Peers = [between] });

        var anns = isPrivate ? await ann.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: cancel) : await ann.Objects.CreateAsync<TextHandle>();
        if (isPrivate)
        {
            foreach (string member in (string[])[card, await bob.Devices.CardAsync(cancel)]) await anns.Object.AddMemberAsync(member, cancel: cancel);
        }
        await anns.InsertAsync(0, "milk and bread", cancel);
        await OldAsync(["join", $"{anns.Id}", "--name", "notes", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}", .. toAnn]);
        var bobs = await bob.OpenAsync<TextHandle>(anns.Id, cancel);
        await bobs.Object.WhenSyncedAsync(cancel);
        await AllShowAsync("milk and bread");
        await anns.Object.Presence.SetAsync(Literal.Map.Empty, cancel);   // a frame that the released node must never get

        var shown = (await bobs.Object.HistoryAsync(cancel: cancel))[0].Version;
        var writer = new Writer("Annabel");
        await writer.DoAsync(() => anns.DeleteAsync(0, 9, cancel));
        await bobs.EditAsync(shown, [new(Index: 14, Removed: 0, Inserted: " 🥖")]);
        await AllShowAsync("bread 🥖");
        await OldAsync("insert", "notes", "5", "s", "--json");
        await AllShowAsync("breads 🥖");
        await writer.UndoAsync(cancel);
        await AllShowAsync("milk and breads 🥖");
        Assert.Equal(["Annabel", "Ann", null, "Bob"], (await bobs.AuthorsAsync(cancel: cancel)).Select(part => part.Name));
        await bobs.Object.RestoreAsync(shown, cancel);
        await AllShowAsync("milk and bread");

        async Task<JsonElement> OldAsync(params string[] arguments)
        {
            await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--data", data.Path]);
            string output = await hhs.Output.ReadToEndAsync(cancel);
            Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
            return JsonDocument.Parse(output.TrimEnd().Split('\n')[^1]).RootElement;
        }

        async Task AllShowAsync(string text)
        {
            await Eventually.Holds(async () => await anns.TextAsync() == text && await bobs.TextAsync() == text, $"Ann and Bob have '{text}'");
            await Eventually.Holds(async () => (await OldAsync("show", "notes", "--json")).GetProperty("text").GetString() == text, $"it shows '{text}'");
        }
    }
}

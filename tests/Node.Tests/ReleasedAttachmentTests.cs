using System.Text.Json;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;

namespace Hhs.Node.Tests;

/// <summary>Ann and Bob stay connected to the node of a released version, which knows no attachments.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class ReleasedAttachmentTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("relay")]
    [InlineData("serve")]
    public async Task A_node_of_an_older_release_forwards_attachment_references_but_receives_no_attachment(string command)
    {
        string released = ReleasedProgram.Before(1645, "attachments");
        var cancel = TestContext.Current.CancellationToken;
        using var data = new DataFolder();
        var settings = new HhsSettings { Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } };
        var id = ContentHash.Parse(JsonDocument.Parse(await OldAsync("create", "log", "photos", "--json")).RootElement.GetProperty("id").GetString()!);
        await using var old = HhsProcess.StartOther(released, [command, "--listen", "ws://127.0.0.1:0", "--json", "--data", data.Path]);
        string address = JsonDocument.Parse(await old.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.True(PeerAddress.TryParse(address, out var between, out string why), why);
        await using var ann = await HhsNode.StartAsync(settings with { Peers = [between], Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(settings with { Peers = [between] });
        var (anns, bobs) = (await ann.OpenAsync<LogHandle>(id, cancel), await bob.OpenAsync<LogHandle>(id, cancel));
        string session = Assert.Single(await ann.Peers.ListAsync(cancel)).Session;

        var photo = await ann.Attachments.AddAsync(new MemoryStream(new byte[200_000]), "fern.jpg", cancel: cancel);
        await anns.AppendAsync(photo.ToLiteral(), cancel);
        await Eventually.Holds(async () => await bobs.CountAsync() == 1, "Bob has the reference");
        Assert.Equal(new(Here: 0, IsElsewhere: false), await bob.Attachments.StatusAsync(photo, cancel));
        bob.Peers.Add(ann.Address());
        await Eventually.Holds(async () => (await bob.Attachments.StatusAsync(photo, cancel)).Here == photo.Size, "Bob has the photo from Ann");
        await anns.AppendAsync("afterwards", cancel);
        await Eventually.Holds(async () => (await OldAsync("show", "photos", "--json")).Contains("afterwards", StringComparison.Ordinal), "it goes on syncing");

        Assert.Single((await OldAsync("list", "--json")).TrimEnd().Split('\n'));
        Assert.Contains(await ann.Peers.ListAsync(cancel), peer => peer.Session == session);

        async Task<string> OldAsync(params string[] arguments)
        {
            await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--data", data.Path]);
            string output = await hhs.Output.ReadToEndAsync(cancel);
            Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
            return output;
        }
    }
}

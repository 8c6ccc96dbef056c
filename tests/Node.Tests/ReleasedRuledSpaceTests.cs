using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;

namespace Hhs.Node.Tests;

/// <summary>A space with rules whose relay, and one of whose members, run a released version.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedRuledSpaceTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_released_relay_carries_the_space_and_a_released_member_stores_it_and_reads_it_offline_after_an_update()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var guestData = new DataFolder();
        await ShareAsync(ReleasedProgram.Any(), guestData, cancel);

        await using var updated = await HhsNode.StartAsync(new() { DataDirectory = guestData.Path, Introduce = false });
        var forum = await updated.RuledSpaceAsync<Forum>("forum", cancel: cancel);
        Assert.Equal(["after", "before"], (await forum.ReadFinalAsync(maps => maps.Posts, cancel)).Keys.Order(StringComparer.Ordinal));
        Assert.True((await PostAsync(forum, "updated")).IsLive);
    }

    // Ann and Bob post, and the released guest syncs both posts.
    private static async Task ShareAsync(string released, DataFolder guestData, CancellationToken cancel)
    {
        using var relayData = new DataFolder();
        await using var relay = HhsProcess.StartOther(released, ["relay", "--listen", "ws://127.0.0.1:0", "--json", "--data", relayData.Path]);
        string address = JsonDocument.Parse(await relay.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.True(PeerAddress.TryParse(address, out var between, out string why), why);
        var settings = new HhsSettings { Introduce = false, Peers = [between], Objects = new() { FetchTimeout = Hang.Wait } };
        await using var ann = await HhsNode.StartAsync(settings);
        await using var bob = await HhsNode.StartAsync(settings);
        var anns = await ann.RuledSpaceAsync<Forum>("forum", Rules, cancel: cancel);
        var group = (await anns.SpaceAsync(cancel)).Object;
        await PostAsync(anns, "before");

        await OldJoinAsync(await anns.InviteAsync(MemberRight.Write, cancel: cancel), "--name", "forum");
        await Eventually.Holds(async () => (await group.MembersAsync(cancel)).Count == 2, "Ann has heard of the released guest");
        var bobs = await bob.JoinSpaceAsync<Forum>("forum", await anns.InviteAsync(MemberRight.Write, cancel: cancel), cancel: cancel);
        Assert.True(await (await PostAsync(bobs, "after")).WhenFinalAsync(cancel));
        await OldJoinAsync("forum");

        async Task OldJoinAsync(params string[] what)
        {
            string[] wait = ["--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}"];
            await using var hhs = HhsProcess.StartOther(released, ["join", .. what, .. wait, "--json", "--data", guestData.Path]);
            await hhs.Output.ReadToEndAsync(cancel);
            Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
        }
    }

    private static async Task<TransactionOutcome> PostAsync(IRuledSpace<Forum> forum, string key)
    {
        string me = await forum.AuthorAsync();
        return await forum.TransactAsync((maps, tx) => tx.Put(maps.Posts, key, new(me)));
    }

    private sealed record Post(string By);

    private sealed record Forum(MapMember<Post> Posts);

    private const string Rules = """{ "maps": { "Posts": { "fields": { "by": "string" }, "add": { "Post in your own name.": "after.by == author" } } } }""";
}

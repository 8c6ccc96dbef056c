using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Node.Output;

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

    [Fact(Timeout = Hang.Test)]
    public async Task A_released_member_obeys_the_rules_and_still_reads_and_writes_after_another_guest_is_removed()
    {
        string released = ReleasedProgram.Since(3094, "spaces with rules");
        var cancel = TestContext.Current.CancellationToken;
        using var data = new DataFolder();
        var settings = new HhsSettings { Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } };
        await using var ann = await HhsNode.StartAsync(settings with { Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(settings);
        var anns = await ann.RuledSpaceAsync<Forum>("forum", Rules, cancel: cancel);
        var group = (await anns.SpaceAsync(cancel)).Object;
        string invitation = await anns.InviteAsync(MemberRight.Write, uses: 5, cancel: cancel);
        await JoinAsync(released, data, invitation, "--name", "forum");
        await Eventually.Holds(async () => (await group.MembersAsync(cancel)).Count == 2, "Ann has heard of the released guest");
        var guest = (await group.MembersAsync(cancel)).Single(member => member.Right == MemberRight.Write).Person;

        var bobs = await bob.JoinSpaceAsync<Forum>("forum", invitation, cancel: cancel);
        Assert.True(await (await PostAsync(bobs, "before-the-removal")).WhenFinalAsync(cancel));
        await group.RemoveMemberAsync(await bob.Devices.PersonIdAsync(cancel), cancel);
        await PostAsync(anns, "after-the-removal");
        await JoinAsync(released, data, "forum");

        string shown = await RunAsync(released, data, ExitCode.Ok, "show", "forum");
        Assert.Contains("before-the-removal", shown, StringComparison.Ordinal);
        Assert.Contains("after-the-removal", shown, StringComparison.Ordinal);
        Assert.Contains("Post in your own name.", await OldPostAsync("somebody", ExitCode.Refused), StringComparison.Ordinal);
        await OldPostAsync($"{guest}", ExitCode.Ok);
        await JoinAsync(released, data, "forum");
        await Eventually.Holds(async () => (await anns.ReadFinalAsync(maps => maps.Posts, cancel)).ContainsKey("old"), "the guest's post is final");

        Task<string> OldPostAsync(string by, int code) => RunAsync(released, data, code, "tx", "forum", "--do", $$"""Posts put old {"by":"{{by}}"}""");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_release_reads_and_writes_a_store_with_a_snapshot_and_its_post_shows_after_the_next_update()
    {
        string released = ReleasedProgram.Since(3094, "spaces with rules");
        var cancel = TestContext.Current.CancellationToken;
        using var data = new DataFolder();
        var settings = new HhsSettings { DataDirectory = data.Path, Introduce = false };
        await using (var node = await HhsNode.StartAsync(settings))
        {
            var forum = await node.RuledSpaceAsync<Forum>("forum", Rules.Replace("after.by == author", "true", StringComparison.Ordinal), cancel: cancel);
            await Task.WhenAll(Enumerable.Range(0, 250).Select(number => PostAsync(forum, $"post-{number}")));
        }
        Assert.Single(Directory.GetFiles(data.Path, "*.snapshot-*"));

        Assert.Contains("post-249", await RunAsync(released, data, ExitCode.Ok, "show", "forum"), StringComparison.Ordinal);
        await RunAsync(released, data, ExitCode.Ok, "tx", "forum", "--do", """Posts put old {"by":"Ann"}""");

        await using var updated = await HhsNode.StartAsync(settings);
        var posts = (await updated.RuledSpaceAsync<Forum>("forum", cancel: cancel)).Map(maps => maps.Posts);
        Assert.Equal(251, (await posts.ToDictionaryAsync(cancel)).Count);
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

        await JoinAsync(released, guestData, await anns.InviteAsync(MemberRight.Write, cancel: cancel), "--name", "forum");
        await Eventually.Holds(async () => (await group.MembersAsync(cancel)).Count == 2, "Ann has heard of the released guest");
        var bobs = await bob.JoinSpaceAsync<Forum>("forum", await anns.InviteAsync(MemberRight.Write, cancel: cancel), cancel: cancel);
        Assert.True(await (await PostAsync(bobs, "after")).WhenFinalAsync(cancel));
        await JoinAsync(released, guestData, "forum");
    }

    private static Task<string> JoinAsync(string released, DataFolder data, params string[] what) =>
        RunAsync(released, data, ExitCode.Ok, ["join", .. what, "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}"]);

    private static async Task<string> RunAsync(string released, DataFolder data, int code, params string[] arguments)
    {
        await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--json", "--data", data.Path]);
        string output = await hhs.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.True(await hhs.EndAsync() == code, output + hhs.Errors);
        return output + hhs.Errors;
    }

    private static async Task<TransactionOutcome> PostAsync(IRuledSpace<Forum> forum, string key)
    {
        string me = await forum.AuthorAsync();
        return await forum.TransactAsync((maps, tx) => tx.Put(maps.Posts, key, new(me)));
    }

    private sealed record Post(string By);

    private sealed record Forum(MapMember<Post> Posts);

    private const string Rules = """
        { "$schema": "rules.schema.json",   // A released member reads only strict JSON.
          "maps": { "Posts": { "fields": { "by": "string" }, "add": { "Post in your own name.": "after.by == author" } } }, }
        """;
}

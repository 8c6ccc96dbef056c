using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Spaces;

/// <summary>Spaces with rules among the services of a host.</summary>
public sealed class HostedRuledSpaceTests
{
    [Fact]
    public void AddRuledSpace_refuses_a_mistake_in_the_rules_and_a_name_of_another_collection()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { }).AddRuledSpace<Forum>("forum", Rules);

        Assert.Contains("bye", Assert.Throws<HhsException>(() => hhs.AddRuledSpace<Forum>("other", Rules.Replace("after.by", "after.bye"))).Message);
        Assert.Contains("'forum' is a ruled space of Forum already", Assert.Throws<ArgumentException>(() => hhs.AddSpace<Forum>("forum")).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_creates_its_space_once_and_enforces_the_rules_after_a_restart()
    {
        using var data = new DataFolder();
        await RunAsync(data, Rules, async forum =>
        {
            string me = await forum.AuthorAsync();
            await forum.TransactAsync((maps, tx) => tx.Put(maps.Posts, "p", new(me)));
        });

        await RunAsync(data, Rules, async forum =>
        {
            Assert.Single(await forum.ReadAsync(maps => maps.Posts));
            await Assert.ThrowsAsync<TransactionRefusedException>(() => forum.TransactAsync((maps, tx) => tx.Put(maps.Posts, "q", new("Ann"))));
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_without_a_text_of_rules_starts_without_a_space_and_joins_one_later()
    {
        await using var founder = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        string invitation = await (await founder.RuledSpaceAsync<Forum>("forum", Rules)).InviteAsync(MemberRight.Write);
        using var data = new DataFolder();

        await RunAsync(data, null, async forum =>
        {
            Assert.StartsWith("this device has no space 'forum'", (await Assert.ThrowsAsync<HhsException>(() => forum.RulesAsync())).Message);
            await forum.JoinAsync(invitation);
            Assert.Equal(Rules, await forum.RulesAsync());
        });
    }

    private static async Task RunAsync(DataFolder data, string? rules, Func<IRuledSpace<Forum>, Task> use)
    {
        var builder = TestHost.Builder(("data-directory", data.Path));
        builder.Services.AddHhs(_ => { }).AddRuledSpace<Forum>("forum", rules);
        using var host = builder.Build();
        await host.StartAsync();
        await use(host.Services.GetRequiredService<IRuledSpace<Forum>>());
        await host.StopAsync();
    }

    private sealed record Post(string By);

    private sealed record Forum(MapMember<Post> Posts);

    private const string Rules = """{ "maps": { "Posts": { "fields": { "by": "string" }, "add": { "Post in your own name.": "after.by == author" } } } }""";
}

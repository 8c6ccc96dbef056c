using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Feed;

/// <summary>On the server, history, authors and changes name the logged-in user.</summary>
public sealed class UserIdTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Authors_and_history_name_the_user_after_a_new_key_a_revocation_and_a_restart()
    {
        using var folder = new DataFolder();
        await using (var first = await StartAsync())
        {
            await using var eve = await UserDevice.LogInAsync(first, "eve");
            await eve.SaveAsync("before");
            await first.GiveAsync("eve", Access.None);
            await eve.WhenAsync(state => state.Access == Access.None);
            await first.GiveAsync("eve", Access.Write);
            await eve.WhenAsync(state => state.Access == Access.Write);
            await eve.SaveAsync("after");
            Assert.Null((await (await eve.OpenAsync()).AuthorsAsync())["after"].UserId);
            await first.Users.RevokeAsync("eve");
        }

        await using var server = await StartAsync();
        var boards = server.Boards;
        await boards["a"].PutAsync("own", new("own"));
        var authors = await boards["a"].AuthorsAsync();
        var history = await (await boards["a"].RecordAsync()).Object.HistoryAsync();
        var users = history.SelectMany(change => change.By).Distinct().Select(author => author.UserId);
        Assert.NotEqual(authors["before"].KeyId, authors["after"].KeyId);
        Assert.Equal(("eve", "eve", null), (authors["before"].UserId, authors["after"].UserId, authors["own"].UserId));
        Assert.Equal(["eve", "eve"], users.OfType<string>());

        Task<TeamServer> StartAsync() => new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Map_changes_report_the_user_who_added_or_removed_the_item()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await ann.SaveAsync("x");
        await using var changes = server.Boards["a"].ChangesAsync(withAll: true).GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal("ann", changes.Current.UserId);

        await eve.SeesAsync("x");
        await (await eve.OpenAsync()).RemoveAsync("x");
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal((true, "eve"), (changes.Current.IsRemoved, changes.Current.UserId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task List_changes_report_the_user_who_moved_the_item()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLists<Card>("boards") }.StartAsync();
        var list = server.Services.GetRequiredService<IReplicatedLists<Card>>()["a"];
        var keys = await list.AddRangeAsync([new("one"), new("two")]);
        var first = await list.ChangesSinceAsync(null).FirstAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await (await ann.ListAsync<Card>("boards/a")).MoveAsync(keys[1], 0);

        var move = Assert.Single((await list.ChangesSinceAsync(first.Version).FirstAsync()).Changes);
        Assert.Equal((keys[1], "ann"), (move.Key, move.UserId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Log_items_report_the_user_who_appended_them()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLogs<Card>("boards") }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await (await ann.LogAsync<Card>("boards/a")).AppendAsync(new("x"));

        var log = server.Services.GetRequiredService<IReplicatedLogs<Card>>()["a"];
        Assert.Equal("ann", (await log.ChangesAsync(withAll: true).FirstAsync()).UserId);
        Assert.Equal("ann", Assert.Single(await log.ReadAsync()).UserId);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_authors_of_a_text_include_the_user_id()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddTexts("boards") }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.Peer.Login.OpenAsync("boards/a", default);
        await new TextHandle(await ann.Peer.FollowAsync(ann.IdOf("boards/a"))).InsertAsync(0, "by Ann");
        await ann.SavedAsync();

        var text = await server.Services.GetRequiredService<IReplicatedTexts>().OpenAsync("a");
        Assert.Equal("ann", Assert.Single(await text.AuthorsAsync()).UserId);
    }
}

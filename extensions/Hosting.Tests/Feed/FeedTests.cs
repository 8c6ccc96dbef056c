using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Feed;

/// <summary>The changes that a feed reports for the writes of real devices.</summary>
public sealed class FeedTests
{
    private static readonly Card Last = new("last");
    private readonly FeedCopy<Card> _copy = new();

    private sealed record Part(string Name, string Shelf, [property: Counter] int Stock);

    private sealed record WrongCard(string Title, string Done);

    private IEnumerable<string> Lines => _copy.Changes.Select(change => $"{change.UserId}: {change.Before?.Title} > {change.After?.Title}");

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_reports_each_offline_write_in_order_with_its_user_and_time()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var board = await ann.OpenAsync();
        var reading = _copy.ReadAsync(server.Boards.FeedAsync, Last);
        await ann.LeaveAsync();
        await board.PutAsync("x", new("one"));
        await board.UpdateAsync("x", card => card with { Title = "two" });
        var time = (await board.AuthorsAsync())["x"].Time;
        await board.RemoveAsync("x");
        await ann.ComeBackAsync(server);
        await ann.SavedAsync();
        await server.Boards["a"].PutAsync("x", Last);
        await reading;

        Assert.Equal(["ann:  > one", "ann: one > two", "ann: two > ", ":  > last"], Lines);
        Assert.Equal(Assert.NotNull(time), _copy.Changes[1].Time);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_omits_a_write_that_was_made_after_the_user_lost_write_access()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await eve.SaveAsync("early");
        await eve.LeaveAsync();
        await (await eve.OpenAsync()).PutAsync("early", new("late"));
        var late = await (await eve.Peer.FollowAsync(eve.IdOf("boards/a"))).LogAsync().LastAsync();
        await server.GiveAsync("eve", Access.Read);
        await eve.ComeBackAsync(server);
        await Eventually.Holds(() => server.Node.Journal.Contains(eve.IdOf("boards/a"), late.Hash), "the server has the late write");
        await server.Boards["a"].AddAsync(Last);

        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        Assert.Equal(["eve:  > early", ":  > last"], Lines);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_omits_a_refused_write_and_reports_each_replayed_write_once()
    {
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> change) => change.After?.Title == "bad" ? "No." : null),
        }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var board = await ann.OpenAsync();
        await ann.LeaveAsync();
        foreach (string title in (string[])["one", "bad", "two", "last"]) await board.AddAsync(new(title));
        await ann.ComeBackAsync(server);

        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        Assert.Equal(["ann:  > one", "ann:  > two", "ann:  > last"], Lines);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_reports_an_item_that_does_not_fit_its_class_as_removed_until_it_is_repaired()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("x");
        await (await ann.MapAsync<WrongCard>("boards/a")).PutAsync("x", new("x", "maybe"));
        await ann.SavedAsync();
        await server.Boards["a"].PutAsync("x", Last);

        await _copy.ReadAsync(server.Boards.FeedAsync, Last);
        Assert.Equal(["ann:  > x", "ann: x > ", ":  > last"], Lines);
        Assert.Contains("maybe", _copy.Changes[1].Problem);
        Assert.Null(_copy.Changes[2].Problem);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_of_a_list_reports_one_change_for_each_insert_move_and_removal()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLists<Card>("boards") }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var list = await ann.ListAsync<Card>("boards/a");
        string one = await list.AddAsync(new("one")), two = await list.InsertAsync(0, new("two"));
        await list.MoveAsync(one, 0);
        await list.MoveAsync(one, 1);
        await list.RemoveAsync(two);
        await list.AddAsync(Last);

        await _copy.ReadAsync(server.Services.GetRequiredService<IReplicatedLists<Card>>().FeedAsync, Last);
        Assert.Equal(["ann:  > one", "ann:  > two", "ann: one > one", "ann: one > one", "ann: two > ", "ann:  > last"], Lines);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_change_feed_of_a_log_reports_each_item_with_its_id_and_user()
    {
        await using var server = await new TeamServer { Collections = hhs => hhs.AddLogs<int>("boards") }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var log = await ann.LogAsync<int>("boards/a");
        await log.AppendRangeAsync([0, 0, 7]);

        var copy = new FeedCopy<int>();
        await copy.ReadAsync(server.Services.GetRequiredService<IReplicatedLogs<int>>().FeedAsync, 7);
        Assert.Equal((await log.ReadAsync()).Select(item => $"ann {item.Id} {item.Item}"), copy.Changes.Select(c => $"{c.UserId} {c.Key} {c.After}"));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(1), InlineData(2), InlineData(3)]
    public async Task The_change_feed_of_concurrent_writes_adds_up_to_the_servers_items_and_is_the_same_after_a_restart(int seed)
    {
        using var folder = new DataFolder();
        var (random, live, later, last) = (new Random(seed), new FeedCopy<Part>(), new FeedCopy<Part>(), new Part("last", "", 0));
        await using (var server = await StartAsync())
        {
            await using var ann = await UserDevice.LogInAsync(server, "ann");
            await using var eve = await UserDevice.LogInAsync(server, "eve");
            IReplicatedMap<Part>[] maps = [PartsOf(server)["a"], await ann.MapAsync<Part>("boards/a"), await eve.MapAsync<Part>("boards/a")];
            var reading = live.ReadAsync(PartsOf(server).FeedAsync, last);
            for (int round = 0; round < 2; round++)
            {
                await eve.LeaveAsync();
                for (int i = 0; i < 50; i++) await WriteAsync(maps[random.Next(3)], $"k{random.Next(3)}", random.Next(100));
                await eve.ComeBackAsync(server);
                await Task.WhenAll(ann.SavedAsync(), eve.SavedAsync());
            }
            await maps[0].AddAsync(last);
            await reading;
            Assert.Equal((await maps[0].ToDictionaryAsync()).ToDictionary(item => ("boards/a", item.Key), item => item.Value), live.Items);
        }

        await using var restarted = await StartAsync();
        await later.ReadAsync(PartsOf(restarted).FeedAsync, last);
        Assert.Equal(live.Changes, later.Changes);
        Assert.Equal(live.Cursors, later.Cursors);

        Task<TeamServer> StartAsync() => new TeamServer { Collections = hhs => hhs.AddMaps<Part>("boards") }
            .StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);
    }

    private static IReplicatedMaps<Part> PartsOf(TeamServer server) => server.Services.GetRequiredService<IReplicatedMaps<Part>>();

    private static Task WriteAsync(IReplicatedMap<Part> map, string key, int dice) => dice switch
    {
        < 25 => map.PutAsync(key, new($"{dice}", "top", dice)),
        < 35 => map.RemoveAsync(key),
        < 60 => map.UpdateAsync(key, part => part with { Shelf = $"{dice}" }),
        _ => map.UpdateAsync(key, part => part with { Stock = part.Stock + dice }),
    };
}

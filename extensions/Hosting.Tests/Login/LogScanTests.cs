using Hhs.Actors.Collections;
using Hhs.Login;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The server reads a whole log to tell a removed user which of her writes are saved. She cannot make it do that again and again.</summary>
public sealed class LogScanTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_user_who_has_used_up_her_budget_gets_no_further_report_but_another_user_does()
    {
        await using var server = await StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await eve.SaveAsync("by Eve");
        await ann.SaveAsync("by Ann");
        await server.GiveAsync("eve", Access.None);
        await Eventually.Holds(() => Count<LoginMessage.Saved>(eve) == 1, "Eve has her report");

        await eve.LeaveAsync();
        await eve.ComeBackAsync(server);
        await Eventually.Holds(() => Count<LoginMessage.Saved>(eve) + Count<LoginMessage.Trouble>(eve) >= 2, "Eve has a second answer");
        Assert.Equal(1, Count<LoginMessage.Saved>(eve));

        await server.GiveAsync("ann", Access.None);
        await Eventually.Holds(() => Count<LoginMessage.Saved>(ann) == 1, "Ann has her report");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_server_asks_for_a_missing_file_again_without_reading_the_log_again()
    {
        await using var server = await StartAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await (await eve.OpenAsync()).PutAsync("job", new("job", File: await eve.AttachAsync()));
        await Eventually.Holds(async () => await server.TitlesAsync() is ["job"], "the server has the item");
        await server.GiveAsync("eve", Access.None);
        // The server sends this answer after it has begun to fetch the file.
        await Eventually.Holds(() => eve.Heard.Any(message => message is LoginMessage.Opened { Access: Access.None }), "Eve has lost her access");
        var socket = Assert.Single(server.Users.SocketsOf(HhsUsers.HashOf("eve")));
        await Eventually.Holds(() => socket.Loop.CallAsync(() => socket.LostAccess.IsStalled("boards/a")), "all attempts have failed");

        await socket.RecheckAsync(haveRightsChanged: false);
        await Eventually.Holds(() => Count<LoginMessage.Saved>(eve) + Count<LoginMessage.Trouble>(eve) >= 2, "Eve has a second answer");
        Assert.Equal(0, Count<LoginMessage.Trouble>(eve));
    }

    [Fact]
    public void The_budget_allows_one_log_of_any_size_and_refills_with_time()
    {
        var (budget, eve) = (new LogScanBudget(costPerEntry: TimeSpan.FromSeconds(1)), HhsUsers.HashOf("eve"));
        Assert.True(budget.TrySpend(eve, entries: 1000, now: TimeSpan.Zero));
        Assert.True(budget.TrySpend(HhsUsers.HashOf("ann"), entries: 1, TimeSpan.FromSeconds(899)));
        Assert.False(budget.TrySpend(eve, entries: 1, TimeSpan.FromSeconds(899)));
        Assert.True(budget.TrySpend(eve, entries: 1, TimeSpan.FromSeconds(900)));
    }

    // One scan uses up a user's budget, and every file is too large for the server.
    private static async Task<TeamServer> StartAsync()
    {
        var server = await new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:attachments:fetch-max"] = "1");
        server.Users.ListenOn(server.Node).LogScans = new(costPerEntry: TimeSpan.FromHours(1));
        return server;
    }

    private static int Count<TMessage>(UserDevice device) => device.Heard.OfType<TMessage>().Count();
}

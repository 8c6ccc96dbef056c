using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.BlazorLab;
using Hhs.Groups;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>A group in a published and trimmed Blazor app. GroupTurnTests in Peer.Tests has the details of turns.</summary>
[Trait("Category", "Long")]
public sealed class LabGroupTests(LabFixture lab) : IClassFixture<LabFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_tabs_share_a_group_through_a_relay_until_their_person_is_removed()
    {
        await using var files = await Chromium.Site.StartAsync(folder: LabFixture.Folder);
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [files.Origin] }, Relay = new() { Enabled = true },
            Objects = new() { FetchTimeout = Hang.Wait },
        });
        await using var ann = await HhsNode.StartAsync(new() { Peers = [relay.Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        var forum = await ann.Groups.OpenAsync<Club>("forum", Rules, $"{relay.Address()}");
        await forum.Map(maps => maps.Posts).PutAsync("hello", new(forum.Me, "hello"));

        var browser = await lab.StartAsync();
        await using var first = await lab.OpenAsync(browser, files.Address);
        string bob = await first.CallAsync<string>("OpenGroup", await forum.InviteAsync(MemberRight.Write));
        Assert.True(await first.CallAsync<bool>("PostInGroup", "old"));
        await first.ReturnsAsync("[hello,old]", "GroupRows");
        await ShareAgendaAsync(forum, first, bob);

        await using var second = await lab.OpenAsync(browser, files.Address);
        await second.SwitchToAsync(from: first);
        Assert.Equal(bob, await second.CallAsync<string>("OpenGroup", [null]));
        await second.CallAsync("RemoveInGroup", "old");
        Assert.True(await second.CallAsync<bool>("PostInGroup", "new"));
        await first.SwitchToAsync(from: second);
        await first.ReturnsAsync("[hello,new]", "GroupRows");

        await forum.RemoveAsync(bob);
        await first.ReturnsAsync("Ended", "GroupAccess");
    }

    // Trimming could break any of these: decimals, times, an order, shared text, a conflict, history and a revert.
    private static async Task ShareAgendaAsync(IGroup<Club> ann, LabPage page, string bob)
    {
        var due = new DateTimeOffset(2999, 3, 1, 19, 0, 0, TimeSpan.FromHours(1));
        var agenda = ann.Map(maps => maps.Agenda);
        await agenda.PutAsync("roof", new("roof", "It leaks.", 10.25m, due));
        await page.ReturnsAsync("roof 10.25 2999-03-01 18:00:00Z It leaks.", "Agenda");
        await page.CallAsync("AddTopic", "shed", 0.1m, due);
        await page.CallAsync("MoveTopic", "shed", "roof");

        await page.Page.EvaluateExpressionAsync(HoldSends);
        await page.CallAsync("TypeMinutes", "roof", 8, " badly");
        await page.CallAsync("SetCost", "roof", 20.75m);
        await (await ann.TextAsync(maps => maps.Agenda, "roof", topic => topic.Minutes)).InsertAsync(3, "still ");
        Assert.True(await (await ann.TransactAsync((maps, tx) => tx.Set(maps.Agenda, "roof", topic => topic.Cost, 30.25m))).WhenFinalAsync());
        await page.Page.EvaluateExpressionAsync("releaseSends()");

        string reason = await page.CallAsync<string>("RetryInGroup");
        Assert.All(["20.75", "30.25"], cost => Assert.Contains(cost, reason, StringComparison.Ordinal));
        await Eventually.Holds(async () => (await agenda.GetAsync("roof"))!.Cost == 20.75m, "Ann has the retried cost");
        Assert.Equal(["shed", "roof"], (await agenda.ToDictionaryAsync()).Keys);
        Assert.Equal($"{bob} 30.25", await page.CallAsync<string>("RevertTopic", "roof"));
        await page.ReturnsAsync("shed 0.1 2999-03-01 18:00:00Z |roof 30.25 2999-03-01 18:00:00Z It still leaks badly.", "Agenda");
    }

    // Keeps the page's writes from the relay, so that Ann's later ones are sealed first.
    private const string HoldSends = """
        {
          const { send } = WebSocket.prototype, held = [];
          WebSocket.prototype.send = function (data) { held.push([this, data.slice()]); };
          globalThis.releaseSends = () => {
            WebSocket.prototype.send = send;
            for (const [socket, data] of held) socket.send(data);
          };
        }
        """;

    private const string Rules = """
        { "maps": {
            "Posts": { "add": { "Post in your own name.": "after.by == author" }, "remove": {} },
            "Agenda": { "fields": { "minutes": "text", "cost": "decimal(2)", "due": "time", "place": "order" }, "history": true,
              "add": { "That is past.": "after.due > now" }, "edit": {} } } }
        """;
}

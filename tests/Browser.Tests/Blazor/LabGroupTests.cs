using Hhs.Actors.Node;
using Hhs.BlazorLab;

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
        var forum = await ann.Groups.OpenAsync<Forum>("forum", Rules, $"{relay.Address()}");
        await forum.Map(maps => maps.Posts).PutAsync("hello", new(forum.Me, "hello"));

        var browser = await lab.StartAsync();
        await using var first = await lab.OpenAsync(browser, files.Address);
        string bob = await first.CallAsync<string>("OpenGroup", await forum.InviteAsync(MemberRight.Write));
        Assert.True(await first.CallAsync<bool>("PostInGroup", "old"));
        await first.ReturnsAsync("[hello,old]", "GroupRows");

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

    private const string Rules = """{ "maps": { "Posts": { "add": { "Post in your own name.": "after.by == author" }, "remove": {} } } }""";
}

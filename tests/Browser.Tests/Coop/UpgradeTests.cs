using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>A co-op that the released page and runtime have made, and whose site is then updated.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Compatibility")]
public sealed class UpgradeTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private const string Editor = "Write to your neighbours";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("hhs-relay-");

    [Fact(Timeout = Hang.Test)]
    public async Task An_old_space_works_until_its_owner_upgrades_it_and_members_follow_with_their_unsent_and_typed_texts()
    {
        ReleasedCoop.SkipWithoutRelease();
        await using var app = new CoopApp { DataDirectory = _data.FullName };
        var (ann, bob) = await FoundWithTheReleaseAsync(app);
        app.Start();

        await ann.GoToAsync(app.Address);
        await ann.SeesAsync("Upgrade this group");
        await ann.SeesFinalAsync("From the old page");
        await ann.OpenAsync("Members");
        string link = await ann.InviteAsync();
        var cy = await Neighbour.VisitAsync(await chromium.StartAsync(), link);
        await cy.JoinAsync("Cy");
        var eve = await Neighbour.VisitAsync(await chromium.StartAsync(), link);
        await eve.JoinAsync("Eve");
        await ann.SeesAsync("Cy member");
        await ann.ClickAsync("Remove", within: "Eve member");
        await eve.SeesAsync("You were removed from this group");
        await eve.Page.CloseAsync();
        string oldLink = $"{app.Address}/#join=" + await ann.RunAsync<string>("return space.invite({ right: 'write' });");
        await cy.SubmitAsync("Post", new { text = "New in the old space" });
        await cy.SeesFinalAsync("New in the old space");
        await cy.NoLongerSeesAsync("Upgrade this group");
        await cy.TypeAsync(Editor, "Half a thought");

        await bob.GoToAsync(app.Address);
        await bob.SeesAsync("New in the old space");
        await bob.RunAsync<object>("await hhs.goOnline(false);");
        await bob.SubmitAsync("Post", new { text = "Written offline" });
        await bob.SeesWaitingAsync("Written offline");

        await ann.ClickAsync("Upgrade");
        await Task.WhenAll(FollowsAsync(ann), FollowsAsync(cy));
        await ann.SpeaksPlainlyAsync();
        await ann.Page.GoToAsync("about:blank");
        Assert.Equal("Half a thought", await cy.TextInAsync(Editor));
        await cy.ClickAsync("Post");
        await cy.SeesFinalAsync("Half a thought");

        await bob.RunAsync<object>("await hhs.goOnline();");
        await bob.SeesFinalAsync("Half a thought");
        await bob.SeesFinalAsync("Written offline");
        await cy.SeesFinalAsync("Written offline");
        Assert.Equal(3, await cy.RunAsync<int>("return (await space.members()).length;"));
        Assert.Equal(4, await cy.RunAsync<int>("return space.map('Posts').count();"));

        await bob.GoToAsync(oldLink);
        await bob.SeesAsync("Half a thought");
        var dan = await Neighbour.VisitAsync(await chromium.StartAsync(), oldLink);
        await dan.JoinAsync("Dan");
        await dan.SeesAsync("The group was upgraded after this link was made", within: "This link does not work");
        await dan.NoLongerSeesAsync("Your groups in this browser");
    }

    public void Dispose() => _data.Delete(recursive: true);

    private async Task<(Neighbour Ann, Neighbour Bob)> FoundWithTheReleaseAsync(CoopApp app)
    {
        await using var released = new ReleasedCoop();
        await released.StartAsync(app, ReleasedCoop.Runtime);
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await ann.FoundAsync("Ann");
        await ann.OpenAsync("Members");
        var bob = await Neighbour.VisitAsync(await chromium.StartAsync(), await ann.InviteAsync());
        await bob.ClickAsync("I am new here");
        await bob.JoinAsync("Bob");
        await bob.SubmitAsync("Post", new { text = "From the old page" });
        await bob.SeesFinalAsync("From the old page");
        await Task.WhenAll(ann.WhenAppIsKeptAsync(), bob.WhenAppIsKeptAsync());
        await Task.WhenAll(ann.Page.GoToAsync("about:blank"), bob.Page.GoToAsync("about:blank"));
        return (ann, bob);
    }

    private static async Task FollowsAsync(Neighbour member)
    {
        await Eventually.Holds(() => member.RunAsync<bool>("return space.type === 'group';"), "the page has followed the upgrade");
        await member.NoLongerSeesAsync("Upgrade this group");
        await member.NoLongerSeesAsync("being upgraded");
    }
}

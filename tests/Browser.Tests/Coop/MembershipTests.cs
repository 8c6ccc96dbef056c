using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>What managers and owners do in a group's app: links, removals, erasures, handing over, and moving.</summary>
[Trait("Category", "Long")]
public sealed class MembershipTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-moved").FullName;

    [Fact(Timeout = Hang.Test)]
    public async Task Managers_learn_that_a_link_has_closed_and_an_owner_erases_a_person_across_a_reload()
    {
        await using var app = new CoopApp();
        var (ann, bob) = await StartClubAsync(app);
        await ann.SeesAsync("People who have joined by it: 1");
        Assert.Equal(1000, await ann.RunAsync<int>("return (await space.links())[0].uses;"));
        await ann.ClickAsync("Make manager", within: "Bob member");

        var cyra = await JoinByALinkForOneAsync(ann, bob);
        string photo = await PostPhotoAsync(cyra, "My knee is injured", keeper: ann);
        await ann.OpenAsync("Members");
        await bob.ClickAsync("Get a new link");
        await bob.SeesAsync("Copy", within: "A link admits");
        await ann.NoLongerSeesAsync(LinkClosed);
        await RemoveAndDeleteEntriesAsync(ann, bob);
        await EraseAsync(ann, cyra);
        Assert.Equal(0, await ann.RunAsync<int>($"return (await hhs.attachment({photo})).here;"));

        await ann.RunAsync<object>("await space.invite({ right: 'write', expires: 2 });");
        await ann.SeesAtRedrawAsync("It has expired");
        await ann.ClickAsync("We need none");
        await ann.NoLongerSeesAsync(LinkClosed);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_has_lost_her_right_to_write_can_dismiss_the_post_that_was_not_saved()
    {
        await using var app = new CoopApp();
        var (ann, bob) = await StartClubAsync(app);
        await app.WorkOfflineAsync(bob, async () =>
        {
            await bob.SubmitAsync("Post", new { text = "Too late" });
            await bob.SeesAsync("Offline 1 not sent");
        }, ann);
        await ann.RunAsync<object>("await space.setRight((await space.members()).find(member => member.right === 'write').person, 'read');");

        await bob.Page.GoToAsync(app.Address);
        await bob.SeesAsync("You can only read in this group");
        await bob.ClickAsync("Dismiss");
        await bob.NoLongerSeesAsync("Too late");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_move_the_owner_brings_a_members_photo_back_and_the_member_one_of_her_undone_posts()
    {
        await using var lost = new CoopApp();
        var (ann, bob) = await StartClubAsync(lost);
        string words = await ann.WriteDownPhraseAsync();
        string photo = await PostPhotoAsync(bob, "Our garden", keeper: ann);
        await ann.Page.GoToAsync("about:blank");
        foreach (string text in (string[])["Plums to give away", "Never mind"])
        {
            await bob.SubmitAsync("Post", new { text });
            await bob.SeesFinalAsync(text);
        }
        await bob.Page.GoToAsync("about:blank");
        lost.Disconnect();
        await using var app = new CoopApp { Replaces = lost, DataDirectory = _folder, Settings = [("Hhs:transport:trusted-proxies:0", "127.0.0.1")] };
        app.Start();
        await ann.Page.GoToAsync(app.Address);
        await ann.SeesAtRedrawAsync("First ask the person who runs the site for its setup link");
        await ann.SeesButtonsAsync(NewServer);
        await ann.GoToAsync($"{app.Address}/#found={File.ReadAllText(Path.Join(_folder, "operator-secret")).Trim()}");
        await ann.SeesAtRedrawAsync("Move the group");
        await ann.SubmitAsync("Move the group", new { words });
        await ann.NoLongerSeesAsync(NewServer);
        int size = await ann.RunAsync<int>($"return {photo}.size;");
        var relay = app.Services.GetRequiredService<HhsNode>();
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Any(one => photo.Contains($"{one.Id}") && one.Bytes >= size), "the photo is back");

        await bob.Page.GoToAsync(app.Address);
        await bob.SeesAsync("“Plums to give away” is gone", within: "The group has lost some changes");
        await bob.SpeaksPlainlyAsync();
        await bob.ClickAsync("Put back", within: "“Plums to give away” is gone");
        await bob.NoLongerSeesAsync("“Plums to give away” is gone");
        await bob.ClickAsync("Dismiss", within: "“Never mind” is gone");
        await bob.NoLongerSeesAsync("Never mind");
        await ann.OpenAsync("Forum");
        await ann.SeesFinalAsync("Plums to give away");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_owner_moves_the_group_to_a_new_server_hands_it_over_and_leaves()
    {
        await using var lost = new CoopApp();
        var (ann, bob) = await StartClubAsync(lost);
        var (link, words) = (await LinkOfAsync(ann), await ann.WriteDownPhraseAsync());
        await bob.SeesAllSavedAsync();

        lost.Disconnect();
        await bob.SubmitAsync("Post", new { text = "Is anybody there?" });
        await bob.SeesAsync("Offline 1 not sent");
        await bob.SeesAsync("The server cannot be reached");
        await using var app = new CoopApp { Replaces = lost };
        app.Start();
        await ann.ReloadFromSiteAsync();
        await bob.SeesAtRedrawAsync(NewServer);
        await bob.SeesAsync("ask Ann to open the app", within: NewServer);
        await bob.SpeaksPlainlyAsync();
        await ann.SubmitAsync("Move the group", new { words = await bob.RunAsync<string>("return hhs.words();") });
        await ann.SeesAsync("This needs the recovery phrase of an owner");
        await ann.SpeaksPlainlyAsync();
        await ann.SubmitAsync("Move the group", new { words });
        await bob.NoLongerSeesAsync(NewServer);
        await bob.SeesFinalAsync("Is anybody there?");
        await ann.OpenAsync("Forum");
        await ann.SeesFinalAsync("Is anybody there?");
        var cyra = await Neighbour.VisitAsync(await chromium.StartAsync(), link);
        await cyra.JoinAsync("Cyra");
        await cyra.SeesAsync("Is anybody there?");
        await cyra.Page.CloseAsync();

        await ann.OpenAsync("Settings");
        await ann.ClickAsync("Leave the group");
        await ann.SeesAsync("You are the only owner");
        await ann.OpenAsync("Members");
        await ann.SeesAsync("Choose a second owner");
        await ann.ClickAsync("Make owner", within: "Bob member");
        await ann.SubmitAsync("Yes, make an owner", new { words });
        await ann.NoLongerSeesAsync("Choose a second owner");
        await ann.OpenAsync("Settings");
        await ann.ClickAsync("Leave the group");
        await ann.SubmitAsync("Leave", new { words });
        await ann.SeesAsync("You have left this group");
        await ann.Page.ReloadAsync();
        await ann.SeesAsync("You have left this group");
        await ann.SpeaksPlainlyAsync();

        await bob.OpenAsync("Members");
        await bob.SeesAsync("Ann former member");
        await bob.ClickAsync("Get a new link");
        await ann.GoToAsync(await LinkOfAsync(bob));
        await ann.JoinAsync("Ann");
        await bob.SeesAsync("Ann member · no. 1");
        await ann.OpenAsync("Settings");
        await ann.ClickAsync("Leave the group");
        await ann.ClickAsync("Leave");
        await bob.SeesAsync("Ann former member");
        await ann.SeesAsync("You have left this group");
        await ann.Page.EvaluateExpressionAsync("window.confirm = question => question.startsWith('Delete your copy')");
        await ann.ClickAsync("Sign out");
        await ann.SeesAsync("Join your group");
        Assert.DoesNotContain("hhs-note", await ann.Page.EvaluateExpressionAsync<string>("JSON.stringify(localStorage)"), StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>Waits until a manager's device has the photo in full size, and returns its reference.</summary>
    private static async Task<string> PostPhotoAsync(Neighbour author, string text, Neighbour keeper)
    {
        await author.ChoosePhotoAsync();
        await author.SubmitAsync("Post", new { text });
        await keeper.OpenAsync("Forum");
        await keeper.SeesFinalAsync(text);
        await keeper.OpenAsync("Settings");
        await keeper.SeesAsync("This device has all photos.");
        string photo = await keeper.RunAsync<string>("return JSON.stringify([...(await space.map('Posts').all()).values()].find(post => post.photo).photo);");
        Assert.True(await keeper.RunAsync<bool>($"const photo = {photo}; return (await hhs.attachment(photo)).here === photo.size;"));
        return photo;
    }

    private async Task<(Neighbour Ann, Neighbour Bob)> StartClubAsync(CoopApp app)
    {
        var (anns, bobs) = (await chromium.StartAsync(), await chromium.StartAsync());
        app.Start();
        var ann = await Neighbour.VisitAsync(anns, app.Address);
        await ann.FoundAsync("Ann");
        await ann.OpenAsync("Members");
        var bob = await Neighbour.VisitAsync(bobs, await ann.InviteAsync());
        await bob.JoinAsync("Bob");
        await ann.SeesAsync("Bob member · no. 2");
        await bob.OpenAsync("Forum");
        return (ann, bob);
    }

    private async Task<Neighbour> JoinByALinkForOneAsync(Neighbour ann, Neighbour bob)
    {
        string link = await ann.RunAsync<string>("return `${location.origin}/#join=${await space.invite({ right: 'write' })}`;");
        var cyra = await Neighbour.VisitAsync(await chromium.StartAsync(), link);
        await cyra.JoinAsync("Cyra");
        await bob.SeesAsync("It has admitted all the people", within: LinkClosed);
        return cyra;
    }

    private static async Task RemoveAndDeleteEntriesAsync(Neighbour ann, Neighbour bob)
    {
        await bob.RunAsync<object>("""
            const post = { by: me, at: 1, text: 'The minutes of May' }, tool = { by: me, name: 'Drill' };
            await space.whenFinal((await space.transact({ do: [['Posts', 'put', me, post], ['Tools', 'put', me, tool]] })).entry);
            """);
        await ann.Page.EvaluateExpressionAsync("window.confirm = question => Boolean(window.asked = question)");
        await ann.ClickAsync("Remove", within: "Bob manager");
        await ann.SeesAsync("Posts (1) Tools (1)", within: "Bob is no longer in the group");
        Assert.Contains("closes the invitation link", await ann.Page.EvaluateExpressionAsync<string>("asked"), StringComparison.Ordinal);
        await ann.SpeaksPlainlyAsync();
        await ann.Page.EvaluateExpressionAsync("document.querySelector('[name=maps][value=Posts]').click()");
        await ann.ClickAsync("Delete these entries");
        await ann.NoLongerSeesAsync("Bob is no longer in the group");
        Assert.Equal("2 0", await ann.RunAsync<string>("return `${await space.map('Posts').count()} ${await space.map('Tools').count()}`;"));

        await bob.SeesAsync("You were removed from this group");
        foreach (string tab in (string[])["Forum", "Members", "Settings"])
        {
            await bob.OpenAsync(tab);
            await bob.SpeaksPlainlyAsync();
        }
        await ann.Page.ReloadAsync();
        await ann.SeesAsync("Somebody who knew it has left", within: LinkClosed);
    }

    private static async Task EraseAsync(Neighbour ann, Neighbour cyra)
    {
        await ann.RunAsync<object>("""
            const [[cyra]] = await space.map('People').find({ where: { name: 'Cyra' } });
            await space.whenFinal((await space.transact({ do: [['Accounts', 'put', cyra, { minutes: 120 }]] })).entry);
            """);
        await ann.ClickAsync("Erase", within: "Cyra member");
        await ann.SeesAsync("Posts (1)", within: "Erase Cyra?");
        await ann.RunAsync<object>("await hhs.goOnline(false);");
        await ann.ClickAsync("Erase for good");
        await ann.SeesAsync("Erasing a person");
        await ann.Page.ReloadAsync();
        await ann.ClickAsync("Finish the erasure");

        await ann.SeesAsync("Accounts (1): An account stays", within: "The person is erased only in part");
        await ann.SeesAsync("keep all that they have read");
        await ann.SpeaksPlainlyAsync();
        await cyra.SeesAsync("You were removed from this group");
        await ann.NoLongerSeesAsync("Cyra");
        string items = await ann.RunAsync<string>("return JSON.stringify(await space.readFinal());");
        Assert.DoesNotMatch("Cyra|knee", items);
        Assert.Contains("The minutes of May", items, StringComparison.Ordinal);
    }

    private static async Task<string> LinkOfAsync(Neighbour manager)
    {
        await manager.SeesAsync("Copy", within: "A link admits");
        return await manager.Page.EvaluateExpressionAsync<string>("fieldOf('Invitation link').value");
    }

    private const string LinkClosed = "The invitation link has closed";
    private const string NewServer = "The group has a new server";
}

using Hhs.Actors.Node;
using Hhs.Browser.Tests.Chromium;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The ways into a group: founding, invitations and the recovery phrase.</summary>
[Trait("Category", "Long")]
public sealed class EnteringTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_browser_that_keeps_no_data_is_told_so_instead_of_getting_a_membership_that_ends_with_its_page()
    {
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), "about:blank");
        await ann.Page.EvaluateExpressionOnNewDocumentAsync("delete Navigator.prototype.locks");

        await ann.Page.GoToAsync(app.Address);

        await ann.UntilAsync("text => document.body.innerText.includes(text)", "This browser keeps no data for the app");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_newcomer_joins_before_the_runtime_has_started_and_learns_why_a_link_fails_and_comes_back_after_a_removal()
    {
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await ann.FoundAsync("Ann");
        await ann.SubmitAsync("Post", new { text = "Welcome" });
        await ann.SeesFinalAsync("Welcome");
        Assert.Equal($"{app.Services.GetRequiredService<HhsNode>().KeyId}", await ann.RunAsync<string>("return (await space.status()).sealer;"));
        string closed = await LinkAsync(app, ann);
        await ann.RunAsync<object>("for (const { link } of await space.links()) await space.closeLink(link);");
        string link = await LinkAsync(app, ann);

        var runtime = new TaskCompletionSource();
        app.BeforeRequest = path => path.StartsWith("/_framework/", StringComparison.Ordinal) ? runtime.Task : Task.CompletedTask;
        var bob = await Neighbour.VisitAsync(await chromium.StartAsync(), link);
        await bob.SeesAsync("Our co-op");
        await bob.SeesButtonsAsync("You are invited", "Join the group", "I am a member on another device");
        await bob.JoinAsync("Bob");
        await bob.SeesAsync("Joining the group");
        runtime.SetResult();
        await bob.SeesAsync("Welcome");
        await ann.OpenAsync("Members");
        await ann.SeesAsync("Bob member");

        var stranger = await Neighbour.VisitAsync(await chromium.StartAsync(), closed);
        await IsRefusedAsync(stranger, "The link was closed");
        await stranger.NoLongerSeesAsync("Your groups in this browser");
        await stranger.SubmitAsync("Open the link", new { link });
        await IsRefusedAsync(stranger, "admitted all the people that it was made for");
        await stranger.Page.CloseAsync();

        await ann.RunAsync<object>("await space.remove((await space.members()).find(({ person }) => person !== me).person);");
        await bob.SeesAsync("You were removed from this group");
        await bob.GoToAsync(link);
        await IsRefusedAsync(bob, "You were removed from the group after this link was made");
        await bob.SubmitAsync("Open the link", new { link = closed[..^9] });
        await IsRefusedAsync(bob, "A part of it is missing");
        await bob.SubmitAsync("Open the link", new { link = $"Join us: {(await LinkAsync(app, ann)).Insert(90, " ")} See you on Friday!" });
        await bob.JoinAsync("Bob");
        await bob.SubmitAsync("Post", new { text = "I am back" });
        await ann.OpenAsync("Forum");
        await ann.SeesFinalAsync("I am back");

        await bob.GoToAsync($"{app.Address}/#welcome");
        await bob.FoundAsync("Bobby");
        await bob.SeesAsync("No posts yet");
        await bob.GoToAsync($"{app.Address}/#welcome");
        await bob.SeesAsync("Bobby opened last", within: "Your groups in this browser");
        await bob.SpeaksPlainlyAsync();
        await bob.UntilAsync("() => [...document.querySelectorAll('.row')].find(row => textOf(row) === 'Ann, Bob Open').lastChild.click() ?? true");
        await bob.SeesAsync("I am back");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_device_takes_a_copied_phrase_names_a_mistyped_word_and_removes_the_lost_phone()
    {
        await using var app = new CoopApp();
        app.Start();
        var phone = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await phone.FoundAsync("Ann");
        await phone.Page.EvaluateExpressionAsync("""
            navigator.clipboard.writeText = async text => { window.copied = text; };
            navigator.credentials.store = async ({ password }) => { window.offered = password; };
            """);
        await phone.ClickAsync("Show the phrase");
        await phone.ClickAsync("Copy the phrase");
        await phone.ClickAsync("Save as a password");
        await phone.UntilAsync("() => window.copied && copied === window.offered");
        string[] words = (await phone.Page.EvaluateExpressionAsync<string>("copied")).Split(' ');
        await phone.ClickAsync("I have saved it");

        var tablet = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await tablet.ClickAsync("I am a member on another device");
        await tablet.SubmitAsync("Add this device", new { words = string.Join(' ', [.. words[..6], "oops", .. words[7..]]) });
        await tablet.SeesAsync("Word 7, “oops”,");
        await tablet.Page.EvaluateExpressionAsync("document.querySelector('[type=checkbox]').click()");
        await tablet.UntilAsync("() => fieldOf('Your recovery phrase').type === 'text' && fieldOf('Your recovery phrase').value.includes('oops')");
        Assert.False(await tablet.Page.EvaluateExpressionAsync<bool>("JSON.stringify([sessionStorage, localStorage]).includes('oops')"));
        await tablet.SubmitAsync("Add this device", new { words = string.Join(' ', words[1..]) });
        await tablet.SeesAsync("has 24 words, and you have typed 23");
        await tablet.AddDeviceAsync(string.Join(' ', words));
        await tablet.SubmitAsync("Post", new { text = "From my tablet" });
        await phone.SeesAsync("Ann", within: "From my tablet");
        await tablet.NoLongerSeesAsync("lost a device");

        await tablet.OpenAsync("Settings");
        await tablet.ClickAsync("This one is lost");
        await tablet.SpeaksPlainlyAsync();
        await tablet.SubmitAsync("Remove the device", new { words = string.Join(' ', words) });
        await phone.SeesAsync("This device was removed");
        await tablet.NoLongerSeesAsync("This one is lost");

        await phone.GoToAsync($"{app.Address}/#welcome");
        await phone.AddDeviceAsync(string.Join(' ', words));
        await phone.SubmitAsync("Post", new { text = "Found it again" });
        await tablet.OpenAsync("Forum");
        await tablet.SeesFinalAsync("Found it again");

        await phone.OpenAsync("Settings");
        await phone.ClickAsync("Rename", within: "this device Rename");
        await phone.SubmitAsync("Save", new { name = "Phone (work)" });
        await tablet.OpenAsync("Settings");
        await tablet.SeesAtRedrawAsync("Phone (work) last used");
        await phone.ClickAsync("Sign out");
        await tablet.SeesAtRedrawAsync("Earlier devices");
        await tablet.NoLongerSeesAsync("Phone (work)");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_final_item_has_no_mark_although_the_members_last_write_of_it_was_rolled_back()
    {
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await ann.FoundAsync("Ann");
        await ann.OpenAsync("Tools");
        await ann.SubmitAsync("Lend", new { name = "Drill" });
        var bob = await Neighbour.VisitAsync(await chromium.StartAsync(), await LinkAsync(app, ann));
        await bob.JoinAsync("Bob");
        await bob.OpenAsync("Tools");
        await bob.SeesFinalAsync("From Ann");

        await bob.RunAsync<object>("await hhs.goOnline(false);");
        await bob.ClickAsync("Borrow");
        await bob.SeesWaitingAsync("borrowed by Bob");
        await ann.ClickAsync("Borrow");
        await ann.SeesFinalAsync("borrowed by Ann");
        await bob.RunAsync<object>("await hhs.goOnline();");

        await bob.SeesFinalAsync("borrowed by Ann");
        Assert.False(await bob.RunAsync<bool>("return space.isFinal('Loans', [...(await space.map('Loans').all()).keys()][0]);"));
    }

    // The link admits one person.
    private static async Task<string> LinkAsync(CoopApp app, Neighbour manager) =>
        $"{app.Address}/#join=" + await manager.RunAsync<string>("return space.invite({ right: 'write' });");

    private static async Task IsRefusedAsync(Neighbour guest, string reason)
    {
        await guest.JoinAsync("Bob");
        await guest.SeesAsync(reason, within: "This link does not work");
        await guest.SpeaksPlainlyAsync();
    }
}

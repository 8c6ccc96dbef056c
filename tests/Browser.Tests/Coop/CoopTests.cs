using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Three people in samples/Coop. Ann founds it, and the site's relay seals.</summary>
[Trait("Category", "Long")]
public sealed class CoopTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Question = "Who mends <b>bicycles</b>?";
    private const string Advert = "Cheap watches";
    private const string Nameless = "Former members without a name";
    private const string RecordProgress = """
        window.shownProgress = '';
        new MutationObserver(() => shownProgress ||= document.querySelector('.welcome p[role=status]')?.textContent ?? '')
          .observe(document.body, { subtree: true, childList: true });
        """;

    [Fact(Timeout = Hang.Test)]
    public async Task Three_members_post_vote_lend_and_pay_and_offline_work_that_breaks_a_rule_is_rolled_back()
    {
        var (anns, bobs, cys) = (await chromium.StartAsync(), await chromium.StartAsync(), await chromium.StartAsync());
        await using var app = new CoopApp();
        app.Start();

        var ann = await Neighbour.VisitAsync(anns, app.Address);
        await ann.FoundAsync("Ann");
        await ann.SeesAllSavedAsync();
        await ann.OpenAsync("Members");
        string link = await ann.InviteAsync();

        var bob = await Neighbour.VisitAsync(bobs, link);
        await bob.Page.EvaluateExpressionAsync(RecordProgress);
        await bob.JoinAsync("Bob");
        var cy = await Neighbour.VisitAsync(cys, link);
        await cy.JoinAsync("Cy");
        await cy.SeesAllSavedAsync();

        await PostAsync(ann, bob, cy);
        Assert.Equal("Joining the group…", await bob.Page.EvaluateExpressionAsync<string>("shownProgress"));
        await PayAsync(ann, bob, cy);
        await VoteAsync(ann, bob, cy);
        await WorkOfflineAsync(app, ann, bob, cy);
        await ReviewAsync(bob, cy);
        await RemoveAsync(ann, bob, cy);
        await EraseAsync(ann, bob);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_coop_of_format_1_with_earlier_rules_keeps_working_and_adopts_the_present_ones_after_raising_its_format()
    {
        await using var app = new CoopApp { Settings = [("Hhs:relay:members-only", "false")] };
        app.Start();
        app.Edits["/rules.json"] = File.ReadAllText(Checkout.At("tests/Model.Tests/Features/Rules/Examples/Unsafe/coop.json"));
        var ann = await OwnFirstFormatAsync(app);
        await ann.OpenAsync("Tools");
        await ann.SubmitAsync("Lend", new { name = "Drill" });
        await ann.ClickAsync("Borrow");
        await ann.ClickAsync("Return");
        await ann.SeesAsync("available");
        await ann.OpenAsync("Polls");
        await ann.ClickAsync("New poll");
        await ann.SubmitAsync("Ask", new { question = "When?", answers = "Monday\nFriday" });
        await ann.PressAsync("Vote", within: "Friday");
        await ann.SeesAsync("Friday your vote");
        Assert.StartsWith("Friday your vote", await ann.Page.EvaluateExpressionAsync<string>("textOf(document.activeElement)"));

        await ann.OpenAsync("Members");
        await ann.ClickAsync("Make moderator");
        await ann.SeesAsync("Dismiss as moderator");
        app.Edits.Clear();
        await ann.ReloadFromSiteAsync();
        await ann.SeesAsync("first update the group’s format under Settings", within: "This site has new rules");
        await ann.ClickAsync("Adopt these rules");
        await ann.SeesAsync("This needs the group’s new format.");
        await ann.OpenAsync("Settings");
        await ann.ClickAsync("Update the group’s format");
        await ann.ClickAsync("Update the format");
        await ann.NoLongerSeesAsync("the group’s format");
        await ann.ClickAsync("Adopt these rules");
        await ann.NoLongerSeesAsync("This site has new rules");
        await ann.OpenAsync("Polls");
        await ann.SeesAsync("Friday your vote");
        await ann.SeesAsync("Ask a manager to open your account first. Managers do that under Time.");
        await ann.ClickAsync("Remove");
        await ann.SeesAsync("No polls yet.");
    }

    // A page founds only groups of the newest format. So a node founds this one, and makes Ann an owner.
    private async Task<Neighbour> OwnFirstFormatAsync(CoopApp app)
    {
        var relay = app.Services.GetRequiredService<HhsNode>();
        await using var founder = await HhsNode.StartAsync(new() { Peers = [new(relay.KeyId.Hash, new(app.RelayUrl))] });
        await FirstFormatGroup.FoundAsync(founder, "coop", app.Edits["/rules.json"], relay.KeyId);
        var group = await founder.Groups.OpenAsync<Maps>("coop");
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), $"{app.Address}/#join={await group.InviteAsync(MemberRight.Write)}");
        await ann.JoinAsync("Ann");
        await Eventually.Holds(async () => (await group.MembersAsync()).Count == 2, "Ann has joined");
        await group.SetRightAsync((await group.MembersAsync()).Single(member => member.Person != group.Me).Person, MemberRight.Own);
        return ann;
    }

    private sealed record Maps(MapMember<JsonObject> People);

    private static async Task PostAsync(Neighbour ann, Neighbour bob, Neighbour cy)
    {
        await (await bob.Page.WaitForSelectorAsync("[type=file]")).UploadFileAsync(Checkout.At("docs/images/desktop.png"));
        await bob.SubmitAsync("Post", new { text = Question });
        await cy.SeesFinalAsync(Question);
        await cy.SeesPhotoAsync();
        await cy.SubmitAsync("Post", new { text = Advert });
        await bob.SeesButtonsAsync(Question, "Edit", "Remove");
        await bob.SeesButtonsAsync(Advert);

        await ann.ClickAsync("Make moderator", within: "Ann owner");
        await ann.OpenAsync("Forum");
        await ann.SeesButtonsAsync(Advert, "Remove");
    }

    private static async Task VoteAsync(Neighbour ann, Neighbour bob, Neighbour cy)
    {
        await OpenAsync("Polls", ann, bob, cy);
        await ann.ClickAsync("New poll");
        await ann.SubmitAsync("Ask", new { question = "When do we meet?", answers = "monday\nMonday\nFriday" });
        await bob.ClickAsync("Vote", within: "Monday");
        await cy.SeesAsync("Monday Vote 1");
        await cy.ClickAsync("Vote", within: "Friday");
        await bob.ClickAsync("Vote", within: "Friday");
        await ann.SeesAsync("When do we meet? Monday Vote 0 Friday Vote 2");
    }

    private static async Task PayAsync(Neighbour ann, Neighbour bob, Neighbour cy)
    {
        await OpenAsync("Time", ann, bob, cy);
        await bob.SeesButtonsAsync("Time bank");
        await bob.SeesAsync("Managers open them here.");
        foreach (int opened in (int[])[1, 2, 3])
        {
            await ann.ClickAsync("Open account");
            await ann.SeesButtonsAsync("Time bank", [.. Enumerable.Repeat("Open account", 3 - opened)]);
        }
        await bob.SubmitAsync("Pay", new { to = "Cy", minutes = "121", note = "a new wheel" });
        await bob.SeesAsync("Not enough time.");
        await bob.SubmitAsync("Pay", new { to = "Cy", minutes = "45", note = "a flat tyre" });
        await cy.SeesFinalAsync("45 min to Cy: a flat tyre");
        await cy.SeesAsync("Cy 165 min");
        await cy.SeesAsync("Bob 75 min");
        await ann.ClickAsync("Remove the receipt");
        await cy.NoLongerSeesAsync("a flat tyre");
        await bob.SubmitAsync("Pay", new { to = "Cy", minutes = "75", note = "a new chain" });
        await bob.SeesAsync("Bob 0 min");
        await bob.SeesButtonsAsync("For which help?", "Pay");
    }

    // Bob's work reaches the others only after theirs is final.
    private static async Task WorkOfflineAsync(CoopApp app, Neighbour ann, Neighbour bob, Neighbour cy)
    {
        await OpenAsync("Tools", ann, bob, cy);
        await ann.SubmitAsync("Lend", new { name = "Drill" });
        await bob.SeesAsync("available", within: "Drill");
        await bob.SubmitAsync("Lend", new { name = "Saw" });
        await cy.ClickAsync("Borrow", within: "Saw");
        await bob.SeesAsync("borrowed by Cy", within: "Saw");
        foreach (var member in (Neighbour[])[ann, bob, cy]) await member.SeesFinalAsync("borrowed by Cy");
        await bob.WhenAppIsKeptAsync();
        app.Disconnect();
        foreach (var member in (Neighbour[])[ann, bob, cy]) await member.SeesAsync("Offline");

        await bob.ClickAsync("Mark as returned", within: "Saw");
        await bob.SeesAsync("available", within: "Saw");
        await bob.ClickAsync("Borrow", within: "Drill");
        await bob.SeesAsync("borrowed by Bob not saved yet");
        await bob.Page.ReloadAsync();
        await bob.SeesAsync("borrowed by Bob not saved yet");
        await bob.OpenAsync("Forum");
        await bob.SeesPhotoAsync();
        await bob.SubmitAsync("Reply", new { text = "Is this spam?" }, within: "Cheap watches Your reply");
        await bob.SeesWaitingAsync("Is this spam?");
        await bob.ClickAsync("Edit", within: Question);
        await bob.SubmitAsync("Save", new { text = "Who mends boats?" });
        await bob.SeesWaitingAsync("Who mends boats?");
        await bob.Page.GoToAsync("about:blank");

        app.Connect();
        await ann.ReconnectAsync();
        await cy.ReconnectAsync();
        await ann.OpenAsync("Forum");
        await ann.ClickAsync("Remove", within: Advert);
        await ann.NoLongerSeesAsync(Advert);
        await ann.ClickAsync("Remove", within: Question);
        await ann.NoLongerSeesAsync(Question);
        await cy.ClickAsync("Return", within: "Saw");
        await cy.ClickAsync("Borrow", within: "Saw");
        await cy.SeesAsync("borrowed by Cy", within: "Saw");
        await cy.ClickAsync("Borrow", within: "Drill");
        await cy.SeesFinalAsync("From Ann · borrowed by Cy");
        await ann.SeesAllSavedAsync();
        await bob.Page.GoToAsync($"{app.Address}/#tools");
    }

    private static async Task ReviewAsync(Neighbour bob, Neighbour cy)
    {
        await bob.SeesAsync("Your loan: Drill not saved Somebody else has borrowed this tool.");
        await bob.SeesAsync("Your post: Is this spam? not saved That post is gone.");
        await bob.SeesAsync("Your change not saved Another member or device has removed this first. Who mends boats?");
        await bob.SpeaksPlainlyAsync();
        await bob.ClickAsync("Dismiss", within: "Who mends boats?");
        await bob.SeesButtonsAsync("Your loan", "Dismiss");
        await bob.SeesButtonsAsync("From Ann · borrowed by Cy");
        await bob.SeesAsync("From Bob · borrowed by Cy");   // Bob's late return has not ended Cy's second loan
        await bob.SeesButtonsAsync("Your return: Saw", "Dismiss");
        await bob.ClickAsync("Dismiss", within: "Your return");
        await bob.NoLongerSeesAsync("Your return");
        await bob.ClickAsync("Dismiss", within: "Your post");
        await bob.NoLongerSeesAsync("Your post");

        await cy.ClickAsync("Return", within: "Drill");
        await bob.ClickAsync("Retry");
        await bob.NoLongerSeesAsync("Your loan");
        await cy.SeesFinalAsync("borrowed by Bob");
    }

    private static async Task RemoveAsync(Neighbour ann, Neighbour bob, Neighbour cy)
    {
        await OpenAsync("Members", ann, bob);
        await bob.SeesButtonsAsync("Cy member");
        await ann.ClickAsync("Remove", within: "Cy member");
        await cy.SeesAsync("You were removed");
        await cy.SeesButtonsAsync("");
        await ann.SeesAsync("The invitation link has closed");
        await ann.SeesButtonsAsync("A link admits", "Invite");
        await ann.ClickAsync("Delete these entries");
        await ann.SeesAsync("An account stays", within: "Some entries were not deleted");
        await bob.OpenAsync("Polls");
        await bob.SeesAsync("Friday your vote 1");
        await ann.ClickAsync("Clear the name", within: "Cy former member");
        await ann.NoLongerSeesAsync("Cy former member");
    }

    // Cy's account stays, because the rules keep it.
    private static async Task EraseAsync(Neighbour ann, Neighbour bob)
    {
        await ann.ClickAsync("Make owner", within: "Bob member");
        await ann.ClickAsync("Yes, make an owner");
        await bob.OpenAsync("Members");
        await bob.SeesAsync(Nameless);
        await ann.ClickAsync(Nameless);
        await ann.ClickAsync("Erase", within: "A former member");
        await ann.ClickAsync("Erase for good");
        await ann.SeesAsync("forgets when it next opens the app with a connection");
        await ann.NoLongerSeesAsync(Nameless);
        await bob.UntilAsync("text => dispatchEvent(new Event('focus')) && !textOf(document.body).includes(text)", Nameless);
    }

    private static Task OpenAsync(string tab, params Neighbour[] members) => Task.WhenAll(members.Select(member => member.OpenAsync(tab)));
}

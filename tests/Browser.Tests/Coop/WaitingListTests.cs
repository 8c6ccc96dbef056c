using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Runs the rules and the screen of the manual's page as they are printed.</summary>
[Trait("Category", "Long")]
public sealed class WaitingListTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_loser_of_the_last_place_waits_and_moves_up_when_a_member_cancels_or_is_removed()
    {
        await using var app = new CoopApp();
        app.Deploy(Checkout.Samples(Page, "js").Single(), Checkout.Samples(Page, "json").Single());
        var members = await app.GatherAsync(chromium, "Ann", "Bob", "Cy");
        var (ann, bob, cy) = (members[0], members[1], members[2]);
        await ann.OpenAsync("Events");
        await ann.ClickAsync("New event");
        await ann.SubmitAsync("Add", new { title = "Outing", places = "1" });
        await bob.SeesAsync("Going: nobody");

        await app.WorkOfflineAsync(bob, async () =>
        {
            await bob.ClickAsync("Sign up");
            await bob.SeesAsync("Going: nobody Waiting: nobody Your change counts once the server has it.");
        }, ann, cy);
        await cy.ClickAsync("Sign up");
        await cy.SeesAsync("You have a place.");
        await bob.Page.GoToAsync($"{app.Address}/#settings");
        await ann.SeesAsync("Going: Cy Waiting: Bob");
        await bob.OpenAsync("Events");
        await bob.SeesAsync("You are number 1 on the waiting list.");
        await bob.NoLongerSeesAsync("not saved");

        await ann.ClickAsync("Sign up");
        await ann.SeesAsync("You are number 2 on the waiting list.");
        await cy.ClickAsync("Cancel");
        await bob.SeesAsync("Going: Bob Waiting: Ann You have a place.");
        await cy.ClickAsync("Sign up");
        await bob.SeesAsync("Going: Bob Waiting: Ann, Cy");

        await ann.OpenAsync("Members");
        await ann.ClickAsync("Remove", within: "Bob member");
        await cy.SeesAsync("Going: Ann Waiting: Cy");
        await bob.SeesAsync("You were removed");
        await bob.SeesAsync("Going: Ann");
        await bob.NoLongerSeesAsync("Your change counts");
        await bob.GoToAsync(await ann.InviteAsync());
        await bob.JoinAsync("Bob");
        await bob.ClickAsync("Sign up");
        await cy.SeesAsync("Going: Ann Waiting: Cy, Bob");
    }

    internal const string Page = "docs/peer-to-peer/waiting-list.md";
}

using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>A club deploys a page with new rules, while its members' pages come from their kept releases.</summary>
[Trait("Category", "Long")]
public sealed class ClubReleaseTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_page_that_is_older_than_the_rules_asks_for_a_reload_and_a_newer_one_explains_its_refusals()
    {
        await using var app = new CoopApp { Environment = "Production" };
        app.Deploy(ClubApp.Screens, ClubApp.Rules);
        var members = await app.GatherAsync(chromium, "Ann", "Bob");
        var (ann, bob) = (members[0], members[1]);
        await bob.OpenAsync("Minutes");
        await bob.ClickAsync("New minutes");
        await bob.SubmitAsync("Add", new { title = "January", text = "1. Fees" });
        await ann.OpenAsync("Minutes");
        await ann.SeesAsync("1. Fees");
        await bob.WhenAppIsKeptAsync();
        await ann.WhenAppIsKeptAsync();

        app.Deploy(Renamed(ClubApp.Screens), Renamed(ClubApp.Rules));
        await ann.ReloadFromSiteAsync();
        await ann.SeesAsync("This site has new rules");
        await ann.ClickAsync("Edit");
        await ann.SubmitAsync("Save", new { text = "1. Fees: 90 euros" });
        await ann.UntilAsync("() => textOf(document.querySelector('[role=alert]')).startsWith('This page is newer than the group’s rules.')");
        await ann.ClickAsync("Adopt these rules");
        await ann.NoLongerSeesAsync("This site has new rules");

        await bob.SeesAsync("There is a new version of this app");
        await bob.ClickAsync("Edit");
        await bob.SubmitAsync("Save", new { text = "1. Fees: 120 euros" });
        await bob.SeesAsync("This page is out of date. Reload it, and try again.");
        await bob.SpeaksPlainlyAsync();
        await Task.WhenAll(bob.Page.WaitForNavigationAsync(), bob.ClickAsync("Reload"));
        await bob.ClickAsync("Edit");
        await bob.ClickAsync("Save");
        await ann.SeesAsync("120 euros");
        await bob.NoLongerSeesAsync("There is a new version");
    }

    // The new name sorts after "text" too, so the rule about the changed properties still holds.
    private static string Renamed(string text) => text.Replace("version", "update", StringComparison.Ordinal);
}

using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Reloads, double clicks and second tabs in a group's app.</summary>
[Trait("Category", "Long")]
public sealed class InterruptionTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Editor = "Write to your neighbours";

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_keeps_its_draft_and_its_group_and_a_guest_who_joined_in_the_background_is_asked_for_her_name()
    {
        var (anns, bobs) = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var app = new CoopApp();
        app.Start();
        string rules = File.ReadAllText(Checkout.At("samples/Coop/wwwroot/rules.json"));
        app.Edits["/rules.json"] = rules.Replace("\"amend\"", "// \"amend\"", StringComparison.Ordinal);
        var ann = await Neighbour.VisitAsync(anns, app.Address);
        await ann.FoundAsync("Ann");
        await ann.TypeAsync(Editor, "A long letter");
        await ann.OpenAsync("Members");
        await ann.OpenAsync("Forum");
        Assert.Equal("A long letter", await ann.TextInAsync(Editor));

        // Another tab does this when it opens another group.
        await ann.RunAsync<object>("localStorage.setItem('coop', (await hhs.group('other', { rules: await space.rules() })).id);");
        app.Edits.Clear();
        await ann.ReloadFromSiteAsync();
        Assert.Equal("A long letter", await ann.TextInAsync(Editor));
        await ann.SeesAsync("This group cannot adopt them");
        await ann.SeesButtonsAsync("This site has new rules", "Not now");

        await SendWhileTypingAsync(ann);
        await ann.OpenAsync("Members");
        string link = await ann.InviteAsync();
        var bob = await Neighbour.VisitAsync(bobs, app.Address);
        await JoinInTheBackgroundAsync(bob, link);

        await bob.SubmitAsync("Save the name", new { name = "Bob" });
        await ann.SeesAsync("Bob member");
    }

    private static async Task SendWhileTypingAsync(Neighbour ann)
    {
        await ann.Page.EvaluateExpressionAsync($"idleControl('Post').click(); typeInto('{Editor}', 'A postscript');");
        await ann.SeesFinalAsync("A long letter");
        Assert.Equal("A postscript", await ann.TextInAsync(Editor));

        Assert.False(await SecondClickStartsAsync(ann, "Post"));
        Assert.False(await SecondClickStartsAsync(ann, "Not now"));
        await ann.ClickAsync("Post");
        Assert.Equal("", await ann.TextInAsync(Editor));
        await ann.OpenAsync("Polls");
        await ann.OpenAsync("Forum");
        Assert.Equal("", await ann.TextInAsync(Editor));
    }

    // A join that a closed page had begun continues in the same way: without a name for the group or the member.
    private static async Task JoinInTheBackgroundAsync(Neighbour bob, string link)
    {
        await bob.SeesAsync("Join your group");
        await bob.Page.EvaluateFunctionAsync("""
            async link => {
              const hhs = await (await import('/hhs.js')).open({ store: 'coop' });
              await (await hhs.join(link.split('#join=')[1])).whenSynced();
            }
            """, link);
        await bob.ClickAsync("Open", within: "Your groups in this browser");
        await bob.SeesAsync("Tell the others your name");
        await bob.SeesAsync("A postscript");
    }

    private static async Task<bool> SecondClickStartsAsync(Neighbour member, string label)
    {
        await member.UntilAsync("""
            label => {
              const control = idleControl(label);
              control?.dispatchEvent(new MouseEvent('click', { detail: 2, cancelable: true }));
              window.hasStarted = Boolean(control?.closest('[aria-busy]'));
              return Boolean(control);
            }
            """, label);
        return await member.Page.EvaluateExpressionAsync<bool>("hasStarted");
    }
}

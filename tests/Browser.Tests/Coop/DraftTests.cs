using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Nothing that a member of the co-op has typed or chosen is lost.</summary>
[Trait("Category", "Long")]
public sealed class DraftTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Editor = "Write to your neighbours";
    private const string HasPhoto = "() => fieldOf('Photo')?.files[0]?.name === 'garden.png'";

    [Fact(Timeout = Hang.Test)]
    public async Task A_members_words_outlast_a_closed_tab_a_removed_post_and_rollbacks_and_go_with_her_sign_out()
    {
        await using var app = new CoopApp();
        app.Edits["/rules.json"] = File.ReadAllText(Checkout.At("samples/Coop/wwwroot/rules.json"))
            .Replace("before.by == author && changed == ['text']", "changed == ['text']", StringComparison.Ordinal);
        var members = await app.GatherAsync(chromium, "Ann", "Bob");
        var ann = members[0];

        var bob = await CloseTheTabAsync(app, members[1]);
        await LoseTheRepliedPostAsync(ann, bob);
        await LoseAVoteAndTwoEditsAsync(app, ann, bob);
        await SignOutAsync(bob);
    }

    private static async Task<Neighbour> CloseTheTabAsync(CoopApp app, Neighbour closed)
    {
        await closed.TypeAsync(Editor, "Our garden");
        await ChoosePhotoAsync(closed);
        var browser = closed.Page.BrowserContext;
        await closed.Page.CloseAsync();
        var bob = await Neighbour.VisitAsync(browser, app.Address);
        await bob.UntilAsync(HasPhoto);
        Assert.Equal("Our garden", await bob.TextInAsync(Editor));

        await bob.SeesAllSavedAsync();
        await bob.Page.EvaluateExpressionAsync($"idleControl('Post').click(); typeInto('{Editor}', 'Our gardenP');");
        await bob.SeesPhotoAsync();
        Assert.Equal("P", await bob.TextInAsync(Editor));
        await bob.UntilAsync("() => fieldOf('Photo').files.length === 0");
        return bob;
    }

    private static async Task LoseTheRepliedPostAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Forum");
        await ann.SubmitAsync("Reply", new { text = "Lovely roses" });
        await ann.SeesFinalAsync("Lovely roses");
        await ann.TypeAsync("Your reply", "And tulips");
        await bob.SeesAsync("Lovely roses");
        await bob.Page.EvaluateExpressionAsync("window.confirm = question => Boolean(window.asked = question)");
        await bob.ClickAsync("Remove", within: "Our garden");

        await ann.SeesAsync("And tulips", within: "You have not sent this text");
        await ann.SeesAsync("Lovely roses", within: "This post was removed.");
        Assert.Equal("Remove? This cannot be undone.", await bob.Page.EvaluateExpressionAsync<string>("asked"));
        await ann.ClickAsync("Discard");
        await ann.NoLongerSeesAsync("And tulips");
        await ann.ClickAsync("Remove", within: "Lovely roses");
        await bob.SeesAsync("No posts yet.");
    }

    // The rules of this test let Ann edit Bob's post, as his other device could.
    private static async Task LoseAVoteAndTwoEditsAsync(CoopApp app, Neighbour ann, Neighbour bob)
    {
        await ann.RunAsync<object>("""
            const accounts = (await space.members()).map(({ person }) => ['Accounts', 'put', person, { minutes: 120 }]);
            await space.transact({ do: accounts });
            """);
        await ann.OpenAsync("Polls");
        await ann.ClickAsync("New poll");
        await ann.SubmitAsync("Ask", new { question = "When?", answers = "Monday\nFriday\nMonday", closes = "2999-01-01T12:00" });
        await bob.SubmitAsync("Post", new { text = "Beans\nLeeks\nPlums" });
        await bob.SeesFinalAsync("Beans");
        await bob.OpenAsync("Polls");
        await bob.SeesAsync("Monday Vote 0 Friday Vote 0 A vote counts if the server has it by");
        await bob.ClickAsync("Vote", within: "Monday");
        await ann.SeesAsync("Monday Vote 1");
        await app.WorkOfflineAsync(bob, async () =>
        {
            await bob.ClickAsync("Vote", within: "Friday");
            await bob.SeesAsync("Friday your vote");
            await bob.OpenAsync("Forum");
            await EditAsync(bob, "Peas\nLeeks\nPlums");
            await EditAsync(bob, "Peas\nLeeks\nPears");
            await bob.OpenAsync("Settings");
            await bob.ClickAsync("Leave the group");
            await bob.ClickAsync("Leave");
            await bob.SeesAsync("That needs a connection, so nothing has changed.");
        }, ann);
        await ann.ClickAsync("Close the poll");
        await ann.SeesAsync("This poll is closed.");
        await ann.RunAsync<object>("""
            const [key] = (await space.map('Posts').all()).keys();
            await space.whenFinal((await space.transact({ do: [['Posts', 'update', key, { text: 'Beans\nKale\nPlums' }]] })).entry);
            """);

        await bob.Page.GoToAsync(app.Address);
        await bob.SeesAsync("Your vote: When? not saved That poll is closed.");
        await bob.ClickAsync("Dismiss", within: "Peas Leeks Plums");
        await bob.NoLongerSeesAsync("Peas Leeks Plums");
        await bob.ClickAsync("Edit again");
        await bob.UntilAsync("text => fieldOf('Your text').value === text", "Peas\nKale\nPears");
    }

    private static async Task EditAsync(Neighbour member, string text)
    {
        await member.ClickAsync("Edit");
        await member.SubmitAsync("Save", new { text });
        await member.UntilAsync("text => document.querySelector('.screen p.text').textContent === text && !document.querySelector('[aria-busy]')", text);
    }

    private static async Task SignOutAsync(Neighbour bob)
    {
        await ChoosePhotoAsync(bob);
        await bob.OpenAsync("Settings");
        await bob.ClickAsync("Sign out");
        await bob.SeesAsync("Join your group");
        Assert.DoesNotContain("Pears", await bob.Page.EvaluateExpressionAsync<string>("JSON.stringify(localStorage)"), StringComparison.Ordinal);
        await bob.UntilAsync("async () => !(await indexedDB.databases()).some(({ name }) => name === 'hhs-draft-files')");
    }

    internal static async Task ChoosePhotoAsync(Neighbour member)
    {
        await member.Page.EvaluateFunctionAsync("""
            hex => {
              const chosen = new DataTransfer();
              chosen.items.add(new File([Uint8Array.from(hex.match(/../g), pair => parseInt(pair, 16))], 'garden.png', { type: 'image/png' }));
              Object.assign(fieldOf('Photo'), { files: chosen.files }).dispatchEvent(new Event('input', { bubbles: true }));
            }
            """, Convert.ToHexString(File.ReadAllBytes(Checkout.At("tests/Browser.Tests/Coop/Club/position.png"))));
        await member.UntilAsync("""
            async () => {
              const [{ loadFiles }, { draftIdOf }] = [await import('/group-app/draft-files.js'), await import('/group-app/draft-storage.js')];
              return Boolean(await loadFiles(draftIdOf(fieldOf('Photo').form)));
            }
            """);
    }
}

using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Members use the template hhs-group without a pointer.</summary>
[Trait("Category", "Long")]
public sealed class KeyboardTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Members_join_write_search_reorder_and_answer_a_question_by_keys_alone_and_always_see_the_focus()
    {
        var (anns, bobs) = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var app = new CoopApp();
        app.Deploy(ClubApp.Template("app/main.js"), ClubApp.Template("rules.json"));
        app.Start();
        var ann = await KeyboardUser.VisitAsync(anns, app.Address);
        await ann.SendAsync("Your name", "Ann", "Found a group");
        await ann.PressAsync("Members");
        await ann.PressAsync("Invite");
        await ann.ReachAsync("Invitation link");
        var bob = await KeyboardUser.VisitAsync(bobs, await ann.Member.Page.EvaluateExpressionAsync<string>("document.activeElement.value"));
        await bob.SendAsync("Your name", "Bob", "Join the group");
        await bob.SeesAsync("No posts yet.");

        await WriteAsync(bob);
        await BrowseAsync(bob);
        await ReorderAsync(bob);
        await AnswerAsync(ann);
    }

    private static async Task WriteAsync(KeyboardUser bob)
    {
        await bob.SendAsync("Your text", " ", "Post");
        await bob.SeesAsync("Fill in “Your text”.");
        await bob.PressAsync("Close");
        await bob.SendAsync("Your text", "Ladder?", "Post");
        await bob.PressAsync("Reply");
        await bob.SendAsync("Your text", "Found one", "Send", within: "Ladder?");
        await bob.Member.SeesFinalAsync("Found one");
        await bob.HasFocusOnAsync("Reply");
    }

    private static async Task BrowseAsync(KeyboardUser bob)
    {
        await bob.Member.RunAsync<object>("""
            const post = at => ['Posts', 'put', `${at}:${me}`, { by: me, at, text: `Topic ${at}.` }];
            await space.transact({ do: Array.from({ length: 14 }, (_, at) => post(at + 1)) });
            """);
        await bob.PressAsync("Show more");
        await bob.HasFocusOnAsync("Topic 5.");
        await bob.PressAsync("Remove", within: "Topic 4.");
        await bob.HasFocusOnAsync("Topic 3.");

        await bob.TypeAsync("Search", "found");
        await bob.Member.NoLongerSeesAsync("Topic");
        await bob.SeesAsync("Found one");
    }

    private static async Task ReorderAsync(KeyboardUser bob)
    {
        string[] others = ["Budget", "Garden", "Party"];
        await bob.PressAsync("Agenda");
        foreach (string title in others.Prepend("Roof"))
        {
            await bob.SendAsync("A topic for the next meeting", title, "Add");
            await bob.SeesAsync(title);
        }
        for (int place = 1; place <= others.Length; place++)
        {
            await bob.PressAsync("Move down", within: "Roof");
            await bob.Member.UntilAsync("place => textOf(document.querySelectorAll('.screen h2')[place]) === 'Roof'", place);
            await bob.HasFocusOnAsync(place < others.Length ? "Move down" : "Move up History");
        }
    }

    private static async Task AnswerAsync(KeyboardUser ann)
    {
        await ann.PressAsync("Make owner");
        await ann.HasFocusOnAsync("Make Bob an owner?");
        await ann.PressAsync("Cancel");
        await ann.Member.NoLongerSeesAsync("Make Bob an owner?");
        await ann.HasFocusOnAsync("Make owner");
        await ann.PressAsync("Make owner");
        await ann.PressAsync("Yes, make an owner");
        await ann.Member.NoLongerSeesAsync("Make Bob an owner?");
        await ann.SeesAsync("Bob owner");
    }
}

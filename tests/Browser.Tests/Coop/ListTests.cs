using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The lists of the template hhs-group: its forum and its agenda.</summary>
[Trait("Category", "Long")]
public sealed class ListTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_list_shows_what_is_new_found_in_use_or_just_written_and_members_share_and_reorder_the_agenda()
    {
        await using var app = new CoopApp();
        app.Deploy(ClubApp.Template("app/main.js") + Helpers, ClubApp.Template("rules.json"));
        var members = await app.GatherAsync(chromium, "Ann", "Bob");
        var (ann, bob) = (members[0], members[1]);
        await ann.OpenAsync("Forum");
        await ann.RunAsync<object>("""
            const post = (key, at, text, replyTo) => ['Posts', 'put', `${key}:${me}`, { by: me, at, text, replyTo }];
            await space.transact({ do: Array.from({ length: 30 }, (_, at) => post(at, 100 + at, `Topic ${at}.`, null)) });
            await space.transact({ do: Array.from({ length: 12 }, (_, at) => post(`r${at}`, 200 + at, `Answer ${at}.`, `29:${me}`)) });
            """);
        await ann.SeesAsync("Answer 9.");

        await KeepItemsInUseAsync(ann, bob);
        await MarkNewsAsync(ann, bob);
        await SearchAsync(ann);
        await DrawFarItemsLateAsync(ann);
        await UseAgendaAsync(ann, bob);
        await ReturnAfterAMonthAsync(ann, bob);
        Assert.Equal("A|This part of the page has failedNo|B", await ann.Page.EvaluateExpressionAsync<string>("drawFailingSection()"));
    }

    private static async Task KeepItemsInUseAsync(Neighbour ann, Neighbour bob)
    {
        await ann.UntilAsync("() => Object.assign(threadOf('Topic 20.').querySelector(':scope > details'), { open: true })");
        await ann.Page.EvaluateExpressionAsync("threadOf('Topic 20.').querySelector(':scope > details textarea').focus()");
        await ann.Page.Keyboard.TypeAsync("Half ");
        await bob.SubmitAsync("Post", new { text = "Plums" });
        await ann.SeesAsync("Plums");
        await ann.Page.Keyboard.TypeAsync("done");
        await ann.Page.ReloadAsync();
        await ann.SeesAllSavedAsync();
        await ann.UntilAsync("() => threadOf('Topic 20.')?.querySelector(':scope > [data-has-draft] textarea')?.value === 'Half done'");

        await ann.ClickAsync("Reply", within: "Answer 9. Edit Remove Show more");
        await ann.SubmitAsync("Send", new { text = "The thirteenth" });
        await ann.SeesAsync("The thirteenth", within: "Answer 9. Edit Remove Show more");
        await ann.SeesFinalAsync("The thirteenth");
    }

    // Bob's reply is older than all that Ann has seen, like one that was written offline.
    private static async Task MarkNewsAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Agenda");
        await bob.RunAsync<object>("""
            const [replyTo] = (await space.map('Posts').find({ where: { text: 'Topic 3.' } })).keys();
            await space.map('Posts').add({ by: me, at: 150, text: 'A late answer', replyTo });
            """);
        await ann.UntilAsync("() => document.querySelector('nav a').dataset.count === '1'");
        await ann.OpenAsync("Forum");
        await ann.UntilAsync("() => [...document.querySelectorAll('[data-new] .text')].map(textOf).join() === 'A late answer'");
        await ann.SeesAsync("Topic 3.");
        await ann.OpenAsync("Agenda");
        await ann.OpenAsync("Forum");
        await ann.UntilAsync("() => !document.querySelector('[data-new], [data-count]')");
    }

    private static async Task SearchAsync(Neighbour ann)
    {
        await ann.TypeAsync("Search", "ANSWER 11");
        await ann.UntilAsync("() => document.querySelectorAll('.screen article').length === 1 && textOf(threadOf('Topic 29.')).includes('Answer 11.')");
        await ann.TypeAsync("Search", "Ladders");
        await ann.SeesAsync("Nothing was found.");
        await ann.TypeAsync("Search", "");
    }

    private static async Task DrawFarItemsLateAsync(Neighbour ann)
    {
        await ann.SeesAsync("Plums");
        await ann.Page.EvaluateExpressionAsync("document.querySelector('.screen > section > button').click()");
        await ann.SeesAsync("Topic 12.");
        await ann.Page.EvaluateExpressionAsync("scrollTo(0, 0)");
        await ann.RunAsync<object>("await space.transact({ do: [12, 29].map(key => ['Posts', 'update', `${key}:${me}`, { text: `Edited ${key}.` }]) });");
        await ann.SeesAsync("Edited 29.");
        await ann.Page.EvaluateExpressionAsync("threadOf('Topic 12.').scrollIntoView()");
        await ann.SeesAsync("Edited 12.");
    }

    private static async Task UseAgendaAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Agenda");
        await bob.OpenAsync("Agenda");
        foreach (string title in (string[])["Roof", "Budget"]) await ann.SubmitAsync("Add", new { title });
        foreach (var (member, word) in ((Neighbour, string)[])[(ann, "leaks"), (bob, "roofer")])
        {
            await member.UntilAsync("() => part('Budget') && part('Roof').querySelector('textarea').readOnly === false");
            await member.Page.TypeAsync("article textarea", word);
        }
        foreach (var member in (Neighbour[])[ann, bob])
        {
            await member.UntilAsync("() => ['leaks', 'roofer'].every(word => part('Roof').querySelector('textarea').value.includes(word))");
        }

        await bob.ClickAsync("Move down");
        await ann.UntilAsync("() => [...document.querySelectorAll('.screen h2')].map(textOf).join() === 'Budget,Roof'");
        await ann.ClickAsync("History", within: "Roof");
        await ann.SeesAsync("Bob moved");
        await ann.SeesAsync("Ann added");
        await ann.Page.EvaluateExpressionAsync("window.confirm = question => !(window.asked = question)");
        await ann.ClickAsync("Remove", within: "Budget");
        await ann.UntilAsync("() => window.asked?.includes('All that members have typed there goes too.')");
        await ann.SpeaksPlainlyAsync();
    }

    // The reply is the oldest of the new items.
    private static async Task ReturnAfterAMonthAsync(Neighbour ann, Neighbour bob)
    {
        await bob.RunAsync<object>("""
            const [replyTo] = (await space.map('Posts').find({ where: { text: 'Topic 1.' } })).keys(), start = Date.now();
            const post = (index, text, replyTo) => ['Posts', 'put', `n${index}:${me}`, { by: me, at: start + index, text, replyTo }];
            const posts = [post(0, 'An old matter', replyTo), ...Array.from({ length: 104 }, (_, index) => post(1 + index, `News ${index}.`, null))];
            while (posts.length > 0) await space.transact({ do: posts.splice(0, 35) });
            """);
        await ann.UntilAsync("() => document.querySelector('nav a').dataset.count === '99+'");
        await ann.OpenAsync("Forum");
        await ann.SeesAsync("News 103.");
        await ann.UntilAsync("() => threadOf('Topic 1.')?.querySelector('[data-new]') && threadOf('News 64.')?.matches('[data-new]')");
        await ann.TypeAsync("Search", "News 0.");
        await ann.UntilAsync("() => threadOf('News 0.')?.matches('[data-new]')");
    }

    private const string Helpers = """
        window.threadOf = text => [...document.querySelectorAll('.screen article')].find(thread => thread.textContent.includes(text));
        window.drawFailingSection = async () =>
          [...(await h('section', {}, 'A', [h('p', {}, Promise.reject(new Error('No'))), 'B'])).childNodes].map(node => node.textContent).join('|');
        """;
}

using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The stored screen of a group's app. The test holds the runtime back, so the page has nothing else.</summary>
[Trait("Category", "Long")]
public sealed class ReturnVisitTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Markup = "<img src=x onerror=alert(1)> Who mends bicycles?";
    private const string Field = "form[data-key=Post] textarea";

    private const string Drafts = "Object.entries(localStorage).filter(([key]) => key.includes('draft'))";
    private const string HasSentAll = """
        () => document.querySelector('nav') && !document.querySelector('#starting') && !JSON.stringify(localStorage).includes('formId')
        """;

    private const string HoldRuntime = """
        const { postMessage } = Worker.prototype;
        let held = sessionStorage.hold ? [] : null;
        delete sessionStorage.hold;
        Worker.prototype.postMessage = function (...args) { held ? held.push(() => postMessage.apply(this, args)) : postMessage.apply(this, args); };
        window.holdRuntime = () => { held = []; };
        window.startRuntime = () => { held.splice(0).forEach(post => post()); held = null; };
        """;

    [Fact(Timeout = Hang.Test)]
    public async Task A_return_visit_shows_the_last_screen_as_text_and_sends_a_waiting_write_once_through_its_own_form()
    {
        await using var app = new CoopApp { Environment = "Production" };
        app.Start();
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await ann.Page.EvaluateExpressionOnNewDocumentAsync(HoldRuntime);
        await ann.FoundAsync("Ann");
        await ann.OpenAsync("Members");
        string link = await ann.InviteAsync();
        await ann.OpenAsync("Forum");
        await ann.ClickAsync("Show the phrase");
        await ann.UntilAsync("() => document.querySelector('.phrase')");
        foreach (string text in (string[])[$"Join by {link}", "Ladders", Markup]) await ann.SubmitAsync("Post", new { text });
        await RuntimeGate.WhenStoredAsync(ann.Page, "bicycles");
        string stored = await ann.Page.EvaluateFunctionAsync<string>(RuntimeGate.ReadResults);
        Assert.DoesNotContain(link[^20..], stored, StringComparison.Ordinal);
        Assert.DoesNotContain("phrase", stored, StringComparison.Ordinal);
        await ann.WhenAppIsKeptAsync();

        app.Disconnect();
        await ann.Page.Client.SendAsync("Network.clearBrowserCache");   // The runtime must then come from the kept release.
        await ReturnAsync(ann, app);
        await ann.SeesAsync(Markup);
        await ann.SeesButtonsAsync("", "Post", "Reply", "Reply", "Reply");
        Assert.Equal(0, await ann.Page.EvaluateExpressionAsync<int>("document.querySelectorAll('#page :is(img, .notice, [data-key=Edit])').length"));
        await WriteWhileWaitingAsync(ann);
        await BeRefusedAsync(ann, app);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Posts_from_the_stored_screen_arrive_once_and_in_order_whenever_the_page_ends()
    {
        await using var app = new CoopApp();
        var ann = (await app.GatherAsync(chromium, "Ann"))[0];
        await ann.Page.EvaluateExpressionOnNewDocumentAsync(HoldRuntime);
        await ann.OpenAsync("Forum");
        await ann.SubmitAsync("Post", new { text = "Ladders" });
        await RuntimeGate.WhenStoredAsync(ann.Page, "Ladders");
        await ann.OpenAsync("Settings");
        await ann.RunAsync<object>("for (let n = 0; n < 10; n++) await space.map('Posts').add({ by: me, at: Date.now(), text: 'Filler' });");

        await ReturnAsync(ann, app);
        await DraftTests.ChoosePhotoAsync(ann);
        await ann.SubmitAsync("Post", new { text = "First" });
        await ann.SubmitAsync("Post", new { text = "Second" });
        await ann.UntilAsync("() => document.querySelectorAll('.unsent:not([aria-busy])').length === 2");
        string waiting = await ann.Page.EvaluateExpressionAsync<string>($"JSON.stringify({Drafts})");
        await ann.Page.EvaluateExpressionAsync($"for (const [key] of {Drafts}) localStorage.removeItem(key)");   // as a killed browser does
        await ReturnAsync(ann, app);
        await ann.SeesAsync("not sent yet Second not sent yet First");
        await ReplyAsync(ann, "Ladders", "Third");
        var browser = ann.Page.BrowserContext;
        await ann.Page.CloseAsync();

        var tabs = await Task.WhenAll(Neighbour.VisitAsync(browser, $"{app.Address}#settings"), Neighbour.VisitAsync(browser, $"{app.Address}#polls"));
        foreach (var tab in tabs) await tab.UntilAsync(HasSentAll);
        Assert.Equal(["Ladders", "First with a photo", "Second", "Third to Ladders"], await PostsAsync(tabs[0]));

        // The browser has lost the deletions of the submissions, and one of their posts has been removed since.
        await tabs[1].Page.CloseAsync();
        await RemoveAsync(tabs[0], "Second");
        await tabs[0].Page.EvaluateExpressionAsync($"for (const [key, text] of {waiting}) if (text.includes('Second')) localStorage[key] = text");
        await tabs[0].Page.ReloadAsync();
        await tabs[0].UntilAsync(HasSentAll);
        Assert.Equal(["Ladders", "First with a photo", "Third to Ladders"], await PostsAsync(tabs[0]));
        await RaceTwoAttemptsAsync(tabs[0]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_of_the_tab_during_a_drawing_keeps_the_stored_screen_of_the_first_tab()
    {
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await ann.Page.EvaluateExpressionOnNewDocumentAsync(HoldRuntime);
        await ann.GoToAsync(app.Address);
        await ann.FoundAsync("Ann");
        await ann.SubmitAsync("Post", new { text = "Ladders" });
        await RuntimeGate.WhenStoredAsync(ann.Page, "Ladders");

        await ann.Page.EvaluateExpressionAsync("holdRuntime(); dispatchEvent(new Event('focus'))");   // the focus begins a drawing
        await ann.Page.EvaluateExpressionAsync("location.hash = '#polls'; startRuntime()");

        await RuntimeGate.WhenStoredAsync(ann.Page, "screen #polls");
        Assert.Contains("Ladders", await ann.Page.EvaluateFunctionAsync<string>(RuntimeGate.ReadResults), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_erasure_and_a_removal_delete_a_members_stored_screens_and_drafts()
    {
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await ann.FoundAsync("Ann");
        await ann.SubmitAsync("Post", new { text = "Eve has a bad knee" });
        await ann.OpenAsync("Members");
        var bob = await Neighbour.VisitAsync(await chromium.StartAsync(), await ann.InviteAsync());
        await bob.JoinAsync("Bob");
        await bob.SeesAsync("bad knee");
        await bob.Page.TypeAsync("form[data-key=Reply] input", "Poor knee");
        await RuntimeGate.WhenStoredAsync(bob.Page, "bad knee");
        await bob.OpenAsync("Settings");
        Assert.Contains("Poor knee", await KeptAsync(bob), StringComparison.Ordinal);

        await ann.RunAsync<bool>("for (const key of (await space.map('Posts').all()).keys()) await space.map('Posts').delete(key); return !await space.forget();");
        await Eventually.Holds(async () => !(await KeptAsync(bob)).Contains("knee", StringComparison.Ordinal), "Bob's page has forgotten");

        await bob.OpenAsync("Forum");
        await bob.SubmitAsync("Post", new { text = "Secret plans" });
        await RuntimeGate.WhenStoredAsync(bob.Page, "Secret plans");
        await bob.Page.TypeAsync(Field, "Secret draft");
        await ann.RunAsync<bool>("return !await space.remove((await space.members()).find(member => member.person !== me).person);");
        await Eventually.Holds(async () => !(await KeptAsync(bob)).Contains("Secret", StringComparison.Ordinal), "Bob's page has kept nothing");
    }

    private static async Task<string> KeptAsync(Neighbour member) => await member.Page.EvaluateFunctionAsync<string>(RuntimeGate.ReadResults)
        + await member.Page.EvaluateExpressionAsync<string>("JSON.stringify([sessionStorage, localStorage])");

    private static async Task ReturnAsync(Neighbour member, CoopApp app)
    {
        await member.Page.EvaluateExpressionAsync("sessionStorage.hold = 'yes'");
        await member.GoToAsync(app.Address);
        await member.SeesAsync("Updating…");
        await member.UntilAsync("() => !document.querySelector('[inert]')");
    }

    private static Task ReplyAsync(Neighbour member, string post, string text) => member.Page.EvaluateFunctionAsync("""
        (post, value) => {
          const { form } = Object.assign(part(post).closest('article').querySelector('input'), { value });
          for (const _ of ['tap', 'impatient tap']) form.requestSubmit();
        }
        """, post, text);

    private static Task RemoveAsync(Neighbour member, string text) => member.RunAsync<object>(
        $"for (const [key, post] of await space.map('Posts').all()) if (post.text.includes('{text}')) await space.map('Posts').delete(key);");

    private static Task<string[]> PostsAsync(Neighbour member) => member.RunAsync<string[]>("""
        const posts = await space.map('Posts').find({ where: { text: { $ne: 'Filler' } }, orderBy: 'at' });
        return [...posts.values()].map(({ text, photo, replyTo }) => text + (photo ? ' with a photo' : '') + (replyTo ? ` to ${posts.get(replyTo).text}` : ''));
        """);

    // Two tabs can both find a submission unsent. A write that the rules refuse does not count as its sending.
    private static async Task RaceTwoAttemptsAsync(Neighbour member)
    {
        string[] outcomes = await member.RunAsync<string[]>("""
            const [refused, winner, loser] = [0, 1, 2].map(() => space.attempt('race')), post = { by: me, at: 1, text: 'Race' }, outcomes = [];
            const add = (group, item) => () => group.map('Posts').add(item);
            const put = (group, key) => () => group.transact({ do: [['Posts', 'put', key + me, post]] });
            for (const write of [add(refused, { ...post, text: '' }), put(winner, 'a'), add(loser, post), put(loser, 'b'), add(winner, post)]) {
              outcomes.push(await write().then(() => 'written', failure => failure.code));
            }
            return outcomes;
            """);
        Assert.Equal(["RuleFails", "written", "Declined", "Declined", "written"], outcomes);
    }

    private static async Task WriteWhileWaitingAsync(Neighbour ann)
    {
        await ReplyAsync(ann, "Ladders", "I have one");
        await ReplyAsync(ann, "Ladders", "<b>Bold</b>");
        await ann.SeesAsync("not sent yet <b>Bold</b> not sent yet I have one");
        await ann.Page.TypeAsync(Field, "Half a ");

        await ann.Page.EvaluateExpressionAsync("startRuntime()");

        await ann.UntilAsync("() => [...document.querySelectorAll('p.text')].some(post => textOf(post) === 'I have one')");
        await ann.Page.Keyboard.TypeAsync("sentence");
        Assert.Equal("Half a sentence", await ann.Page.EvaluateExpressionAsync<string>($"document.querySelector('{Field}').value"));
        string[] answered = await ann.RunAsync<string[]>("""
            const posts = await space.map('Posts').all();
            return [...posts.values()].filter(post => post.text === 'I have one').map(reply => posts.get(reply.replyTo)?.text);
            """);
        Assert.Equal(["Ladders"], answered);
    }

    // The thread is deleted while another tab of the app is shown, so the stored forum still has it.
    private static async Task BeRefusedAsync(Neighbour ann, CoopApp app)
    {
        string tooLong = new('w', 2001);
        await RuntimeGate.WhenStoredAsync(ann.Page, "I have one");
        await ann.OpenAsync("Settings");
        await RemoveAsync(ann, "bicycles");
        await ReturnAsync(ann, app);
        await ReplyAsync(ann, "bicycles", "I do");
        await ann.SubmitAsync("Post", new { text = tooLong });
        await ReplyAsync(ann, "Ladders", "Mine is longer");
        await ann.Page.EvaluateExpressionAsync("location.hash = '#settings'; startRuntime()");

        await ann.SeesAsync("I do", within: "The place where you wrote it is gone.");
        await ann.ClickAsync("Edit again", within: "A post has 1 to 2,000 characters.");
        await ann.UntilAsync("(field, text) => document.querySelector(field)?.value === text", Field, tooLong);
        await ann.SeesWaitingAsync("Mine is longer");
        Assert.DoesNotContain(await PostsAsync(ann), post => post.StartsWith("I do", StringComparison.Ordinal));

        app.Connect();
        await ann.ReconnectAsync();
        await ann.RunAsync<object>("await space.forget();");
        await Eventually.Holds(async () => !(await KeptAsync(ann)).Contains("I do", StringComparison.Ordinal), "the erasure has deleted the submission");
    }
}

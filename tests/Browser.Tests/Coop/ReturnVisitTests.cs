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
        await ReturnAsync(ann, app);
        await ann.SeesAsync(Markup);
        await ann.SeesButtonsAsync("", "Post", "Reply", "Reply", "Reply");
        Assert.Equal(0, await ann.Page.EvaluateExpressionAsync<int>("document.querySelectorAll('#page :is(img, .notice, [data-key=Edit])').length"));
        await WriteWhileWaitingAsync(ann);
        await LoseTheFormAsync(ann, app);
        await LeaveWhileWaitingAsync(ann, app);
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
        (post, value) => Object.assign(part(post).closest('article').querySelector('input'), { value }).form.requestSubmit()
        """, post, text);

    private static async Task WriteWhileWaitingAsync(Neighbour ann)
    {
        await ReplyAsync(ann, "Ladders", "I have one");
        await ann.Page.EvaluateExpressionAsync("document.querySelector('form[aria-busy]').requestSubmit()");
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
    private static async Task LoseTheFormAsync(Neighbour ann, CoopApp app)
    {
        await RuntimeGate.WhenStoredAsync(ann.Page, "I have one");
        await ann.OpenAsync("Settings");
        await ann.RunAsync<bool>("""
            for (const [key, post] of await space.map('Posts').all()) if (post.text.includes('bicycles')) await space.map('Posts').delete(key);
            return true;
            """);
        await ReturnAsync(ann, app);
        await ReplyAsync(ann, "bicycles", "I do");

        await ann.Page.EvaluateExpressionAsync("startRuntime()");

        await ann.SeesAsync("Not sent, because that form is gone. You wrote: I do");
        Assert.False(await ann.RunAsync<bool>("return [...(await space.map('Posts').all()).values()].some(post => post.text === 'I do');"));
    }

    private static async Task LeaveWhileWaitingAsync(Neighbour ann, CoopApp app)
    {
        await ann.SubmitAsync("Post", new { text = "Stored at last" });
        await RuntimeGate.WhenStoredAsync(ann.Page, "Stored at last");
        await ReturnAsync(ann, app);
        await ann.SeesWaitingAsync("Stored at last");
        await ReplyAsync(ann, "Ladders", "Mine is longer");
        await ann.Page.EvaluateExpressionAsync("location.hash = '#settings'");
        await ann.UntilAsync("() => location.hash === ''");

        await ann.Page.EvaluateExpressionAsync("startRuntime()");

        await ann.SeesAsync("Sign out");
        await ann.OpenAsync("Forum");
        await ann.SeesAsync("Mine is longer");
    }
}

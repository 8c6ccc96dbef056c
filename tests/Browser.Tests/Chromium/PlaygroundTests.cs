using Hhs.Actors.Node;
using PuppeteerSharp;
using PuppeteerSharp.Input;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The playground as somebody goes through it who has never seen it.</summary>
/// <remarks>With <c>HHS_APPROVE=1</c>, the tour takes the README's picture.</remarks>
[Trait("Category", "Long")]
public sealed class PlaygroundTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task The_playgrounds_tour_works_by_keyboard_and_ends_with_equal_replicas()
    {
        await using var page = await OpenAsync();
        await page.Card("Alice").PressAsync("li input[type=checkbox]", " ");
        await page.UntilAsync("document.querySelector('[aria-label=Bob] li input[type=checkbox]').checked");

        await page.Card("Bob").PressAsync(".switch input", " ");
        await page.Card("Alice").TypeAsync(".adder input", "bread");
        await page.Card("Bob").TypeAsync(".adder input", "milk");
        await page.Card("Alice").TypeAsync("li:nth-child(3) .line", "Call the plumber on Monday");
        await page.Card("Bob").TypeAsync("li:nth-child(3) .line", "Call the plumber today");
        await page.UntilAsync("document.querySelectorAll('.entry.alone').length === 4");
        await page.UntilAsync("document.getElementById('standing').textContent === 'Alice lacks 2, Bob lacks 2'");

        await page.Card("Bob").PressAsync(".switch input", " ");
        await page.UntilAsync("document.querySelectorAll('.trouble').length === 2");   // the text that both rewrote
        if (Environment.GetEnvironmentVariable("HHS_APPROVE") == "1") await page.SavePictureAsync(Checkout.At("docs/images/playground.png"));
        await page.Card("Bob").PressAsync(".trouble button", "Enter");
        await page.UntilAsync("document.querySelectorAll('.trouble').length === 0 && document.body.dataset.equal === 'true'");
        string[] texts = await page.TextsOfAsync("alice");
        Assert.Equal(texts, await page.TextsOfAsync("bob"));
        Assert.Equal(5, texts.Length);
        Assert.Contains("bread", texts);
        Assert.Contains("milk", texts);

        await page.PressAsync("[data-id][tabindex='0']", "Home");
        await page.UntilAsync("document.getElementById('entry').textContent.startsWith('Alice made the to-do list')");
        await page.PressAsync("#version", "Home");
        await page.UntilAsync("document.querySelectorAll('.replica li').length === 0");
        await page.PressAsync("#now", "Enter");
        await page.UntilAsync("document.querySelectorAll('.replica li').length === 10");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Under_the_documented_CSP_typing_overwrites_no_remote_edit_and_keyboard_focus_stays_on_its_row()
    {
        var browser = await chromium.StartAsync();
        string policy = File.ReadLines(Checkout.At("docs/platforms/browser.md"))
            .Single(line => line.StartsWith("Content-Security-Policy: ", StringComparison.Ordinal));
        await using var site = await Site.StartAsync(before: context =>
        {
            context.Response.Headers.ContentSecurityPolicy = policy.Split(": ", 2)[1];
            return Task.FromResult(false);
        });
        await using var page = await PlaygroundPage.OpenAsync(browser, site.Address, peer: null);
        var alice = page.Card("Alice");

        await alice.PressAsync("li:nth-child(1) .line", "x");
        await page.Page.EvaluateExpressionAsync("hhs.bob.shown.update('1', { text: 'Call the doctor' }).then(() => hhs.bob.shown.remove('3'))");
        await page.UntilAsync("document.querySelectorAll('[aria-label=Alice] li').length === 2");
        await page.Page.Keyboard.PressAsync("Enter");
        await page.UntilAsync("[...document.querySelectorAll('.trouble')].filter(asked => asked.textContent.includes('Call the doctor')).length === 2");
        Assert.Equal("To-do", await FocusedAsync());

        await page.MakeAsync("list");
        await alice.PressAsync("[aria-label='Move down: wake up']", "Enter");
        await ShowsAsync("have breakfast,wake up,go out");
        await page.Page.EvaluateExpressionAsync("hhs.bob.shown.insert(0, 'dream')");
        await ShowsAsync("dream,have breakfast,wake up,go out");
        Assert.Equal("Move down: wake up", await FocusedAsync());
        await alice.PressAsync("[aria-label='Remove: have breakfast']", "Enter");
        await ShowsAsync("dream,wake up,go out");
        Assert.StartsWith("wake up", await page.Page.EvaluateExpressionAsync<string>("document.activeElement.textContent"), StringComparison.Ordinal);
        await page.Page.EvaluateFunctionAsync("""
            () => {
              const clipboardData = new DataTransfer();
              clipboardData.setData('text/plain', 'one\r\ntwo\n\nthree\n');
              document.querySelector('[aria-label=Alice] .adder input').dispatchEvent(new ClipboardEvent('paste', { clipboardData, cancelable: true }));
            }
            """);
        await ShowsAsync("dream,wake up,go out,one,two,three");

        await page.MakeAsync("guarded");
        await alice.PressAsync(".people input", " ");
        await page.UntilAsync("document.querySelector('[aria-label=Bob] .people input')?.checked === false && document.body.dataset.equal === 'true'");
        Assert.True(await page.Page.EvaluateExpressionAsync<bool>("document.activeElement.matches('[aria-label=Alice] .people input')"));
        Assert.Empty(await page.Page.EvaluateExpressionAsync<string[]>("refused"));

        Task<string> FocusedAsync() => page.Page.EvaluateExpressionAsync<string>("document.activeElement.ariaLabel");

        Task ShowsAsync(string items) =>
            page.UntilAsync($"[...document.querySelectorAll('[aria-label=Alice] .value')].map(item => item.textContent).join() === '{items}'");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task A_seat_sold_by_two_disconnected_users_is_sold_once_and_the_other_sale_is_shown_for_review()
    {
        await using var page = await OpenAsync();
        await page.MakeAsync("space");
        await page.Card("Bob").ClickAsync(".switch input");
        foreach (string seller in (string[])["Alice", "Bob"])
        {
            await page.Card(seller).ClickAsync("[aria-label='Seat 3: free']");
            await page.UntilAsync($"document.querySelector('[aria-label={seller}] [aria-label=\"Seat 3: {seller}\"]')");
        }
        await page.Card("Bob").ClickAsync(".switch input");
        await page.UntilAsync("document.querySelectorAll('.trouble').length === 1 && document.querySelectorAll('.entry.void').length === 1");
        await page.PressAsync(".entry.void", "ArrowUp");
        await page.UntilAsync("/It does not count: seat 3 went to (Alice|Bob)/.test(document.getElementById('entry').textContent)");
        await page.ClickAsync(".trouble button:last-of-type");   // gives it up
        await page.UntilAsync("document.querySelectorAll('.trouble').length === 0 && document.body.dataset.equal === 'true'");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task The_creator_of_an_object_controls_who_may_write_it_and_who_may_read_an_encrypted_note()
    {
        await using var page = await OpenAsync();
        await page.MakeAsync("guarded");
        await page.Card("Bob").ClickAsync(".switch input");
        await page.Card("Bob").TypeAsync(".adder input", "too late");
        await page.UntilAsync("document.querySelectorAll('[aria-label=Bob] li').length === 2");
        await page.Card("Alice").ClickAsync(".people input");
        await page.Card("Bob").ClickAsync(".switch input");
        await page.UntilAsync("document.querySelectorAll('.entry.void').length === 1 && document.querySelectorAll('[aria-label=Bob] li').length === 1");
        await page.PressAsync(".entry.void", "ArrowUp");
        await page.UntilAsync("document.getElementById('entry').textContent.includes('had lost the right')");

        await page.MakeAsync("note");
        await page.UntilAsync("document.getElementById('hint').textContent.startsWith('Private') && !document.querySelector('[aria-label=Bob] textarea')");
        await page.UntilAsync("document.querySelector('[aria-label=Bob]').textContent.includes('Only members read this')");
        await page.Card("Alice").ClickAsync(".people input:not(:disabled)");
        await page.UntilAsync("document.querySelector('[aria-label=Bob] textarea')?.value.startsWith('Dear diary')");
        await page.UntilAsync("[...document.querySelectorAll('.entry')].some(entry => entry.ariaLabel === 'Alice: let Bob write')");
        await page.Card("Alice").ClickAsync(".people input:not(:disabled)");
        await page.UntilAsync("document.querySelector('[aria-label=Bob]').textContent.includes('No member any more')");
        await page.Page.EvaluateExpressionAsync("hhs.alice.shown.insert(0, 'zebras. ')");
        await page.UntilAsync("document.querySelector('[aria-label=Alice] textarea').value.startsWith('zebras') && document.body.dataset.equal === 'true'");
        Assert.StartsWith("Dear diary", await page.Page.EvaluateExpressionAsync<string>("hhs.bob.shown.all()"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Each_object_type_syncs_between_both_replicas_and_its_console_example_runs_without_errors()
    {
        await using var page = await OpenAsync();
        foreach (string kind in await page.Page.EvaluateExpressionAsync<string[]>("[...document.getElementById('kind').options].map(option => option.value)"))
        {
            await page.MakeAsync(kind);
            await page.Page.EvaluateExpressionAsync("new Function(`return (async () => { ${document.getElementById('example').textContent} })()`)()");
            await page.UntilAsync("document.body.dataset.equal === 'true'");
            Assert.Equal("", await page.Page.EvaluateExpressionAsync<string>("[...document.querySelectorAll('.said')].map(said => said.textContent).join('')"));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Switching_objects_while_one_is_being_rendered_shows_the_last_object_and_no_error()
    {
        await using var page = await OpenAsync();
        string[] texts = await page.Page.EvaluateFunctionAsync<string[]>("""
            async () => {
              const { Replica } = await import('./playground/replica.js');
              const named = name => ({ name, all: async () => name, conflicts: async () => [], async *changes() {} });
              const app = { replicas: [], log: { read() {}, versionOf: () => null }, draw() {}, plain: text => text };
              const replica = new Replica('Erin', 4, app);
              replica.peer = {};
              const kind = during => ({ edit: object => {
                const node = document.createElement('p');
                return { node, show: async value => { node.textContent = value; await during(object); } };
              } });
              const last = kind(async () => {}), second = kind(async () => { replica.show(last, async () => named('third')); throw new Error('too late'); });
              await replica.show(kind(async () => { replica.show(second, async () => named('second')); }), async () => named('first'));
              while (replica.object?.name !== 'third') await new Promise(next => setTimeout(next, 1));
              await new Promise(next => setTimeout(next, 10));
              return [replica.body.textContent, replica.said.textContent];
            }
            """);
        Assert.Equal(["third", ""], texts);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Two_users_typing_at_once_keep_their_letters_in_order_also_with_an_IME()
    {
        await using var page = await OpenAsync();
        await page.MakeAsync("text");
        string text = await page.Page.EvaluateFunctionAsync<string>("""
            async () => {
              const [one, two] = document.querySelectorAll('textarea[aria-label=Text]');
              const type = (area, at, letter) => {
                area.setRangeText(letter, at, at, 'end');
                area.dispatchEvent(new Event('input'));
              };
              const until = async holds => { while (!holds()) await new Promise(next => setTimeout(next, 10)); };
              await until(() => !one.readOnly && !two.readOnly);
              one.value = '()\n()';
              one.dispatchEvent(new Event('input'));
              await until(() => two.value === one.value);
              // Each in a line of their own, where the letters before are by then.
              for (const letter of 'abcdefghijklmnopqrstuvwxyz') {
                type(one, one.value.indexOf(')'), letter);
                type(two, two.value.lastIndexOf(')'), letter.toUpperCase());
                await new Promise(next => setTimeout(next, 40));
              }
              await until(() => one.value === two.value && one.value.length === 57);
              return one.value;
            }
            """);
        Assert.Equal("(abcdefghijklmnopqrstuvwxyz)\n(ABCDEFGHIJKLMNOPQRSTUVWXYZ)", text);

        // By an input method, while Bob writes.
        await page.Card("Alice").PressAsync("textarea", "End");
        await page.Page.EvaluateExpressionAsync("document.activeElement.setSelectionRange(1, 27)");
        await TextareaTests.ComposeAsync(page.Page, "ni h");
        await page.Page.EvaluateExpressionAsync("hhs.bob.shown.insert(0, 'Bob ')");
        await page.UntilAsync("hhs.alice.shown.all().then(all => all.startsWith('Bob'))");
        await TextareaTests.ComposeAsync(page.Page, "ni hao");
        await page.Page.Client.SendAsync("Input.insertText", new { text = "你好" });
        await page.UntilAsync("[...document.querySelectorAll('textarea[aria-label=Text]')].every(area => area.value.startsWith('Bob (你好)'))");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task HTML_in_user_input_is_shown_as_text()
    {
        await using var page = await OpenAsync();
        await page.MakeAsync("set");
        await page.Card("Alice").TypeAsync(".adder input", "<img src=x onerror=window.hurt=1>");
        await page.UntilAsync("document.querySelectorAll('[aria-label=Bob] li').length === 3");
        await page.UntilAsync("[...document.querySelectorAll('.entry')].some(entry => entry.ariaLabel.includes('<img'))");
        await page.PressAsync("[data-id][tabindex='0']", "End");
        await page.UntilAsync("document.getElementById('entry').textContent.includes('<img')");
        Assert.False(await page.Page.EvaluateExpressionAsync<bool>("'hurt' in window || document.querySelector('img') !== null"));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task An_invitation_opens_the_same_object_in_another_browser()
    {
        var browsers = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] }, Relay = new() { Enabled = true } });
        await using var here = await PlaygroundPage.OpenAsync(browsers.Item1, chromium.Address, node.Address().ToString());
        await here.ClickAsync("#invite");
        await here.UntilAsync("document.getElementById('invitation').open && document.querySelector('#code svg')");
        string link = await here.Page.EvaluateExpressionAsync<string>("document.getElementById('link').href");

        await using var there = await PlaygroundPage.OpenAsync(browsers.Item2, new(link), node.Address().ToString());
        await there.UntilAsync("document.querySelectorAll('[aria-label=You] li').length === 3");
        await there.Card("You").TypeAsync(".adder input", "from elsewhere");
        await here.UntilAsync("[...document.querySelectorAll('[aria-label=Bob] li .line')].some(line => line.value === 'from elsewhere')");

        await here.Page.EvaluateExpressionAsync("document.getElementById('invitation').close()");
        await here.MakeAsync("note");
        await here.ClickAsync("#invite");
        await here.UntilAsync("document.getElementById('invitation').open && document.getElementById('link').href.includes('as=note')");
        link = await here.Page.EvaluateExpressionAsync<string>("document.getElementById('link').href");
        await there.Page.GoToAsync(link);
        await there.UntilAsync("document.querySelector('[aria-label=You] textarea')?.value.startsWith('Dear diary')");
    }

    private async Task<PlaygroundPage> OpenAsync() => await PlaygroundPage.OpenAsync(await chromium.StartAsync(), chromium.Address, peer: null);
}

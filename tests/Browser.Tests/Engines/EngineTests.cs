using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Engines;

/// <summary>A page in Firefox and in WebKit writes, reloads, syncs with a node, and types beside Chromium.</summary>
/// <remarks>.ci/install installs Firefox, and .ci/release-tests WebKit.</remarks>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class EngineTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Firefox_keeps_its_store_syncs_and_edits_a_text_together_with_Chromium()
    {
        await using var firefox = new Firefox();
        TestContext.Current.TestOutputHelper!.WriteLine(await firefox.StartAsync());
        var other = await OpenChromiumAsync();
        await using var node = await StartNodeAsync();

        await firefox.GoToAsync(Page);
        string keyId = await OpenAsync(firefox);
        await EdgeSignatureTests.CheckAsync(firefox);
        await EdgePointTests.CheckAsync(firefox);
        Assert.Equal("first", await AddAsync("first"));
        await firefox.ReloadAsync();
        Assert.Equal(keyId, await OpenAsync(firefox));
        var closeFirstTab = await firefox.NewTabAsync();
        await firefox.GoToAsync(Page);
        Assert.Equal(keyId, await OpenAsync(firefox));
        Assert.Equal("first,second", await AddAsync("second"));
        await closeFirstTab();
        Assert.Equal("first,second,third", await AddAsync("third"));

        string invitation = await SyncAsync(firefox, node);
        await TypeAsync(firefox, other, node);
        await firefox.KillAsync();
        await firefox.StartAsync();
        await firefox.GoToAsync(Page);
        Assert.Equal(keyId, await OpenAsync(firefox));
        Assert.Equal("first,last,second,third", await AddAsync("last"));
        await ReadAsync(firefox, invitation);

        // No peer has this map, so its items can only come from the browser's files. Returns all keys.
        Task<string> AddAsync(string key) => firefox.RunAsync("""
            async key => {
              const drafts = await h.map('drafts');
              // A write that meets a take-over may fail with this code.
              await until(() => drafts.put(key, { title: key }).then(() => true, failure => failure.code !== 'Unknown' && Promise.reject(failure)));
              return [...(await drafts.all()).keys()].sort().join();
            }
            """, key);
    }

    // Unlike Safari, WebKitGTK 2.50 has no origin private file system, so its store is in IndexedDB.
    [Fact(Timeout = Hang.Test)]
    public async Task WebKit_keeps_its_store_syncs_and_edits_a_text_together_with_Chromium()
    {
        await using var tab = new WebKit();
        TestContext.Current.TestOutputHelper!.WriteLine(await tab.StartAsync());
        var other = await OpenChromiumAsync();
        await using var node = await StartNodeAsync();

        await tab.GoToAsync(Page);
        string keyId = await OpenAsync(tab);
        await EdgeSignatureTests.CheckAsync(tab);
        await EdgePointTests.CheckAsync(tab);
        await tab.RunAsync("async () => { await (await h.set('drafts')).add('on no peer'); }");
        string invitation = await SyncAsync(tab, node);
        await tab.ReloadAsync();
        Assert.Equal(keyId, await OpenAsync(tab));
        Assert.Equal("on no peer", await tab.RunAsync("async () => (await (await h.set('drafts')).all()).join()"));

        await ReadAsync(tab, invitation);
        await TypeAsync(tab, other, node);
    }

    private Uri Page => new(chromium.Address, "libraries.html");

    private async Task<ITab> OpenChromiumAsync()
    {
        var page = await chromium.OpenWithLibrariesAsync(await chromium.StartAsync());
        await page.KeepFocusAsync();
        var tab = new ChromiumTab(page);
        await OpenAsync(tab);
        return tab;
    }

    private Task<HhsNode> StartNodeAsync() =>
        HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] }, Relay = new() { Enabled = true } });

    // Returns the key id of the store. WebKit's driver does not always wait for the page's own import.
    private static Task<string> OpenAsync(ITab tab) => tab.RunAsync($$"""
        async () => {
          ({{PageAsserts.Define}})({{Hang.Wait.TotalMilliseconds}});
          window.h = await (await import('/hhs.js')).open({ name: 'Ann' });
          return h.keyId;
        }
        """);

    // Page and node write to one map. Returns its invitation, once the node has the page's item and its file.
    private static async Task<string> SyncAsync(ITab tab, HhsNode node)
    {
        var todos = await node.MapAsync<Dictionary<string, JsonElement>>("todos");
        await todos.PutAsync("milk", new() { ["title"] = JsonSerializer.SerializeToElement("milk") });
        string invitation = await todos.InviteAsync();
        await tab.RunAsync("""
            async invitation => {
              const todos = await h.map('todos', { invitation });
              same(await todos.get('milk'), { title: 'milk' });
              await h.goOnline(false);
              const recipe = await h.attach(new File(['flour '.repeat(50_000)], 'recipe.txt'));
              await todos.put('bread', { title: 'bread', recipe });
              await h.goOnline();
              await until(async () => (await h.attachment(recipe)).isElsewhere);
            }
            """, invitation);
        await foreach (var change in todos.ChangesAsync(withAll: true)) if (change.Key == "bread") break;
        return invitation;
    }

    private static Task<string> ReadAsync(ITab tab, string invitation) => tab.RunAsync("""
        async invitation => {
          const { title, recipe } = await (await h.map('todos', { invitation })).get('bread');
          same([title, await (await h.blob(recipe)).text() === 'flour '.repeat(50_000)], ['bread', true]);
        }
        """, invitation);

    // Both type at once in a private text, at its two ends. Ctrl+Z then takes back the letters of one alone.
    private static async Task TypeAsync(WebDriver tab, ITab other, HhsNode relay)
    {
        ITab[] both = [tab, other];
        foreach (var one in both) await one.RunAsync("async relay => { await h.connect(relay); }", $"{relay.Address()}");
        foreach (string editor in (string[])["textarea", "codemirror"])
        {
            string invitation = await other.RunAsync(Edit, editor, "");
            await other.TypeAsync("-");
            await tab.RunAsync(Edit, editor, invitation);
            await ShowAsync(both, "-");
            await Task.WhenAll(other.RunAsync("() => select(0)"), tab.RunAsync("() => select(1)"));
            await Task.WhenAll(other.TypeAsync("left"), tab.TypeAsync("right"));
            await ShowAsync(both, "left-right");
            // The machine's speed decides how many steps the letters make.
            for (int i = 0; i < "right".Length; i++) await tab.ControlAsync("z");
            await ShowAsync(both, "left-");
        }
    }

    private static Task<string[]> ShowAsync(ITab[] tabs, string text) => Task.WhenAll(tabs.Select(tab => tab.RunAsync("""
        async text => {
          await until(async () => troubles.length > 0 || (shown() === text && await notes.all() === text)).catch(late => troubles.push(`${late}`));
          same([troubles, shown()], [[], text]);
        }
        """, text)));

    // Shows a text in an editor: a new one without an invitation. Returns an invitation.
    private const string Edit = """
        async (editor, invitation) => {
          await window.stopEditor?.();
          document.body.replaceChildren();
          Object.assign(window, { troubles: [], notes: await h.text(editor, { private: true, invitation }) });
          const onTrouble = window.onerror = window.onunhandledrejection = trouble => troubles.push(`${trouble.reason ?? trouble}`);
          if (editor === 'codemirror') {
            const { basicSetup, EditorView } = await import('codemirror'), { hhsText } = await import('hhs-actors/codemirror');
            const extensions = [basicSetup, hhsText(notes, { onTrouble }), EditorView.exceptionSink.of(onTrouble)];
            const view = new EditorView({ parent: document.body, extensions });
            window.shown = () => view.state.doc.toString();
            window.select = anchor => view.dispatch({ selection: { anchor } });
            window.stopEditor = () => view.destroy();
            await until(() => !view.state.readOnly);
            view.focus();
          } else {
            const area = document.body.appendChild(document.createElement('textarea'));
            window.shown = () => area.value;
            window.select = at => area.setSelectionRange(at, at);
            window.stopEditor = (await import('hhs-actors/textarea')).bindText(notes, area, { onTrouble });
            await until(() => !area.readOnly);
            area.focus();
          }
          await notes.whenSynced();   // an invitation waits only seconds for a peer that has the text
          return invitation || notes.invite({ right: 'write' });
        }
        """;
}

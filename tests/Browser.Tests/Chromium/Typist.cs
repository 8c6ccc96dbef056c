using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A person in a browser of their own, who types at random in an editor. Other tabs may have the store, until they are killed.</summary>
internal sealed class Typist(IPage page, Queue<IPage> keepers, Random random)
{
    public IPage Page => page;

    /// <summary>Opens the tabs: the first has the store, and the last the editor.</summary>
    public static async Task<Typist> StartAsync(ChromiumFixture chromium, string name, string relay, int keepers, int seed)
    {
        var browser = await chromium.StartAsync();
        var tabs = new List<IPage>();
        for (int i = 0; i <= keepers; i++)
        {
            tabs.Add(await chromium.OpenWithLibrariesAsync(browser));
            await tabs[i].KeepFocusAsync();
            await tabs[i].EvaluateFunctionAsync("async (name, relay) => { window.h = await hhs.open({ name, peers: [relay] }); }", name, relay);
        }
        await tabs[^1].EvaluateFunctionAsync(Editors.Helpers);
        return new(tabs[^1], new(tabs[..^1]), new(seed));
    }

    /// <summary>Shows a text in a new <c>codemirror</c> or <c>textarea</c>: a new one without a link. Answers a link for one more person.</summary>
    public Task<string> EditAsync(string editor, bool isPrivate, string link = "") => page.EvaluateFunctionAsync<string>("""
        async (editor, isPrivate, invitation) => {
          await window.stopEditor?.();
          Object.assign(window, { troubles: [], edits: [], notes: await h.text(`notes ${isPrivate}`, { private: isPrivate, invitation }) });
          onerror = onunhandledrejection = trouble => troubles.push(trouble.reason ?? trouble);
          const text = watched(notes.twin()), options = { onTrouble: trouble => troubles.push(trouble) };
          if (editor === 'codemirror') {
            const { basicSetup, EditorView } = await import('codemirror'), { hhsText } = await import('hhs-actors/codemirror');
            const extensions = [basicSetup, hhsText(text, options), EditorView.exceptionSink.of(options.onTrouble)];
            const view = new EditorView({ parent: document.body, extensions });
            window.shown = () => view.state.doc.toString();
            window.select = (anchor, head) => view.dispatch({ selection: { anchor, head }, userEvent: 'select' });
            window.stopEditor = () => view.destroy();
            await until(() => !view.state.readOnly);
            view.focus();
          } else {
            const area = document.body.appendChild(document.createElement('textarea'));
            window.shown = () => area.value;
            window.select = (start, end) => area.setSelectionRange(start, end);
            window.stopEditor = (await import('hhs-actors/textarea')).bindText(text, area, options);
            await until(() => !area.readOnly);
            area.focus();
          }
          return invitation || notes.invite(isPrivate ? { right: 'write' } : undefined);
        }
        """, editor, isPrivate, link);

    /// <summary>Does so many things. Answers of the peer are held back at times, so that keys come during calls.</summary>
    public async Task TypeAsync(int actions)
    {
        for (int i = 0; i < actions; i++) await ActAsync();
        await page.EvaluateExpressionAsync("release(), h.goOnline()");

        // An undo may still wait for its turn. Once a later word is written, it has had it.
        string word = $"end{random.Next()}";
        await page.Keyboard.SendCharacterAsync(word);
        await page.EvaluateFunctionAsync("word => until(() => edits.some(edit => edit.shown.includes(word)))", word);
    }

    /// <summary>Types a word. The tab with the store writes it, and is killed before it answers.</summary>
    public async Task KillKeeperAsync(string word, Func<Task> whenWritten)
    {
        var keeper = keepers.Dequeue();
        await keeper.EvaluateFunctionAsync("""
            word => {
              const ask = Worker.prototype.postMessage, tell = BroadcastChannel.prototype.postMessage;
              let call;
              Worker.prototype.postMessage = function (message, ...rest) {
                if (message.args?.includes(word)) call = message.n;
                ask.call(this, message, ...rest);
              };
              BroadcastChannel.prototype.postMessage = function (data) { if (!data.message?.answer || data.message.n !== call) tell.call(this, data); };
            }
            """, word);
        await page.EvaluateExpressionAsync("select(0, 0)");
        await page.Keyboard.SendCharacterAsync(word);
        await whenWritten();
        var crashed = new TaskCompletionSource();
        keeper.Error += (_, _) => crashed.TrySetResult();
        _ = (await keeper.CreateCDPSessionAsync()).SendAsync("Page.crash");   // nobody is left to answer
        await crashed.Task;
    }

    /// <summary>Each call of <c>edit</c> after which the written version is not what the editor showed.</summary>
    public Task<string[]> WrongEditsAsync() => page.EvaluateFunctionAsync<string[]>("""
        async () => {
          const wrong = edits.length === 0 ? ['no edit'] : [];
          for (const { shown, written } of edits.splice(0)) {
            const text = await notes.all({ at: written });
            if (text !== shown) wrong.push(JSON.stringify({ shown, text }));
          }
          return wrong;
        }
        """);

    private Task ActAsync() => random.Next(100) switch
    {
        < 20 => page.Keyboard.TypeAsync(OneOf("a", "be", "sea ", "(", "\n")),
        < 30 => page.Keyboard.SendCharacterAsync(OneOf("😀", "😁", "é", "two\nlines", "paste ")),
        < 42 => page.Keyboard.PressAsync(OneOf("Backspace", "Backspace", "Delete")),
        < 54 => SelectAsync(random.NextDouble(), random.Next(3) == 0 ? random.Next(6) : 0),
        < 60 => page.ControlAsync("z"),
        < 63 => page.ControlAsync("y"),
        < 70 => ComposeAsync(),
        < 86 => page.EvaluateExpressionAsync("release(), flush()"),
        < 94 => page.EvaluateExpressionAsync("hold(), leave()"),
        < 98 => page.EvaluateExpressionAsync("release(), h.goOnline()"),
        _ => page.EvaluateExpressionAsync("h.goOnline(false)"),
    };

    private async Task SelectAsync(double where, int length) => await page.EvaluateFunctionAsync("""
        (where, length) => {
          const letters = [...shown()], first = Math.round(where * letters.length), indexOf = letter => letters.slice(0, letter).join('').length;
          select(indexOf(first), indexOf(first + length));
        }
        """, where, length);

    private async Task ComposeAsync()
    {
        await page.ComposeAsync("h");
        await page.EvaluateExpressionAsync(OneOf("release()", "leave()", "release(), flush()"));
        await page.ComposeAsync("hao");
        await (random.Next(4) == 0 ? page.ComposeAsync("") : page.Keyboard.SendCharacterAsync("好"));
    }

    private string OneOf(params string[] choices) => choices[random.Next(choices.Length)];
}

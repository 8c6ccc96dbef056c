using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The binding for CodeMirror, with real keys. <c>other</c> writes the same text past the editor, as another person does.</summary>
[Trait("Category", "Long")]
public sealed class CodeMirrorTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    // All tests share one page, since the start of its peer takes longer than they do.
    private static Task<IPage>? _page;

    [Fact(Timeout = Hang.Test)]
    public async Task The_editor_is_read_only_until_the_text_has_loaded_and_undo_does_not_restore_its_placeholder()
    {
        var page = await EditorAsync("shared", "{ doc: 'Loading' }");
        Assert.True(await page.EvaluateExpressionAsync<bool>("wasReadOnly"));
        await page.ControlAsync("z");
        Assert.Equal("shared", await SettledAsync(page));
    }

    // Others' reports: codemirror/dev 868, nextcloud/text 4601.
    [Fact(Timeout = Hang.Test)]
    public async Task Undo_reverts_local_typing_and_keeps_a_word_that_another_user_inserted_into_it()
    {
        var page = await EditorAsync("");
        await page.Keyboard.SendCharacterAsync("good night");
        await SettledAsync(page);
        await page.EvaluateExpressionAsync("other.insert(5, 'LONG ')");
        Assert.Equal("good LONG night", await SettledAsync(page));
        await page.ControlAsync("z");
        Assert.Equal("LONG ", await SettledAsync(page));
        await page.ControlAsync("y");
        Assert.Equal("good LONG night", await SettledAsync(page));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Letters_typed_during_a_pending_call_stay_with_their_word_when_remote_edits_arrive_at_the_same_position()
    {
        var page = await EditorAsync("one two");

        // Two calls are in line. The other person writes during the first, so the answer to the second has those changes.
        await page.EvaluateExpressionAsync("view.dispatch({ selection: { anchor: 7 } }), hold(), leave(), leave(), until(() => isHeld)");
        await page.EvaluateExpressionAsync("Promise.all([other.insert(7, '!'), other.delete(0, 4)])");
        await page.EvaluateExpressionAsync("release(), hold(({ splices }) => splices.length > 0), until(() => isHeld)");
        await page.Keyboard.TypeAsync("fo");
        await page.EvaluateExpressionAsync("release(), until(() => shown().includes('!'))");
        await page.Keyboard.TypeAsync("ld");
        Assert.Equal("twofold!", await SettledAsync(page));
    }

    // Others' report: yjs/y-codemirror.next 35.
    [Fact(Timeout = Hang.Test)]
    public async Task Carriage_returns_in_the_text_are_hidden_but_kept_and_pasted_ones_become_line_feeds()
    {
        var page = await EditorAsync("a\r\nb\r\nc\rd");
        await page.Keyboard.PressAsync("End");
        await page.Keyboard.TypeAsync("!");
        await page.Keyboard.PressAsync("Delete");
        await page.ControlAsync("End");
        Assert.Equal("a!b\r\nc\rd", await SettledAsync(page));
        await page.EvaluateExpressionAsync("other.insert(8, '\\r\\ne').then(() => point({ name: 'Bob', color: 'red' }, 5, 8))");
        await page.EvaluateExpressionAsync("until(() => drawn() === 'Bob red 4..6' && shown().endsWith('e')).then(() => bobs.presence.set(null))");
        Assert.Null(await page.QuerySelectorAsync(".cm-specialChar"));
        await page.EvaluateFunctionAsync("""
            () => {
              const clipboardData = new DataTransfer();
              clipboardData.setData('text/plain', '1\r\n2');
              view.contentDOM.dispatchEvent(new ClipboardEvent('paste', { clipboardData }));
            }
            """);
        Assert.Equal("a!b\r\nc\rd1\n2\r\ne", await SettledAsync(page));
    }

    // Others' report: codemirror/dev 1472.
    [Fact(Timeout = Hang.Test)]
    public async Task Remote_edits_are_shown_only_after_an_IME_composition_ends()
    {
        var page = await EditorAsync("ab");
        await page.ControlAsync("End");
        await page.ComposeAsync("n");
        await page.EvaluateExpressionAsync("until(() => view.composing).then(() => other.insert(0, '> ')).then(() => flush())");
        await page.ComposeAsync("ni");
        await page.EvaluateExpressionAsync("until(() => shown().endsWith('ni'))");
        Assert.Equal("abni", await page.EvaluateExpressionAsync<string>("shown()"));
        await page.Keyboard.SendCharacterAsync("你");
        Assert.Equal("> ab你", await SettledAsync(page));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_IME_composition_is_one_undo_step_and_a_key_typed_after_a_pause_is_another()
    {
        var page = await EditorAsync("");
        await page.EvaluateExpressionAsync("window.undo = h.undo(other), null");
        foreach (var type in (Func<Task>[])[() => page.ComposeAsync("ni"), () => page.Keyboard.SendCharacterAsync("你"), () => page.Keyboard.TypeAsync("!")])
        {
            await page.EvaluateExpressionAsync("window.before = shown(), rest(1000)");
            await type();
            await page.EvaluateExpressionAsync("until(() => shown() !== before && !view.composing === !shown().endsWith('ni'))");
            await SettledAsync(page);
        }
        Assert.Equal(["你", ""], await page.EvaluateExpressionAsync<string[]>("Promise.all([1, 2].map(() => (undo.undo(), other.all())))"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_of_half_a_surrogate_pair_is_written_as_an_edit_of_the_whole_character()
    {
        var page = await EditorAsync("😀 😀");
        await page.EvaluateExpressionAsync(@"view.dispatch({ changes: [{ from: 1, to: 2, insert: '\ude01' }, { from: 3, to: 4, insert: '\ud83e' }] })");
        Assert.Equal("😁 \U0001FA00", await SettledAsync(page));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_refused_write_the_editor_becomes_read_only_keeps_the_typed_text_and_reports_the_error()
    {
        var page = await EditorAsync("kept");
        await page.EvaluateExpressionAsync("hold()");
        await page.Keyboard.TypeAsync("1");
        await page.EvaluateExpressionAsync("until(() => isHeld)");
        await page.Keyboard.TypeAsync("2");
        await page.EvaluateExpressionAsync("other.drop().then(release).then(() => until(() => troubles.length > 0))");
        await page.Keyboard.TypeAsync("3");
        await page.ControlAsync("z");
        Assert.Equal("12kept HhsError", await page.EvaluateExpressionAsync<string>("`${shown()} ${troubles.map(trouble => trouble.name)}`"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_that_the_app_has_made_read_only_stays_read_only_and_shows_remote_edits()
    {
        var page = await EditorAsync("a");
        await page.EvaluateExpressionAsync("window.locks = [EditorState.readOnly.of(true), EditorState.changeFilter.of(() => false)], null");
        await page.EvaluateExpressionAsync("view.dispatch({ effects: StateEffect.appendConfig.of(locks) })");
        await page.EvaluateExpressionAsync("other.insert(1, 'b')");
        Assert.Equal("ab", await SettledAsync(page));
        Assert.True(await page.EvaluateExpressionAsync<bool>("view.state.readOnly"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_switched_to_another_text_and_back_writes_each_edit_to_the_right_text_and_can_still_undo()
    {
        var page = await EditorAsync("first");
        string[] texts = await page.EvaluateFunctionAsync<string[]>("""
            async () => {
              const second = await h.create('text');
              view.dispatch({ changes: { from: 0, insert: 'the ' } });
              const kept = view.state;
              view.dispatch({ changes: { from: 0, to: 9, insert: 'Loading' }, effects: StateEffect.reconfigure.of(hhsText(second)) });
              await until(async () => !view.state.readOnly && await other.all() !== 'first');
              view.dispatch({ changes: { from: 0, insert: 'second' } });
              await other.insert(9, ' text');
              view.setState(kept);
              await until(async () => shown() !== 'the first' && await second.all() !== '');
              return [shown(), await second.all()];
            }
            """);
        Assert.Equal(["the first text", "second"], texts);
        await page.ControlAsync("z");
        Assert.Equal("first text", await SettledAsync(page));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_remote_selection_is_drawn_with_name_and_colour_follows_edits_and_disappears_when_the_user_leaves()
    {
        var page = await EditorAsync("one two three");
        await page.EvaluateExpressionAsync("point({ name: 'Bob', color: 'rgb(255, 0, 0)' }, 4, 7)");
        await page.EvaluateExpressionAsync("until(() => drawn() === 'Bob rgb(255, 0, 0) 4..7')");
        await page.Keyboard.TypeAsync("> ");
        await page.EvaluateExpressionAsync("until(() => drawn() === 'Bob rgb(255, 0, 0) 6..9')");
        await page.EvaluateExpressionAsync("bobs.presence.set(null).then(() => until(() => drawn() === ''))");
        Assert.Equal("> one two three", await SettledAsync(page));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_remote_users_name_and_colour_cannot_inject_HTML_or_CSS_into_the_cursor_label()
    {
        var page = await EditorAsync("text");
        string[] found = await page.EvaluateFunctionAsync<string[]>("""
            async () => {
              await point({ name: `<img src=x>\n${'W'.repeat(500)}`, color: 'red; position: fixed; inset: 0; background: url(x)' }, 2, 2);
              await until(() => drawn());
              const caret = document.querySelector('.cm-hhs-caret'), label = caret.firstChild, { width, height } = label.getBoundingClientRect();
              const { position, backgroundImage } = getComputedStyle(caret);
              const found = [`${label.childElementCount}`, `${width < 130 && height < 20}`, position, backgroundImage];
              await bobs.presence.set({ name: { html: 1 }, cursor: [['no entry', -1, 'L'], 7] });
              await until(() => !document.querySelector('.cm-hhs-name'));
              await bobs.presence.set(null);
              return found;
            }
            """);
        Assert.Equal(["0", "true", "absolute", "none"], found);
        Assert.Equal("text", await SettledAsync(page));
    }

    /// <summary>The text, once editor and peer have the same.</summary>
    private static Task<string> SettledAsync(IPage page) => page.EvaluateFunctionAsync<string>("""
        async () => {
          await flush();
          await until(async () => troubles.length > 0 || shown() === (await other.all()).replaceAll('\r', ''));
          return troubles.length > 0 ? `${troubles}` : other.all();
        }
        """);

    private async Task<IPage> EditorAsync(string text, string config = "{}")
    {
        var page = await (_page ??= OpenAsync());
        await page.EvaluateFunctionAsync($"text => edit(text, {config})", text);
        return page;
    }

    private async Task<IPage> OpenAsync()
    {
        var page = await chromium.OpenWithLibrariesAsync(await chromium.StartAsync());
        await page.KeepFocusAsync();
        await page.EvaluateFunctionAsync(Editors.Helpers);
        await page.EvaluateFunctionAsync(Editors.Clock);
        await page.EvaluateFunctionAsync("""
            async () => {
              const { basicSetup, EditorView } = await import('codemirror');
              Object.assign(window, await import('@codemirror/state').then(({ EditorState, StateEffect }) => ({ EditorState, StateEffect })));
              Object.assign(window, await import('hhs-actors/codemirror'), { h: await hhs.open({ name: 'Ann' }) });
              const bob = hhs.open();   // another session of the same store
              window.shown = () => view.state.doc.toString();
              window.edit = async (text, config) => {
                window.view?.destroy();
                release();
                window.troubles = [];
                window.other = await h.create('text');
                if (text) await other.insert(0, text);
                const binding = hhsText(watched(other.twin()), { onTrouble: trouble => troubles.push(trouble) });
                window.view = new EditorView({ ...config, parent: document.body, extensions: [basicSetup, binding] });
                window.wasReadOnly = view.state.readOnly;
                await until(() => !view.state.readOnly);
                view.focus();
              };
              window.point = async (person, ...indices) => {
                window.bobs = await (await bob).open(other.id);
                await bobs.presence.set({ ...person, cursor: await Promise.all(indices.map(index => bobs.cursor(index))) });
              };
              window.drawn = () => [...document.querySelectorAll('.cm-hhs-caret')].map(caret => {
                const { left, top, height } = caret.getBoundingClientRect(), y = top + height / 2;
                const start = document.querySelector('.cm-hhs-selection')?.getBoundingClientRect().left ?? left;
                return `${caret.textContent} ${caret.style.backgroundColor} ${view.posAtCoords({ x: start + 1, y })}..${view.posAtCoords({ x: left + 1, y })}`;
              }).join();
            }
            """);
        return page;
    }
}

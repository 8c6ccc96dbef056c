using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>textarea.js in a real browser. Ann and Bob are two peers of one page, with a textarea each.</summary>
[Trait("Category", "Long")]
public sealed class TextareaTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Tools = """
        async () => {
          window.bindText = (await import('./textarea.js')).bindText;
          window.until = async holds => { while (!await holds()) await new Promise(next => setTimeout(next, 5)); };
          window.writeNow = () => document.dispatchEvent(new Event('visibilitychange'));
          window.bound = [];
          window.bind = (text, options) => {
            const area = document.body.appendChild(document.createElement('textarea')), troubles = [];
            const stop = bindText(text, area, { onTrouble: ({ code }) => troubles.push(code), ...options });
            const type = (letters, from = area.selectionStart, to = from) => {
              area.setRangeText(letters, from, to, 'end');
              area.dispatchEvent(new Event('input'));
            };
            bound.push({ text, area, troubles, stop, type });
            return bound.at(-1);
          };
        }
        """;

    private const string Peers = """
        async () => {
          window.peers = await Promise.all(['Ann', 'Bob'].map(name => hhs.open({ keep: false, name })));
          peers[0].meet(peers[1]);
          window.begin = async first => {
            startClock();
            for (const { stop } of bound.splice(0)) await stop();
            document.body.replaceChildren();
            const text = await peers[0].create('text');
            if (first) await text.insert(0, first);
            const there = await (await peers[1].open(text.id)).whenHere();
            await until(async () => await there.twin().all() === first);
            [window.ann, window.bob] = [bind(text), bind(there)];
            await until(() => !ann.area.readOnly && !bob.area.readOnly);
            ann.area.focus();
          };
          window.both = text => until(() => ann.area.value === text && bob.area.value === text);
          window.now = text => text.twin().all();
          window.written = () => (writeNow(), until(async () => await now(ann.text) === ann.area.value));
          window.noted = text => {
            const edit = text.edit.bind(text), writes = [];
            text.edit = call => (writes.push(call.splices.map(({ inserted }) => inserted).join('')), edit(call));
            return writes;
          };
          window.typeSlowly = async ({ text, type }, letters, ms) => {
            for (const letter of letters) {
              type(letter);
              await text.status();   // a write that is due has begun by then
              rest(ms);
            }
          };
          window.inForm = () => {
            const form = document.body.appendChild(document.createElement('form'));
            form.append(ann.area, Object.assign(document.createElement('input'), { type: 'reset' }));
            ann.area.focus();
            return form;
          };
        }
        """;

    private static IPage? _page;

    [Fact(Timeout = Hang.Test)]
    public async Task Keys_typed_while_earlier_input_is_being_stored_appear_once_and_in_order()
    {
        const string Typed = "The quick brown fox\njumps.";
        var page = await BeginAsync("");
        await page.EvaluateExpressionAsync("ann.area.addEventListener('input', writeNow)");
        await page.Keyboard.TypeAsync(Typed);
        await page.EvaluateExpressionAsync("ann.stop()");
        Assert.Equal([Typed, Typed], await page.EvaluateExpressionAsync<string[]>("Promise.all([ann.area.value, now(ann.text)])"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task With_other_users_present_the_first_key_is_written_at_once_and_later_keys_reach_them_without_extra_calls()
    {
        Assert.Equal("a,bc | 0", await RunAsync("", """
            const writes = noted(ann.text);
            await until(() => ann.text.presence.hasOthers);
            stopClock();
            ann.type('a');
            await both('a');
            const asked = noted(bob.text);
            await typeSlowly(ann, 'bc', 50);
            await both('abc');
            return `${writes.filter(Boolean)} | ${asked.length}`;
            """));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Keystrokes_are_batched_into_one_write_if_nobody_else_is_present_or_the_text_is_encrypted(bool isPrivate)
    {
        Assert.Equal("abc", await RunAsync("", $$"""
            const isPrivate = {{(isPrivate ? "true" : "false")}}, text = await peers[0].create('text', { private: isPrivate });
            await text.insert(0, '>');
            if (isPrivate) {
              await text.addMember(await peers[1].card(), 'write');
              const there = await peers[1].open(text.id);
              for await (const _ of there.changes({ all: true })) break;
              bind(there);
            }
            const writer = bind(text), writes = noted(text);
            await until(() => !writer.area.readOnly && text.presence.hasOthers === isPrivate);
            stopClock();
            await typeSlowly(writer, 'abc', 150);
            rest(300);
            await until(async () => (await now(text)).length === 4);
            return writes.filter(Boolean).join();
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Remote_edits_are_shown_only_after_an_IME_composition_ends()
    {
        var page = await BeginAsync("[]");
        await page.EvaluateExpressionAsync("ann.area.setSelectionRange(1, 1)");
        await ComposeAsync(page, "ni h");
        await page.EvaluateFunctionAsync("""
            async () => {
              await bob.text.insert(0, 'Bob ');
              await until(async () => (await now(ann.text)).startsWith('Bob'));
              writeNow();   // as after three seconds
              await until(() => bob.area.value === 'Bob [ni h]');
            }
            """);
        Assert.Equal("[ni h]", await page.EvaluateExpressionAsync<string>("ann.area.value"));
        await ComposeAsync(page, "ni hao");
        await page.Client.SendAsync("Input.insertText", new { text = "你好" });
        Assert.Equal(7, await page.EvaluateExpressionAsync<int>("both('Bob [你好]').then(() => ann.area.selectionStart)"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_selection_keeps_its_text_and_direction_through_remote_edits_and_is_replaced_by_the_next_key()
    {
        var page = await BeginAsync("one two three");
        Assert.Equal("two backward", await page.EvaluateFunctionAsync<string>("""
            async () => {
              ann.area.setSelectionRange(4, 7, 'backward');
              const { version } = await bob.text.edit({ at: [] });
              const splices = [{ index: 0, removed: 3, inserted: '1' }, { index: 4, inserted: '(' }, { index: 7, inserted: ')' }];
              await bob.text.edit({ at: version, splices });
              await both('1 (two) three');
              const { value, selectionStart, selectionEnd, selectionDirection } = ann.area;
              return `${value.slice(selectionStart, selectionEnd)} ${selectionDirection}`;
            }
            """));
        await page.Keyboard.TypeAsync("2");
        Assert.Equal(4, await page.EvaluateExpressionAsync<int>("writeNow(), both('1 (2) three').then(() => ann.area.selectionStart)"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Carriage_returns_are_hidden_but_kept_and_a_lone_surrogate_is_never_written()
    {
        Assert.Equal("one!\r\n>twothree\r\n😁\ufffd", await RunAsync("one\r\ntwo\r\nthree\r\n😀", """
            ann.type('!', 3);
            ann.type('>', 5);
            ann.type('', 9, 10);
            ann.type('😁\ud83d', 15, 17);
            await ann.stop();
            return now(ann.text);
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Ctrl_Z_undoes_only_local_typing_and_redo_restores_it()
    {
        var page = await BeginAsync("[]");
        await page.EvaluateExpressionAsync("ann.area.setSelectionRange(1, 1), ann.type('mine'), bob.type(' Bob', 2), writeNow(), both('[mine] Bob')");
        await page.Keyboard.DownAsync("Control");
        await page.Keyboard.PressAsync("z");
        Assert.Equal(1, await page.EvaluateExpressionAsync<int>("both('[] Bob').then(() => ann.area.selectionStart)"));
        await page.Keyboard.PressAsync("y");
        await page.Keyboard.UpAsync("Control");
        Assert.Equal(5, await page.EvaluateExpressionAsync<int>("both('[mine] Bob').then(() => ann.area.selectionStart)"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("form.reset()")]
    [InlineData("form.elements[1].click()")]
    [InlineData("form.reset(), ann.area.dispatchEvent(new Event('input'))")]
    [InlineData("ann.area.value = ''")]
    [InlineData("ann.area.setRangeText('other', 0, 7)")]
    public async Task After_a_form_reset_or_a_scripted_value_change_the_text_reappears_and_typing_continues_at_the_cursor(string script)
    {
        var page = await BeginAsync("minutes");
        await page.EvaluateExpressionAsync("window.form = inForm(), ann.type('our ', 0)");
        await page.EvaluateExpressionAsync(script);
        await page.Keyboard.TypeAsync("x");
        await page.EvaluateExpressionAsync($"{script}, ann.area.blur()");
        await page.EvaluateExpressionAsync("until(() => ann.area.value.includes('minutes') || !bob.area.value.includes('minutes'))");
        string[] texts = await page.EvaluateExpressionAsync<string[]>("Promise.all([ann.area.value, ann.stop().then(() => now(ann.text))])");
        Assert.Equal(["our xminutes", "our xminutes"], texts);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Remote_edits_are_shown_after_a_form_reset_during_an_IME_composition()
    {
        var page = await BeginAsync("minutes ");
        await page.EvaluateExpressionAsync("window.form = inForm(), null");
        await ComposeAsync(page, "ni");
        await page.EvaluateExpressionAsync("form.reset(), bob.type('> ', 0), writeNow(), until(() => ann.area.value.startsWith('> '))");
        Assert.Equal("> minutes ni", await page.EvaluateExpressionAsync<string>("ann.stop().then(() => now(ann.text))"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unfocused_textarea_updates_its_selection_only_when_it_gets_the_focus()
    {
        Assert.Equal("0 two", await RunAsync("one two three", """
            const { area } = ann, select = area.setSelectionRange.bind(area);
            let calls = 0;
            select(4, 7);
            bob.area.focus();
            area.setSelectionRange = (...range) => { calls++; select(...range); };
            for (const text of ['>one two three', '>>one two three']) await Promise.all([bob.text.twin().insert(0, '>'), both(text)]);
            const before = calls;
            area.focus();
            return `${before} ${area.value.slice(area.selectionStart, area.selectionEnd)}`;
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_step_ends_at_a_typing_pause_regardless_of_write_timing_and_remote_edits()
    {
        Assert.Equal("one two.|BB, one two|BB, |BB", await RunAsync("|", """
            const undo = peers[0].undo(ann.text), seen = [];
            stopClock();
            ann.area.setSelectionRange(0, 0);
            for (const word of ['one', ' two']) {
              for (const letter of word) rest(400), ann.type(letter);
              rest(word === 'one' ? 0 : 300);
              await written();
            }
            rest(300);
            ann.type('.');
            await written();
            for (const shown of ['one two.|B', 'one two.|BB']) {
              await until(() => bob.area.value === shown.slice(0, -1));
              rest(300);
              await Promise.all([bob.text.twin().insert(shown.length - 1, 'B'), both(shown)]);
            }
            ann.type('!');
            await written();
            while (await undo.undo()) seen.push(await now(ann.text));
            return seen.join(', ');
            """));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("你好", "[a]")]
    [InlineData("", "[]")]   // given up: the person sees no step
    public async Task An_IME_composition_is_one_undo_step_however_long_it_takes(string chosen, string expected)
    {
        var page = await BeginAsync("[]");
        await page.EvaluateExpressionAsync("ann.type('a', 1), written()");
        foreach (string spelt in (string[])["ni", "ni hao"])
        {
            await page.EvaluateExpressionAsync("rest(3000)");
            await ComposeAsync(page, spelt);
            await page.EvaluateExpressionAsync("written()");
        }
        await page.EvaluateExpressionAsync("rest(3000)");
        await (chosen.Length > 0 ? page.Keyboard.SendCharacterAsync(chosen) : ComposeAsync(page, ""));
        await page.ControlAsync("z");
        await page.EvaluateFunctionAsync("shown => until(() => ann.area.value !== shown)", $"[a{chosen}]");
        Assert.Equal(expected, await page.EvaluateExpressionAsync<string>("ann.area.value"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Ctrl_Z_never_takes_back_letters_that_were_typed_after_it()
    {
        Assert.EndsWith("xy", await RunAsync("", """
            ann.type('abc');
            ann.area.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true, cancelable: true }));
            ann.type('x');
            await until(async () => (await ann.text.status()).entries > 1);
            ann.type('y');   // it is written after the undo has had its turn
            writeNow();
            await until(async () => (await now(ann.text)).includes('y'));
            return now(ann.text);
            """), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_times_out_is_retried_and_the_text_of_a_refused_write_stays_on_the_screen()
    {
        Assert.Equal("once and more | false | once and more, refused | true | InvalidOperation | once and more", await RunAsync("", """
            const edit = ann.text.edit.bind(ann.text), fail = code => Promise.reject(new hhs.HhsError(code, ''));
            const lost = new Promise(done => {
              ann.text.edit = async call => {
                const answer = await edit(call);
                if (call.splices.length === 0) return answer;
                done(ann.text.edit = edit);
                return fail('TimedOut');
              };
            });
            ann.type('once');
            writeNow();
            await lost;
            ann.type(' and more');
            await both('once and more');
            const seen = [await now(ann.text), ann.area.readOnly];
            ann.text.edit = call => call.splices.length > 0 ? fail('InvalidOperation') : edit(call);
            ann.type(', refused');
            writeNow();
            await until(() => ann.troubles.length > 0);
            return [...seen, ann.area.value, ann.area.readOnly, ann.troubles, await now(ann.text)].join(' | ');
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Leaving_the_page_writes_pending_input_at_once_and_prompts_the_user_until_it_is_stored()
    {
        Assert.Equal("true,false,last", await RunAsync("", """
            const mayLeave = () => {
              const event = Object.defineProperty(new Event('beforeunload', { cancelable: true }), 'returnValue', { writable: true });
              return dispatchEvent(event) || !event.returnValue;   // Chrome before 119 asks only if that is set
            };
            const seen = [mayLeave()];
            ann.type('last');
            seen.push(mayLeave());
            await until(mayLeave);
            return [...seen, await now(ann.text)].join();
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_textarea_on_an_encrypted_text_is_editable_only_while_the_user_has_write_access()
    {
        Assert.Equal("my diary, | ", await RunAsync("", """
            const diary = await peers[0].create('text', { private: true });
            await diary.insert(0, 'diary');
            await diary.addMember(await peers[1].card(), 'read');
            const there = await peers[1].open(diary.id);
            for await (const _ of there.changes({ all: true })) break;
            const reader = bind(there);
            await until(() => reader.area.value === 'diary');
            if (!reader.area.readOnly) return 'a reader can type';
            await diary.addMember(await peers[1].card(), 'write');
            await until(() => !reader.area.readOnly);
            reader.type('my ', 0);
            reader.type(',', 8);
            writeNow();
            await until(async () => await now(diary) === 'my diary,');
            await diary.removeMember((await diary.members()).find(({ right }) => right === 'write').person);
            await until(() => reader.area.readOnly);
            return `${reader.area.value} | ${reader.troubles}`;
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Remote_cursors_are_drawn_in_place_with_escaped_names_and_disappear_when_their_editor_stops()
    {
        Assert.Equal("two | true | true | 0", await RunAsync("one two", """
            const layer = () => bob.area.nextElementSibling, part = name => layer()?.querySelector(`.hhs-${name}`);
            ann.area.setSelectionRange(4, 7);
            await until(() => part('selection')?.textContent === 'two' && part('name')?.textContent === 'Ann');
            bob.type('zero\n', 0);
            const seen = [part('selection').textContent];
            const [area, caret] = [bob.area, part('caret')].map(element => element.getBoundingClientRect());
            const isInSecondLine = caret.top > area.top + caret.height / 2 && caret.bottom < area.bottom + 2 && caret.left > area.left + 20;

            const quiet = await peers[0].create('text'), alone = bind(quiet, { presence: false });
            await until(() => !alone.area.readOnly);
            let people;
            for await (people of quiet.presence.changes()) break;

            await ann.text.presence.set({ name: '<b>Ann', color: 'var(--a) url(a.png)' });
            await until(() => part('name')?.textContent === '<b>Ann');
            seen.push(isInSecondLine, part('caret').style.backgroundColor.startsWith('rgb'), people.length);
            await ann.stop();
            await until(() => !part('caret'));
            await bob.stop();   // Ann has set something of her own, and stays
            for await (const here of ann.text.presence.changes()) if (here.length === 1 && here[0].isMe) break;
            return seen.join(' | ');
            """));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_users_typing_at_random_lose_no_letter_and_end_with_the_same_text()
    {
        Assert.Equal("", await RunAsync("", """
            let seed = 1, count = 0;
            const random = most => (seed = seed * 48271 % 2147483647) % most, kept = new Set();
            for (let round = 0; round < 150; round++) {
              const { area, type } = random(2) ? ann : bob, letters = [...area.value];
              const from = random(letters.length + 1), gone = letters.slice(from, from + random(3)), index = letters.slice(0, from).join('').length;
              const typed = Array.from({ length: random(4) }, () => String.fromCodePoint((random(3) ? 0x4e00 : 0x20000) + count++));
              for (const letter of gone) kept.delete(letter);
              for (const letter of typed) kept.add(letter);
              type(typed.join(''), index, index + gone.join('').length);
              if (random(8) === 0) writeNow();
              if (random(3) === 0) await ann.text.status();
            }
            const isWhole = text => [...text].sort().join('') === [...kept].sort().join('');
            await until(async () => ann.troubles.length + bob.troubles.length > 0 || isWhole(await now(ann.text)));
            if (ann.troubles.length + bob.troubles.length === 0) await both(await now(ann.text));
            return `${ann.troubles}${bob.troubles}`;
            """));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Typed_text_is_written_once_if_the_tab_that_holds_the_store_closes_before_it_answers()
    {
        var browser = await chromium.StartAsync();
        var (keeper, writer) = (await chromium.OpenAsync(browser), await chromium.OpenAsync(browser));
        await keeper.EvaluateExpressionAsync("hhs.open().then(() => {})");
        await writer.EvaluateFunctionAsync(Tools);
        await writer.EvaluateFunctionAsync("async () => { window.ann = bind(await (window.h = await hhs.open()).text('notes')); }");
        await writer.EvaluateExpressionAsync("until(() => !ann.area.readOnly)");
        await keeper.EvaluateFunctionAsync("""
            () => {
              const post = BroadcastChannel.prototype.postMessage;
              window.lost = new Promise(done => {
                BroadcastChannel.prototype.postMessage = function (data) { data.message?.answer?.includes('"written"') ? done() : post.call(this, data); };
              });
            }
            """);
        await writer.EvaluateExpressionAsync("ann.type('once'), writeNow()");
        await keeper.EvaluateExpressionAsync("lost");
        await keeper.CloseAsync();
        Assert.Equal("once and more", await writer.EvaluateExpressionAsync<string>("ann.type(' and more'), ann.stop().then(() => ann.text.all())"));

        // It can be repeated, and is a write all the same: closing waits for it.
        await writer.EvaluateFunctionAsync("""
            async () => {
              const { version } = await ann.text.edit({ at: [] });
              await Promise.all([ann.text.edit({ at: version, splices: [{ index: 0, inserted: '!' }] }), h.close()]);
            }
            """);

        // It waits for the last letters of editors, too: of one that was just stopped, and of one that is still bound.
        Assert.Equal("<!once and more>", await writer.EvaluateFunctionAsync<string>("""
            async () => {
              const h = await hhs.open(), [one, two] = [bind(await h.text('notes')), bind(await h.text('notes'))];
              await until(() => !one.area.readOnly && !two.area.readOnly);
              one.type('<', 0);
              two.type('>', two.area.value.length);
              one.stop();
              await h.close();
              return (await (await hhs.open()).text('notes')).all();
            }
            """));
    }

    internal static Task ComposeAsync(IPage page, string text) =>
        page.Client.SendAsync("Input.imeSetComposition", new { text, selectionStart = text.Length, selectionEnd = text.Length });

    private async Task<string> RunAsync(string first, string script) =>
        await (await BeginAsync(first)).EvaluateFunctionAsync<string>($"async () => {{ {script} }}");

    // All in one page: to start the runtime takes longer than any of this.
    private async Task<IPage> BeginAsync(string first)
    {
        if (_page is null)
        {
            var page = await chromium.OpenAsync(await chromium.StartAsync());
            foreach (string script in (string[])[Tools, Peers, Editors.Clock]) await page.EvaluateFunctionAsync(script);
            _page = page;
        }
        await _page.Client.SendAsync("Emulation.setFocusEmulationEnabled", new { enabled = true });
        await _page.EvaluateFunctionAsync("first => begin(first)", first);
        return _page;
    }
}

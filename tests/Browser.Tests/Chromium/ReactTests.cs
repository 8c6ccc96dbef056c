using System.Diagnostics;
using Hhs.Actors.Node;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary><c>live</c> and the hooks, with the real React under StrictMode.</summary>
public sealed class ReactTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public Task For_each_object_type_a_JavaScript_live_value_equals_the_full_contents_before_and_after_a_write() => AssertAsync("""
        const writes = {
          map: it => it.put('a', { n: 1 }), set: it => it.add(1), growset: it => it.add(1), record: it => it.set({ a: 1 }), register: it => it.set(0),
          counter: it => it.add(2), list: it => it.insert(0, 'a'), text: it => it.insert(0, 'a'), log: it => it.append('a'),
          capabilities: it => it.define('read'), space: it => it.add('stock', 'counter'),
        };
        const text = value => JSON.stringify(value, (_, part) => part instanceof Map ? [...part] : typeof part === 'bigint' ? `${part}n` : part);
        for (const [type, write] of Object.entries(writes)) {
          const it = await h[type](`live ${type}`), store = hhs.live(it), { subscribe } = store, told = [];
          const stop = subscribe(value => told.push(text(value))), empty = text(await it.all());
          await until(() => told.length === 2);
          await write(it);
          await until(() => told.length === 3);
          stop();
          same(told, [undefined, empty, text(await it.all())]);
          same(hhs.live(it) === store, true);
        }
        """);

    [Fact(Timeout = Hang.Test)]
    public Task Unchanged_items_keep_their_object_identity_in_a_live_value() => AssertAsync("""
        const list = await h.list('stable list'), map = await h.map('stable map'), [rows, items] = [list, map].map(hhs.live);
        await Promise.all([list.insert(0, { n: 1 }, { n: 1 }, { n: 2 }), map.put('a', { n: 1 }), map.put('b', { n: 2 })]);
        let stops = [rows, items].map(store => store.subscribe(() => {}));
        await until(() => rows.value && items.value);
        const before = { rows: rows.value, items: items.value };
        await list.insert(0, { n: 0 });
        await until(() => rows.value.length === 4);
        same(rows.value.map(row => before.rows.indexOf(row)), [-1, 0, 1, 2]);

        stops.forEach(stop => stop());   // all is read anew then
        await map.put('b', { n: 3 });
        const kept = rows.value;
        stops = [rows, items].map(store => store.subscribe(() => {}));
        await until(() => items.value.get('b').n === 3);
        await list.all();
        same([items.value.get('a') === before.items.get('a'), before.items.get('b').n, rows.value === kept], [true, 2, true]);
        stops.forEach(stop => stop());
        """);

    [Fact(Timeout = Hang.Test)]
    public Task A_subscriber_that_throws_does_not_stop_other_subscribers() => AssertAsync("""
        const it = await h.counter('thrown at'), store = hhs.live(it), reported = new Promise(told => addEventListener('error', told, { once: true }));
        let last;
        const stops = [store.subscribe(value => { if (value === 1n) throw new Error('mine'); }), store.subscribe(value => { last = value; })];
        await it.add(1);
        await reported;
        await it.add(1);
        await until(() => last === 2n);
        stops.forEach(stop => stop());
        """);

    // Reported in automerge-repo pull requests 258, 344 and 347.
    [Fact(Timeout = Hang.Test)]
    public Task A_hook_never_renders_the_value_of_its_previous_object_and_unsubscribes_on_unmount() => AssertAsync("""
        const [one, two] = await Promise.all([h.text('one'), h.text('two')]), renders = new Set();
        await Promise.all([one.insert(0, 'one'), two.insert(0, 'two')]);
        const Text = ({ it }) => {
          const text = hooks.useAll(it) ?? 'nothing';
          renders.add(`${it?.name}: ${text}`);
          return text;
        };
        const { box, root, render } = mount(), before = listening;
        render(e(Text, { it: null }));
        await until(() => box.textContent === 'nothing');
        for (const it of [one, two, one]) {
          render(e(Text, { it }));
          await until(() => box.textContent === it.name && listening === before + 1);
        }
        same([...renders], ['undefined: nothing', 'one: nothing', 'one: one', 'two: nothing', 'two: two']);
        root.unmount();
        await until(() => listening === before);
        """);

    // Reported in automerge-repo issue 479.
    [Fact(Timeout = Hang.Test)]
    public Task Hook_arguments_that_are_recreated_at_each_render_cause_no_new_subscription() => AssertAsync("""
        const it = await h.counter('inline'), answers = new Set(), twins = new Set();
        const Count = () => {
          twins.add(hooks.useAll(it.twin()));
          answers.add(hooks.useUndo(...[it.twin(), it.twin()]).undo);
          return String([...twins].at(-1));
        };
        const { box, root, render } = mount();
        render(e(Count));
        await until(() => box.textContent === '0');
        const begun = listens;
        for (const count of ['1', '2']) {
          await it.add(1);
          await until(() => box.textContent === count);
        }
        same([listens - begun, answers.size], [0, 1]);
        root.unmount();
        """);

    [Fact(Timeout = Hang.Test)]
    public Task A_failure_goes_to_the_error_boundary_and_the_next_mount_tries_again() => AssertAsync("""
        const it = await h.set('dropped', { seed: 'dropped' });
        class Boundary extends React.Component {
          state = {};
          static getDerivedStateFromError = error => ({ error });
          render() { return this.state.error?.name ?? this.props.children; }
        }
        const Size = () => String(hooks.useAll(it)?.length), { box, root, render } = mount();
        render(e(Boundary, { key: 1 }, e(Size)));
        await until(() => box.textContent === '0');
        await it.drop();
        await until(() => box.textContent === 'HhsError' && hhs.live(it).error === null);
        await (await h.set('dropped', { seed: 'dropped' })).add('back');
        render(e(Boundary, { key: 2 }, e(Size)));
        await until(() => box.textContent === '1');
        root.unmount();
        """);

    [Fact(Timeout = Hang.Test)]
    public Task Components_share_the_undo_history_of_an_object_and_that_history_survives_their_unmounting() => AssertAsync("""
        const it = await h.counter('shared steps');
        let steps;
        const Buttons = ({ of }) => `${(steps = hooks.useUndo(of)).canUndo} ${steps.canRedo};`, { box, root, render } = mount();
        render(e(Buttons, { of: null }));
        await until(() => box.textContent === 'false false;');
        same(await steps.undo(), false);
        render(e(Buttons, { of: it }), e(Buttons, { of: await h.counter('shared steps') }));
        await until(() => box.textContent === 'false false;false false;');
        await it.add(5);
        await until(() => box.textContent === 'true false;true false;');
        render(e(Buttons, { of: it, key: 'another' }));
        await until(() => box.textContent === 'true false;');
        await steps.undo();
        await until(() => box.textContent === 'false true;');
        same(String(await it.all()), '0');
        root.unmount();
        """);

    [Fact(Timeout = Hang.Test)]
    public Task An_inline_query_subscribes_once_and_again_only_when_its_contents_change() => AssertAsync("""
        const it = await h.map('queried'), { box, root, render } = mount(), before = listening;
        await Promise.all([it.put('a', { owner: 'ann', due: 2 }), it.put('b', { owner: 'bob', due: 1 })]);
        const Keys = ({ owner }) => `${owner}: ${[...hooks.useAll(it, { where: { owner }, orderBy: 'due', take: 2 })?.keys() ?? '-']}`;
        render(e(Keys, { owner: 'ann' }));
        await until(() => box.textContent === 'ann: a');
        const began = listens;
        await it.put('c', { owner: 'ann', due: 1 });
        await until(() => box.textContent === 'ann: c,a');
        same(listens, began);
        render(e(Keys, { owner: 'bob' }));
        await until(() => box.textContent === 'bob: b');
        root.unmount();
        await until(() => listening <= before);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task A_server_rendered_page_hydrates_without_errors_if_its_object_is_already_loaded() => AssertAsync("""
        const it = await h.text('hydrated'), store = hhs.live(it), stop = store.subscribe(() => {}), undo = h.undo(it), errors = [];
        await Promise.all([it.insert(0, 'abc'), it.presence.set({})]);
        await until(() => store.value === 'abc' && undo.canUndo && it.presence.people.length === 1);
        const Text = () => e('p', null, `${hooks.useAll(it) ?? 'Loading'} ${hooks.useUndo(it).canUndo} ${hooks.usePresence(it).length}`);
        const box = Object.assign(document.createElement('div'), { innerHTML: '<p>Loading false 0</p>' }), first = box.firstChild;
        const root = hydrateRoot(box, e(Text), { onRecoverableError: ({ message }) => errors.push(message) });
        await until(() => box.textContent === 'abc true 1');
        root.unmount();
        stop();
        await it.presence.set(null);
        same([errors, first.textContent], [[], 'abc true 1']);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task The_sample_of_a_group_follows_members_a_rollback_and_a_seal() => RunShedAsync("""
        await bob.hhs.goOnline(false);
        await bob.click();
        await bob.shows('Members: 2Yours, not final');
        await ann.click();
        await ann.shows('Members: 2Yours, final');
        await bob.hhs.goOnline();
        await bob.shows('Members: 2Taken, not finalThat tool is on loan. Dismiss');
        await bob.click();
        await bob.shows('Members: 2Taken, final');

        await ann.shed.remove(bob.me);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task UseMembers_follows_a_private_map_without_items() => AssertAsync("""
        const ann = await hhs.open({ keep: false }), diary = await ann.map('diary', { private: true }), { box, root, render } = mount();
        render(e(() => hooks.useMembers(diary)?.map(member => member.right).sort().join() ?? ''));
        await until(() => box.textContent === 'own');
        await diary.addMember(await h.card(), 'read');
        await until(() => box.textContent === 'own,read');
        root.unmount();
        await until(() => listening === 0);
        await ann.close();
        """);

    [Fact(Timeout = Hang.Test)]
    public async Task The_React_samples_of_the_manual_run_in_a_browser()
    {
        var page = await PageAsync();
        var withoutServer = Checkout.Samples("docs/platforms/react.md", "jsx").Where(sample => !sample.Contains("'/sync'", StringComparison.Ordinal));
        string samples = "const todos = await h.map('todos');\n" + string.Concat(withoutServer);
        await page.EvaluateFunctionAsync("module => { window.samples = module; }", await CompileAsync($"{samples}\nexport {{ Notes, Search, store, stop }};"));
        await AssertAsync("""
            const { Notes, Search, store, stop } = await import(URL.createObjectURL(new Blob([samples], { type: 'text/javascript' })));
            await until(() => store.value?.size === 0);
            stop();

            const notes = await h.text('notes'), { box, root, render } = mount();
            await notes.insert(0, 'milk');
            const before = listening, todos = await h.map('todos');
            for (const text of ['butter', 'milk', 'bread']) await todos.add({ text });
            render(e(Search, { begins: 'b' }));
            await until(() => box.textContent === 'breadbutter');
            render(e(Notes, { notes }));
            await until(() => box.querySelector('textarea')?.value === 'milk' && !box.querySelector('textarea').readOnly);
            box.querySelector('textarea').focus();
            document.execCommand('insertText', false, '!');
            await until(() => box.textContent.startsWith('1 here'));
            root.unmount();
            await until(async () => (await notes.all()).length === 5 && listening <= before);
            """);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("{}")]
    [InlineData("{ maps() {} }")]
    public Task UseSync_reports_nothing_unsaved_only_after_its_current_subscription_has_said_so(string members) => AssertAsync($$"""
        const source = () => ({ ...{{members}}, onSync(report) { this.report = report; return () => { this.report = null; }; } });
        const first = source(), second = source(), { box, root, render } = mount(), shown = new Set();
        const Status = ({ step, object }) => {
          const state = hooks.useSync(object), { unsaved, rejected } = state;
          const text = `${step} ${unsaved > 0 ? 'waiting' : 'saved'} ${rejected.length} ${hhs.isCurrent(state)}`;
          shown.add(text);
          return text;
        };
        for (const [step, object] of [null, first, second, first, undefined, first].entries()) {
          render(e(Status, { step, object }));
          await until(() => box.textContent.startsWith(step) && (!object || object.report));
          same([...shown].filter(text => text.startsWith(step)), [`${step} waiting 0 false`]);
          if (object !== first) continue;
          first.report({ unsaved: 0, rejected: [] });
          await until(() => box.textContent === `${step} saved 0 true`);
        }
        root.unmount();
        """);

    private static string ShedSample => Checkout.Samples("docs/platforms/react.md", "tsx").Single();

    // Shows the sample to Ann and Bob, and runs the steps. Those must end with Ann's loan and Bob's removal.
    private async Task RunShedAsync(string steps)
    {
        var page = await PageAsync();
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] }, Relay = new() { Enabled = true },
        });
        // Two members share this page, so each gets a peer in memory.
        string sample = ShedSample.Replace("store: 'shed'", "keep: false", StringComparison.Ordinal);
        string module = await CompileAsync($"const relay = '{relay.Address()}';\n{sample}\nexport {{ hhs, shed, me }};");
        await page.EvaluateFunctionAsync("module => { window.sample = module; }", module);
        await AssertAsync($$"""
            const visit = async invitation => {
              location.hash = invitation;
              const app = await import(URL.createObjectURL(new Blob([sample], { type: 'text/javascript' }))), { box, root, render } = mount();
              render(e(app.Shed));
              const shows = text => until(() => box.textContent === text);
              const click = async () => {
                await until(() => box.querySelector('button:enabled'));
                box.querySelector('button').click();
              };
              return { ...app, root, shows, click };
            };
            const ann = await visit('');
            await ann.shows('Members: 1Borrow');
            await ann.shed.whenSynced();
            const bob = await visit(await ann.shed.invite({ right: 'write' }));
            for (const member of [ann, bob]) await member.shows('Members: 2Borrow');

            {{steps}}
            await ann.shows('Members: 1Yours, final');
            for (const member of [ann, bob]) member.root.unmount();
            await until(() => listening === 0);
            await Promise.all([ann.hhs.close(), bob.hhs.close()]);
            """);
    }

    private static async Task<string> CompileAsync(string jsx)
    {
        string[] command =
        [
            Checkout.At("artifacts/libraries/node_modules/esbuild/bin/esbuild"), "--loader=tsx", "--banner=import * as React from 'react';",
        ];
        using var run = Process.Start(new ProcessStartInfo("node", command) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        await run.StandardInput.WriteAsync(jsx);
        run.StandardInput.Close();
        return await run.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
    }

    // A listener of the previous test can end during this one, so `listening` counts only the new listeners.
    private async Task AssertAsync(string script) => await (await PageAsync()).EvaluateFunctionAsync($"async () => {{\nlisteners.clear();\n{script}\n}}");

    // All in one page: to start the runtime takes longer than any of this.
    private async Task<IPage> PageAsync()
    {
        if (_page is not null) return _page;
        var page = await chromium.OpenWithLibrariesAsync(await chromium.StartAsync());
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync("""
            async () => {
              const [h, React, { createRoot, hydrateRoot }, hooks] =
                await Promise.all([hhs.open({ keep: false }), import('react'), import('react-dom/client'), import('hhs-actors/react')]);
              const e = React.createElement, post = Worker.prototype.postMessage;
              const mount = () => {
                const box = document.body.appendChild(document.createElement('div')), root = createRoot(box);
                return { box, root, render: (...children) => root.render(e(React.StrictMode, null, ...children)) };
              };
              Object.assign(window, { h, React, hooks, e, mount, hydrateRoot, listens: 0, listeners: new Set() });
              Object.defineProperty(window, 'listening', { get: () => listeners.size });
              Worker.prototype.postMessage = function (message, transfer) {
                listens += !!message.listen;
                if (message.listen) listeners.add(message.n);
                if (message.ignore) listeners.delete(message.n);
                post.call(this, message, transfer);
              };
            }
            """);
        return _page = page;
    }

    private static IPage? _page;
}

using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Groups in pages, with a relay as their sealer. Each start of the runtime takes a second or two, so a test has several steps.</summary>
[Trait("Category", "Long")]
public sealed class GroupPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_joins_with_only_the_relay_online_and_her_streams_outlast_the_leading_tab_until_she_is_removed()
    {
        var (anns, bobs) = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var relay = await StartRelayAsync();
        var ann = await OpenAsync(anns, relay);
        string invitation = await RunAsync(ann, """
            const club = await h.group('club', { rules }), { sealer, isSealer } = await club.status();
            same([relay.startsWith(sealer), isSealer], [true, false]);
            await club.transact({ do: [['Seats', 'put', '1', { by: club.me }], ['Seats', 'put', '2', { by: club.me }]] });
            return club.invite({ right: 'write' });
            """);
        await ann.CloseAsync();

        var first = await OpenAsync(bobs, relay: null);
        await RunAsync(first, """
            window.club = await h.group('club', { rules, invitation: given });
            const { entry } = await club.transact({ do: [['Seats', 'put', '3', { by: club.me }]] });
            same([await club.whenFinal(entry), await club.isFinal('Seats', '3')], [true, true]);
            same(Object.keys((await club.readFinal()).Seats), ['1', '2', '3']);
            same(await club.map('Seats').put('4', { by: 'ann' }).catch(e => [e.code, e.message]), ['RuleFails', 'Book in your own name.']);
            """, invitation);

        var second = await OpenAsync(bobs, relay: null);
        await RunAsync(second, """
            window.club = await h.open('club');
            const seats = club.map('Seats'), all = hhs.live(seats), own = hhs.live(seats, { where: { by: club.me }, take: 5 });
            const keysOf = store => [...store.value?.keys() ?? []].join('');
            window.shows = (allKeys, ownKeys) => until(() => keysOf(all) === allKeys && keysOf(own) === ownKeys);
            for (const store of [all, own]) store.subscribe(() => {});
            window.ended = (async () => { for await (const { access } of club.watchStatus()) if (access === 'ended') return; })();
            await shows('123', '3');
            window.form = await club.map('Seats', { version: '_rev' }).get('3');
            """);
        await RunAsync(first, "await club.map('Seats').put('4', { by: club.me }); await club.map('Seats').update('3', { guests: 2 });");
        await RunAsync(second, "await shows('1234', '34');");
        await first.CloseAsync();
        string bob = await RunAsync(second, """
            await club.status();   // A write during the takeover could fail with 'Unknown'.
            const { note, guests } = await club.map('Seats', { version: '_rev' }).save('3', { ...form, note: 'aisle' });
            same([note, guests], ['aisle', 2]);
            await club.map('Seats').remove('4');
            await shows('123', '3');
            await until(async () => (await club.status()).unsealed === 0);
            return club.me;
            """);

        ann = await OpenAsync(anns, relay);
        await RunAsync(ann, """
            const club = await h.group('club');
            await until(async () => (await club.read()).Seats[3]?.note === 'aisle');
            await club.remove(given);
            await club.map('Seats').put('5', { by: club.me });
            same((await club.members()).map(({ person, right }) => [person, right]), [[club.me, 'own']]);
            await until(() => club.isFinal('Seats', '5'));
            """, bob);
        await RunAsync(second, "await ended;");
        await second.ReloadAsync();
        await StartAsync(second, relay: null);
        await RunAsync(second, """
            const club = await h.group('club');
            for await (const { access } of club.watchStatus()) { same(access, 'ended'); break; }
            same(await club.map('Seats').put('6', { by: club.me }).then(() => 'written', e => e instanceof hhs.HhsError), true);
            same(Object.keys((await club.read()).Seats), ['1', '2', '3']);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_writes_and_finds_times_as_Dates_and_adds_decimals_exactly() =>
        await RunAsync(await OpenAsync(await chromium.StartAsync(), relay: null), """
            const check = { 'Too late.': 'after.start > now', 'Two at most.': "size(new.Slots.where('start', after.start)) <= 2" };
            const house = await h.group('house', { rules: { maps: { Slots: { fields: { start: 'time', fee: 'decimal(2)?' }, add: {}, edit: {}, check } } } });
            const slots = house.map('Slots'), text = '2999-03-01T18:00:00.000Z', start = new Date(text);
            await slots.put('a', { start, fee: 0.1 });
            await house.transact({ do: [['Slots', 'put', 'b', { start: '2999-03-01T19:00:00+01:00' }]] });
            same([(await slots.get('b')).start, (await slots.increment('a', { fee: 0.2 })).fee], [text, 0.3]);
            same([await slots.count({ where: { start } }), (await slots.find({ where: { start: { $gt: start } } })).size], [2, 0]);
            same(await slots.add({ start }).catch(e => e.message), 'Two at most.');
            same(await house.whyRefused({ do: [['Slots', 'update', 'a', { start: new Date(0) }]] }), 'Too late.');
            same(await slots.update('a', { start: new Date(NaN) }).catch(e => e.code), 'InvalidOperation');
            """);

    [Fact(Timeout = Hang.Test)]
    public async Task The_hooks_show_a_group_with_its_members_its_status_and_a_booking_that_was_rolled_back()
    {
        var browser = await chromium.StartAsync();
        await using var relay = await StartRelayAsync();
        var page = await OpenAsync(browser, relay);
        await Eventually.Holds(() => page.Workers.Length > 0, "the worker is known");
        var worker = page.Workers[0];
        await worker.EvaluateFunctionAsync("""
            () => {
              const { subtle } = crypto, { deriveBits } = subtle;
              self.products = 0;
              subtle.deriveBits = (...args) => deriveBits.apply(subtle, args).then(bits => { self.products++; return bits; });
            }
            """);
        await RunAsync(page, """
            const [React, { createRoot }, hooks] = await Promise.all([import('react'), import('react-dom/client'), import('hhs-actors/react')]);
            const refusal = call => call.then(() => 'done', e => e.message);
            same((await refusal(h.group('club', { rules, seeler: relay }))).startsWith("'seeler' is not an option"), true);
            same(await h.group('club').catch(e => e.code), 'Declined');
            const anns = await h.group('club', { rules, sealer: relay }), other = await hhs.open({ keep: false });
            same((await refusal(h.space('club'))).includes('hhs.group'), true);
            same((await h.open(anns.id)).me, anns.me);
            const club = await other.join(await anns.invite({ right: 'read', uses: 2 }), 'club'), seats = club.map('Seats');
            await club.whenSynced();

            const box = document.body.appendChild(document.createElement('div'));
            const shows = text => until(() => box.textContent === text).catch(() => same(box.textContent, text));
            createRoot(box).render(React.createElement(React.StrictMode, null, React.createElement(() => {
              const status = hooks.useGroupStatus(club), by = hooks.useAll(seats)?.get('1')?.by, isFinal = hooks.useIsFinal(seats, '1');
              box.title = hooks.useHistory(seats, '1')?.map(write => write.author).join() ?? '';
              const owner = { [club.me]: 'mine', [anns.me]: 'taken' }[by] ?? 'free', lost = hooks.useReview(club)?.map(({ reason }) => reason);
              return [status?.access, status?.unsealed, hooks.useMembers(club)?.length, owner, isFinal, hooks.usePresence(club).length, lost].join(' ').trim();
            })));
            await shows('read 0 2 free true 0');
            await anns.setRight(club.me, 'write');
            await anns.closeLink((await anns.links())[0].link);
            same(await anns.links(), []);
            await shows('write 0 2 free true 0');

            await other.goOnline(false);
            await seats.put('1', { by: club.me });
            await shows('write 1 2 mine false 0');
            await anns.whenFinal((await anns.transact({ do: [['Seats', 'put', '1', { by: anns.me }]] })).entry);
            await other.goOnline();
            await shows('write 0 2 taken false 0 That seat is taken.');
            await until(() => box.title === anns.me);
            same(await club.whyRefused({ do: [['Seats', 'put', '1', { by: club.me }]] }), 'That seat is taken.');
            for await (const [lost] of club.watchReview()) {
              if (!lost) break;
              same([(await club.explain(lost.entry)).isFinal, await refusal(club.retry(lost.entry))], [true, 'That seat is taken.']);
              await club.dismiss(lost.entry);
            }
            await anns.presence.set({ name: 'Ann' });
            await shows('write 0 2 taken true 1');

            await anns.setRules({ maps: rules.maps });
            await until(async () => !('amend' in JSON.parse(await club.rules())));
            """);
        Assert.True(await worker.EvaluateExpressionAsync<int>("products") >= 4, "the browser has computed the key that follows the closed invitation");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_device_shares_a_group_with_its_files_until_it_is_removed_and_the_phrase_and_the_relay_alone_restore_both()
    {
        const string Files = """
            window.book = async (seat, text) => {
              const ticket = await h.attach(new File([text], 'ticket.txt'));
              same(await club.whenFinal((await club.transact({ do: [['Seats', 'put', seat, { by: club.me, ticket }]] })).entry), true);
              await until(async () => (await h.attachment(ticket)).isElsewhere);
            };
            window.tickets = async () => Promise.all(Object.values((await club.read()).Seats).map(async ({ ticket }) => (await h.blob(ticket)).text()));
            """;
        var (first, second) = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var relay = await StartRelayAsync();
        var (laptop, tablet) = (await OpenPlainAsync(first), await OpenPlainAsync(second));
        string words = await RunAsync(laptop, Files + """
            window.club = await h.group('club', { rules });
            await book('1', 'first');
            return window.words = await h.words();
            """);
        string me = await RunAsync(laptop, "return club.me;");
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Count(hosted => hosted.Bytes > 0) == 3, "the relay has the user's home too");

        string tabletsKey = await RunAsync(tablet, Files + """
            await h.addDevice(given);
            await until(async () => window.club = await h.group('club').catch(() => null));
            await club.whenSynced();
            same(await tickets(), ['first']);
            await book('2', 'second');
            return h.keyId;
            """, words);
        await RunAsync(laptop, """
            await until(async () => '2' in (await club.read()).Seats && (await h.devices()).length === 2);
            same(await tickets(), ['first', 'second']);
            same((await club.members()).map(({ devices }) => devices.length), [2]);
            same(await h.removeDevice(words, given), [club.id]);
            await book('3', 'third');
            """, tabletsKey);
        await RunAsync(tablet, """
            await until(async () => (await club.status()).access === 'ended');
            same(await tickets(), ['first', 'second']);
            """);
        await laptop.CloseAsync();
        await tablet.CloseAsync();

        Assert.Equal(me, await RunAsync(await OpenPlainAsync(await chromium.StartAsync()), Files + """
            const restored = await h.addDevice(given);
            window.club = await h.group('club');
            same([restored, await tickets()], [[club.id], ['first', 'second', 'third']]);
            await book('4', 'fourth');
            return club.me;
            """, words));

        async Task<IPage> OpenPlainAsync(IBrowserContext browser)
        {
            var page = await chromium.OpenAsync(browser);
            await StartAsync(page, relay);
            return page;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_erases_an_item_takes_the_group_over_and_copies_it()
    {
        await using var relay = await StartRelayAsync();
        await RunAsync(await OpenAsync(await chromium.StartAsync(), relay), """
            const club = await h.group('club', { rules }), { me } = club;
            await club.transact({ do: [['Seats', 'put', '1', { by: me }], ['Seats', 'put', '2', { by: me }]] });
            same(await h.upgrade('club', { seeler: relay }).catch(e => e.code), 'InvalidOperation');
            same([(await h.upgrade('club')).id, (await club.status()).isSealer], [club.id, false]);

            await club.map('Seats').remove('1');
            same((await club.forget()).map(sentence => typeof sentence)[0], 'string');
            await club.endDoubts({ doubts: [me] });
            same(await club.resume().catch(e => e.message.includes('only the sealer')), true);
            await club.takeOver({ words: await h.words() });
            same((await club.status()).isSealer, true);
            await club.resume();

            const copy = await h.copyGroup('club', 'new');
            same([copy.id === club.id, Object.keys((await copy.read()).Seats)], [false, ['2']]);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Typing_whose_answer_was_lost_with_the_leading_tab_appears_once_although_the_text_has_changed()
    {
        var browser = await chromium.StartAsync();
        var leader = await OpenAsync(browser, relay: null);
        await RunAsync(leader, """
            const house = await h.group('house', { rules: { maps: { Agenda: { fields: { notes: 'text' }, add: {}, edit: {} } } } });
            await house.map('Agenda').put('roof', { notes: 'leaks' });
            """);
        var tab = await OpenAsync(browser, relay: null);
        await RunAsync(tab, """
            const { bindText } = await import('./textarea.js');
            window.notes = (await h.group('house')).map('Agenda').text('roof', 'notes');
            window.area = document.body.appendChild(document.createElement('textarea'));
            const edit = notes.edit.bind(notes), leaderHasGone = new Promise(done => window.goOn = done);
            notes.edit = async call => {
              if (call.splices?.length > 0 && !window.isWritten) {
                await edit(call);
                window.isWritten = true;
                await leaderHasGone;
              }
              return edit(call);
            };
            bindText(notes, area);
            await until(() => !area.readOnly && area.value === 'leaks');
            area.setRangeText('It ', 0, 0, 'end');
            area.dispatchEvent(new Event('input'));
            await until(() => window.isWritten);
            await notes.insert(8, '!');
            """);

        await leader.CloseAsync();

        await RunAsync(tab, """
            await notes.all();
            goOn();
            await until(() => area.value.endsWith('!'));
            same([area.value, await notes.all()], ['It leaks!', 'It leaks!']);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_members_type_into_one_text_with_cursors_and_undo_and_an_editor_outlasts_the_leading_tab()
    {
        const string Tools = """
            const [{ bindText }, { hhsText }] = await Promise.all([import('./textarea.js'), import('./codemirror.js')]);
            const { EditorView } = await import('@codemirror/view');
            window.rules = { maps: { Agenda: { fields: { notes: 'text' }, add: {}, edit: { 'Too long.': 'after.notes.size() < 40' } } } };
            window.troubles = [];
            const options = { onTrouble: ({ message }) => troubles.push(message) };
            window.openView = text => new EditorView({ parent: document.body, extensions: hhsText(text, options) });
            window.area = document.body.appendChild(document.createElement('textarea'));
            window.bind = text => bindText(text, area, options);
            window.type = (letters, at) => (area.setRangeText(letters, at, at, 'end'), area.dispatchEvent(new Event('input')));
            """;
        var (anns, bobs) = (await chromium.StartAsync(), await chromium.StartAsync());
        await using var relay = await StartRelayAsync();
        var ann = await OpenAsync(anns, relay);
        string invitation = await RunAsync(ann, Tools + """
            window.house = await h.group('house', { rules });
            await house.map('Agenda').put('roof', { notes: 'The roof leaks.' });
            window.notes = house.map('Agenda').text('roof', 'notes');
            window.view = openView(notes);
            window.shows = text => until(() => `${view.state.doc}` === text);
            await shows('The roof leaks.');
            return house.invite({ right: 'write' });
            """);
        var leader = await OpenAsync(bobs, relay: null);
        await RunAsync(leader, "await h.group('house', { invitation: given });", invitation);
        var bob = await OpenAsync(bobs, relay: null);
        await RunAsync(bob, Tools + """
            bind((await h.group('house')).map('Agenda').text('roof', 'notes'));
            await until(() => !area.readOnly && area.value === 'The roof leaks.');
            area.focus();
            type('old ', 4);
            """);
        await RunAsync(ann, """
            view.dispatch({ changes: { from: view.state.doc.length, insert: ' Badly.' } });
            await shows('The old roof leaks. Badly.');
            const cursorOf = () => house.presence.people.find(({ isMe }) => !isMe)?.value.cursor?.[0];
            await until(async () => cursorOf() && await notes.indexOf(cursorOf()) === 8);
            """);
        await RunAsync(bob, """
            await until(() => area.value === 'The old roof leaks. Badly.');
            area.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true }));
            await until(() => area.value === 'The roof leaks. Badly.');
            """);
        await RunAsync(ann, "await shows('The roof leaks. Badly.');");

        await leader.CloseAsync();
        await RunAsync(bob, "type('!', 0);");
        await RunAsync(ann, """
            await shows('!The roof leaks. Badly.');
            same(await notes.all(), '!The roof leaks. Badly.');
            await Promise.all([notes.insert(1, 'a'), notes.insert(2, 'b'), notes.delete(0)]);
            await shows('abThe roof leaks. Badly.');
            same(troubles, []);
            """);
        await RunAsync(bob, """
            await until(() => area.value === 'abThe roof leaks. Badly.');
            type('This sentence makes it too long. ', 0);
            await until(() => troubles.length > 0);
            same([troubles, area.readOnly, area.value.startsWith('This sentence')], [['Too long.'], true, true]);
            """);
    }

    private Task<HhsNode> StartRelayAsync() => HhsNode.StartAsync(new()
    {
        Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] }, Relay = new() { Enabled = true },
        Objects = new() { FetchTimeout = Hang.Wait },
    });

    private async Task<IPage> OpenAsync(IBrowserContext browser, HhsNode? relay)
    {
        var page = await chromium.OpenWithLibrariesAsync(browser);
        await StartAsync(page, relay);
        return page;
    }

    private static async Task StartAsync(IPage page, HhsNode? relay)
    {
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        string script = $"[window.relay, window.rules, window.h] = [given, {Rules}, await hhs.open({{ peers: given ? [given] : [] }})];";
        await RunAsync(page, script, $"{relay?.Address()}");
    }

    private static Task<string> RunAsync(IPage page, string script, string given = "") =>
        page.EvaluateFunctionAsync<string>($"async given => {{\n{script}\n}}", given);

    private const string Rules = """
        { amend: { 'Owners only.': "right == 'own'" },
          maps: { Seats: { fields: { by: 'string', note: 'string?', guests: 'int?', ticket: 'map?' },
            add: { 'Book in your own name.': 'after.by == author' },
            edit: { 'That seat is taken.': 'before.by == author' },
            remove: { 'That seat is taken.': 'before.by == author' } } } }
        """;
}

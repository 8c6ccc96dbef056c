using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.Extensions.Options;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Pages whose server refuses writes.</summary>
[Trait("Category", "Long")]
public sealed class CheckedPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly CheckedSite _site = new(chromium);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task Only_the_author_edits_a_comment_and_a_closed_job_is_frozen_for_offline_edits()
    {
        var (ann, bob) = (await _site.LogInAsync("ann"), await _site.LogInAsync("bob"));
        await RunAsync(ann, """
            await use('map', 'comments');
            await use('map', 'jobs');
            await comments.put('first', { author: 'ann', text: 'hello' });
            await comments.update('first', { text: 'edited' });
            await jobs.put('pump', { title: 'pump' });
            """);
        await RunAsync(bob, """
            await use('map', 'comments');
            await use('map', 'jobs');
            await until(async () => (await comments.get('first'))?.text === 'edited' && await jobs.get('pump'));
            await comments.update('first', { text: 'forged' });
            await saved(comments);
            await comments.remove('first');
            const reason = 'Only the author can change this.';
            same(await rejectedOf(comments), [
              { key: 'first', item: { author: 'ann', text: 'forged' }, removed: false, reason },
              { key: 'first', item: null, removed: true, reason },
            ]);
            same(await comments.get('first'), { author: 'ann', text: 'edited' });
            await h.goOnline(false);
            await jobs.update('pump', { title: 'forged' });
            await jobs.put('valve', { title: 'valve' });
            """);
        await RunAsync(ann, "await jobs.update('pump', { closed: true }); await saved(jobs);");
        await RunAsync(bob, "await h.goOnline(); await saved(jobs);");

        await bob.ReloadAsync();
        await RunAsync(bob, """
            await use('map', 'jobs');
            same((await rejectedOf(jobs)).map(({ item, reason }) => [item.title, reason]), [['forged', 'This job is closed.']]);
            same(titles(await jobs.all()), 'pump,valve');
            await jobs.dismissRejected();
            same(await rejectedOf(jobs), []);
            """);
        await RunAsync(ann, """
            await until(async () => titles(await jobs.all()) === 'pump,valve');
            const received = JSON.stringify([await jobs.entries(), await comments.entries()]);
            same([received.includes('valve'), received.includes('forged')], [true, false]);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_offline_sales_of_the_last_part_end_with_one_sale_and_one_rejection()
    {
        var (ann, bob) = (await _site.LogInAsync("ann"), await _site.LogInAsync("bob"));
        await _site.App.Get<IReplicatedSpaces<Shop>>()["a"].TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pump", 1));
        foreach (var (page, name) in new[] { (ann, "ann"), (bob, "bob") })
        {
            await RunAsync(page, $$"""
                await use('space', 'shops');
                const shown = hhs.live(shops);
                shown.subscribe(() => {});
                window.stock = () => Number(shown.value?.members.find(({ name }) => name === 'Stock/pump')?.value);
                await until(() => stock() === 1);
                await h.goOnline(false);
                window.sale = await shops.transact({
                  require: [['Orders', 'lacks', '{{name}}']],
                  do: [['Stock/pump', 'add', -1], ['Orders', 'put', '{{name}}', { title: 'pump' }]],
                });
                window.outcome = shops.whenFinal(sale.entry);
                """);
        }

        await RunAsync(ann, "await h.goOnline(); same([await outcome, await rejectedOf(shops)], [true, []]);");
        await RunAsync(bob, """
            await h.goOnline();
            same(await outcome, false);
            same((await rejectedOf(shops)).map(({ key, reason }) => [key, reason]), [[sale.entry, 'Sold out.']]);
            await until(async () => Object.keys(await shops.items('Orders')).join() === 'ann' && stock() === 0);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Lists_forms_and_undo_in_a_second_tab_keep_working_when_writes_are_rejected()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        var first = await _site.LogInAsync("ann");
        await RunAsync(first, "await use('map', 'jobs'); await jobs.put('a', { title: 'a' }); await saved(jobs);");
        var second = await _site.OpenTabAsync(first.BrowserContext);
        await RunAsync(second, """
            await use('map', 'jobs', { version: '_rev' });
            await Promise.all([use('list', 'plans'), use('log', 'visits')]);
            const [React, { createRoot }, { useAll, useSync }] = await Promise.all(['react', 'react-dom/client', '/sync/react.js'].map(name => import(name)));
            const Views = () => [
              titles(useAll(jobs)), titles(useAll(jobs, { orderBy: 'title', take: 2 })), titles(useAll(plans)),
              titles(useAll(visits)?.map(({ value }) => value)), useSync(plans).rejected.map(({ reason }) => reason),
            ].join('|');
            createRoot(window.box = document.createElement('div')).render(React.createElement(Views));
            window.removals = [];
            (async () => { for await (const { key, removed } of jobs.changes()) if (removed) removals.push(key); })();

            await h.goOnline(false);
            window.undo = h.undo(jobs);
            for (const [key, title] of [['b', 'b'], ['refused', ''], ['c', 'c']]) await undo.group(() => jobs.put(key, { title }));
            await plans.insert(0, { title: 'x' }, { title: '' }, { title: 'y' });
            for (const title of ['', 'v']) await visits.append({ title });
            window.forms = await jobs.all();
            await until(() => box.textContent === 'a,b,,c|,a|x,,y|,v|');
            """);

        await RunAsync(second, """
            await h.goOnline();
            await until(() => box.textContent === 'a,b,c|a,b|x,y|v|A job needs a title.' && removals.length > 0);
            same(removals, ['refused']);
            same((await rejectedOf(visits)).map(({ item, added }) => [item, added[0].value]), [[{ title: '' }, { title: '' }]]);

            same((await jobs.save('c', { ...forms.get('c'), title: 'edited' })).title, 'edited');
            same(await failureOf(jobs.save('refused', forms.get('refused'))),
              "Declined: the form's version of the item is gone, because the server has rejected a write: read the item again");
            same([await undo.undo(), await undo.undo(), titles(await jobs.all())], [true, true, 'a,b']);
            same(await failureOf(undo.undo()), 'Declined: the server has rejected the writes of this step, so there is nothing to undo');
            same(await undo.undo(), true);
            await plans.move(1, 0);
            await until(() => box.textContent.startsWith('a|a|y,x|'));
            await saved(jobs);
            """);
        Assert.Equal(["a"], (await _site.App.Get<IReplicatedMaps<Job>>()["a"].ToDictionaryAsync()).Keys);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task A_text_editor_keeps_its_offline_text_and_pending_input_when_the_devices_key_is_replaced()
    {
        var (laptop, phone) = (await _site.LogInAsync("ann"), await _site.LogInAsync("ann"));
        var options = _site.App.Get<IOptions<HhsLoginOptions>>().Value;
        await RunAsync(laptop, """
            await use('text', 'notes');
            await notes.insert(0, 'saved');
            await saved(notes);
            const { bindText } = await import('/sync/textarea.js');
            window.area = document.body.appendChild(document.createElement('textarea'));
            bindText(notes, area, { onTrouble: trouble => { window.trouble = trouble.message; } });
            window.type = text => { area.value += text; area.dispatchEvent(new InputEvent('input')); };
            await until(() => area.value === 'saved' && !area.readOnly);
            await h.goOnline(false);
            type(' offline');
            await until(async () => await notes.all() === 'saved offline');
            // The editor stays at its version while an input method composes.
            area.dispatchEvent(new CompositionEvent('compositionstart'));
            """);
        options.DevicesMax = 1;
        await RunAsync(phone, """
            await until(() => use('text', 'notes').then(() => true, () => false));   // the server must first notice that the laptop has left
            await until(async () => await notes.all() === 'saved');
            await notes.insert(0, 'phone ');
            await saved(notes);
            """);
        options.DevicesMax = 2;

        await RunAsync(laptop, "await h.goOnline();");
        await RunAsync(phone, "await until(async () => await notes.all() === 'phone saved offline');");
        await RunAsync(laptop, """
            type(' typed');
            area.dispatchEvent(new CompositionEvent('compositionend'));
            await until(() => window.trouble || area.value === 'phone saved offline typed');
            same([window.trouble, await rejectedOf(notes)], [undefined, []]);
            """);
        await RunAsync(phone, "await until(async () => await notes.all() === 'phone saved offline typed');");
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task Typing_whose_answer_was_lost_with_the_leading_tab_appears_once_although_the_servers_text_has_changed(bool isHistoryForgotten)
    {
        var leader = await _site.LogInAsync("ann");
        await RunAsync(leader, "await use('text', 'notes'); await notes.insert(0, 'leaks'); await saved(notes);");
        var tab = await _site.OpenTabAsync(leader.BrowserContext);
        await RunAsync(tab, """
            await use('text', 'notes');
            const { bindText } = await import('/sync/textarea.js');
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
            await saved(notes);
            """);
        if (isHistoryForgotten) await _site.App.Get<IReplicatedTexts>().ForgetHistoryAsync("a");
        await (await _site.App.Get<IReplicatedTexts>().OpenAsync("a")).InsertAsync(9, "?");

        await leader.CloseAsync();

        await RunAsync(tab, """
            await until(async () => await notes.all() === 'It leaks!?');
            goOn();
            await until(() => area.value.endsWith('?'));
            same([area.value, await notes.all()], ['It leaks!?', 'It leaks!?']);
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rebasing_typed_edits_onto_a_changed_text_shifts_them_and_deletes_no_text_that_the_user_has_not_seen()
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await RunAsync(page, """
            const [{ rebase }, { applied }] = await Promise.all([import('./rebase.js'), import('./splices.js')]);
            const store = await hhs.open({ keep: false });
            const cases = [[0, 1, '!bXYZef'], [2, 0, 'ab!XYZef'], [3, 0, 'abXYZ!ef'], [3, 2, 'abXYZ!f'], [1, 4, 'a!XYZf'], [6, 0, 'abXYZef!']];
            for (const [index, removed, expected] of cases) {
              const text = await store.create('text'), typed = [{ index, removed, inserted: '!' }];
              await text.insert(0, 'abXYZef');
              const { splices } = await rebase(call => text.edit(call), 'abcdef', typed);
              same([await text.all(), applied(applied('abcdef', typed), splices)], [expected, expected]);
            }
            """);
    }
}

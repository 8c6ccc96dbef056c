using PuppeteerSharp;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Consecutive calls of <c>add</c> travel as one batch, and must still behave as separate calls.</summary>
[Trait("Category", "Long")]
public sealed class UnawaitedWriteTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_map_adds_in_a_page_keep_their_order_their_individual_results_and_their_undo_steps()
    {
        var page = await OpenAsync(await chromium.StartAsync());
        await RunAsync(page, """
            for (const each of [map, await h.map('secret', { private: true })]) {
              const settled = [], before = (await each.status()).entries;
              const calls = range(400).map(i => i === 300 ? each.count() : each.add({ i }));
              calls.forEach((call, i) => call.then(() => settled.push(i)));
              const results = await Promise.all(calls);
              same(results[300], 300);
              same([...await each.all()], results.map((key, i) => [key, { i }]).toSpliced(300, 1));
              same(settled.filter(i => i !== 300), range(400).toSpliced(300, 1));
              same((await each.status()).entries - before < 20, true);
            }
            """);
        await RunAsync(page, """
            const nested = depth => depth === 0 ? 1 : [nested(depth - 1)];
            const bad = [undefined, { 'a/b': 1 }, { at: new Date() }, { text: 'x'.repeat(1 << 20) }, { deep: nested(70) }, { deep: nested(200) }];
            const good = [null, 'two\nlines', {}, [1], { text: 'x'.repeat(5000) }, { error: 'none' }];
            const items = bad.flatMap((item, i) => [item, good[i]]), [single, batched] = [await h.map('single'), await h.map('batched')];
            const expected = [];
            for (const [i, item] of items.entries()) expected.push(await failureOf(single.put(`${i}`.padStart(16, '0'), item)));
            const outcomes = await Promise.all(items.map(item => failureOf(batched.add(item))));
            const withoutKeysAndOffsets = text => text.replace(/[0-9a-f]{16}|offset \d+/g, '');
            same(outcomes.map(withoutKeysAndOffsets), expected.map(withoutKeysAndOffsets));
            same(outcomes.map(outcome => outcome === 'done'), items.map((_, i) => i % 2 === 1));
            same([...(await batched.all()).values()], good);
            """);
        await RunAsync(page, """
            const cards = await h.map('cards'), item = { title: 'kept' };
            cards.add(item);
            item.title = 'changed after the call';
            map.add({ title: 'in another map' });
            const undo = h.undo(cards);
            for (const step of ['ab', 'cd']) undo.group(() => { for (const title of step) cards.add({ title }); });
            await undo.undo();
            same(titles(await cards.all()), 'kept,a,b');
            await undo.undo();
            same(titles(await cards.all()), 'kept');
            """);
        await RunAsync(page, """
            const last = failureOf(map.add({ title: 'just before closing' }));
            await h.close();
            same(await last, 'done');
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_map_adds_in_a_page_all_fail_if_their_shared_flush_fails_and_later_adds_are_stored()
    {
        const string FailFlush = """
            const { write, flush } = FileSystemSyncAccessHandle.prototype;
            let mustFail = false;
            FileSystemSyncAccessHandle.prototype.write = function (bytes, options) {
              mustFail = new TextDecoder().decode(bytes).includes('too much');
              return write.call(this, bytes, options);
            };
            FileSystemSyncAccessHandle.prototype.flush = function () {
              if (!mustFail) return flush.call(this);
              mustFail = false;
              throw new DOMException('the disk is full', 'QuotaExceededError');
            };

            """;
        var browser = await chromium.StartAsync();
        await using var site = await Site.StartAsync(FailFlush);
        var page = await OpenAsync(browser, site.Address);
        await RunAsync(page, """
            same(await addAll(['too much', 'beside it']), ['NotStored', 'NotStored']);
            same(await addAll(['a', 'b']), ['done', 'done']);
            """);
        await page.CloseAsync();
        await RunAsync(await OpenAsync(browser, site.Address), "same(titles(await map.all()), 'a,b');");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_takeover_neither_loses_nor_duplicates_a_batch_of_writes()
    {
        var browser = await chromium.StartAsync();
        var (leader, other) = (await OpenAsync(browser), await OpenAsync(browser));
        await RunAsync(other, "same(await addAll('ab'), ['done', 'done']);");
        // The leader stores the next writes, but only its answer to count() arrives. The last batch never reaches it.
        await RunAsync(leader, """
            const post = BroadcastChannel.prototype.postMessage;
            BroadcastChannel.prototype.postMessage = function (data) { if (!data.message?.answer || data.message.answer === '+5') post.call(this, data); };
            """);
        await RunAsync(other, """
            window.failures = [];
            const calls = { c: map.add({ title: 'c' }), d: map.add({ title: 'd' }), put: map.put('key', { title: 'put' }) };
            for (const [name, call] of Object.entries(calls)) call.catch(({ code }) => failures.push(`${name} ${code}`));
            same(await map.count(), 5);
            const post = BroadcastChannel.prototype.postMessage;
            BroadcastChannel.prototype.postMessage = function (data) { if (!data.message) post.call(this, data); };
            window.unheard = addAll('ef');
            """);
        await leader.CloseAsync();
        await RunAsync(other, """
            same(await unheard, ['done', 'done']);
            same(failures, ['c Unknown', 'd Unknown', 'put Unknown']);
            same(titles(await map.all()), 'a,b,c,d,put,e,f');
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_add_of_a_batch_counts_as_unsaved_and_a_check_rejects_only_the_bad_one()
    {
        await using var site = new CheckedSite(chromium);
        await RunAsync(await site.LogInAsync("ann"), """
            await use('map', 'jobs');
            await saved(jobs);
            await h.goOnline(false);
            const keys = await Promise.all(['pump', '', 'valve'].map(title => jobs.add({ title })));
            same((await stateOf(jobs)).unsaved, 3);
            await h.goOnline();
            same((await rejectedOf(jobs)).map(({ key, reason }) => [key, reason]), [[keys[1], 'A job needs a title.']]);
            same(titles(await jobs.all()), 'pump,valve');
            """);
    }

    private async Task<IPage> OpenAsync(IBrowserContext browser, Uri? site = null)
    {
        var page = await chromium.OpenAsync(browser, new Uri(site ?? chromium.Address, "blank.html").ToString());
        await RunAsync(page, """
            window.h = await hhs.open();
            window.map = await h.map('items');
            window.range = length => Array.from({ length }, (_, i) => i);
            window.addAll = names => Promise.all([...names].map(title => map.add({ title }).then(() => 'done', ({ code }) => code)));
            """);
        return page;
    }
}

using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary><c>hhs.undo</c>: which writes are a step, and in which order all happens. The page's clock moves by <c>rest()</c> alone.</summary>
public sealed class StepTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public Task Each_kind_of_write_can_be_undone_and_redone_in_unencrypted_and_encrypted_objects() => AssertAsync("""
        const writes = {
          map: [it => it.put('a', { n: 1 }), it => it.add({ n: 2 }), it => it.update('a', { n: 3 }), it => it.remove('a')],
          set: [it => it.add('a'), it => it.remove('a')],
          record: [it => it.set({ a: 1 }), it => it.remove('a')],
          register: [it => it.set(1), it => it.clear()],
          counter: [it => it.add(2), it => it.do('add', 3)],
          list: [it => it.insert(0, 'a', 'b', 'c'), it => it.move(0, 3), it => it.delete(0)],
          text: [
            it => it.insert(0, 'abc'), it => it.delete(1),
            async it => it.edit({ at: (await it.status()).frontier, splices: [{ index: 0, removed: 1, inserted: 'x' }] }), it => it.restore([it.id]),
          ],
        };
        const read = async it => JSON.stringify(await it.all(), (_, part) => part instanceof Map ? [...part].sort() : typeof part === 'bigint' ? `${part}` : part);
        for (const [type, isPrivate] of [...Object.keys(writes).map(type => [type, false]), ['text', true]]) {
          const it = await h[type](`each ${type} ${isPrivate}`, { private: isPrivate }), undo = h.undo(it), shown = [await read(it)];
          for (const write of writes[type]) {
            await write(it);
            shown.push(await read(it));
            rest();
          }
          for (const before of shown.slice(0, -1).reverse()) same([type, await undo.undo(), await read(it)], [type, true, before]);
          same([undo.canUndo, await undo.undo()], [false, false]);
          for (const after of shown.slice(1)) same([type, await undo.redo(), await read(it)], [type, true, after]);
          same([undo.canRedo, await undo.redo()], [false, false]);
        }
        """);

    [Fact(Timeout = Hang.Test)]
    public Task A_pause_or_a_group_ends_an_undo_step_and_a_step_spans_all_tracked_objects() => AssertAsync("""
        const [text, count, other] = await Promise.all([h.text('rest'), h.counter('rest count'), h.counter('not named')]), undo = h.undo(text, count);
        const shown = async () => `${await text.all()} ${await count.all()}`;
        await text.insert(0, 'a');
        rest(499);
        await Promise.all([count.add(1), other.add(1)]);
        rest(500);
        await (await h.text('rest')).insert(1, 'b');
        same(await undo.group(async () => {
          await text.insert(2, 'c');
          rest();
          await undo.group(() => count.add(1));
          await text.insert(3, 'd');
          return 'answer';
        }), 'answer');
        same(await undo.group(async () => { await text.insert(4, 'e'); throw 'midway'; }).catch(why => why), 'midway');
        undo.group(() => { text.insert(5, 'f'); text.insert(6, 'g'); });
        text.insert(7, 'h');
        const seen = [];
        while (await undo.undo()) seen.push(await shown());
        same([...seen, `${await other.all()}`], ['abcdefg 2', 'abcde 2', 'abcd 2', 'ab 1', 'a 1', ' 0', '1']);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task Unawaited_writes_reads_and_undos_keep_their_order() => AssertAsync("""
        const it = await h.list('unawaited'), undo = h.undo(it), item = { n: 'c' }, reads = [];
        const read = () => reads.push(it.twin().all().then(items => items.map(one => one.n).join('')));
        it.insert(0, { n: 'a' });
        rest();
        it.insert(1, { n: 'b' });
        undo.undo(), read();
        undo.undo(), read();
        undo.redo(), read();
        it.insert(1, item), read();
        item.n = 'changed later';
        const redone = undo.redo();
        undo.undo(), read();
        undo.undo(), read();
        undo.close();
        same([await Promise.all(reads), await redone, undo.canRedo], [['a', '', 'a', 'ac', 'a', ''], false, false]);
        """);

    [Fact(Timeout = Hang.Test)]
    public Task Refused_no_op_and_non_undoable_writes_add_no_undo_step_and_keep_the_redo_history() => AssertAsync("""
        const [map, log] = await Promise.all([h.map('no steps'), h.log('no steps log')]), undo = h.undo(map, log), told = [];
        const stop = undo.onChange(() => told.push(`${undo.canUndo} ${undo.canRedo}`));
        await map.put('a', 1);
        await map.put('b', 1);
        await undo.undo();
        await Promise.allSettled([map.remove('a'), map.put('', 1), map.put('a', NaN), log.append(1), log.do('append', 2)]);
        same([undo.canUndo, await undo.redo(), (await log.all()).length], [false, true, 2]);
        stop();
        await undo.undo();
        same(told, ['true false', 'false true', 'true false']);
        for (const objects of [[], [null], [h.map('no steps')], [[map]]]) same(await (async () => h.undo(...objects))().catch(why => why.code), 'InvalidOperation');
        """);

    [Fact(Timeout = Hang.Test)]
    public Task A_write_tracked_by_two_undo_histories_is_undone_once_and_a_dropped_object_does_not_block_undo() => AssertAsync("""
        const [count, dropped] = await Promise.all([h.counter('in two'), h.counter('to drop')]), one = h.undo(count), both = h.undo(count, dropped);
        await count.add(1);
        rest();
        await count.add(10);
        await one.undo();
        await both.undo();
        same([`${await count.all()}`, one.canUndo, both.canUndo], ['0', false, false]);
        await Promise.all([count.add(5), dropped.add(5)]);
        await dropped.drop();
        same([await both.undo().catch(why => why.name), await both.undo(), `${await count.all()}`], ['HhsError', true, '0']);
        same((await h.objects()).some(({ id }) => id === dropped.id), false);
        """);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public Task The_latest_100_undo_steps_are_kept_and_a_step_with_many_writes_is_undone_completely() => AssertAsync("""
        const count = await h.counter('many'), undo = h.undo(count);
        await Promise.all(Array.from({ length: 102 }, () => undo.group(() => { count.add(1); })));
        let steps = 0;
        while (await undo.undo()) steps++;
        same([steps, `${await count.all()}`], [100, '2']);
        await Promise.all(Array.from({ length: 1001 }, () => count.add(1)));
        same([await undo.undo(), `${await count.all()}`, await undo.redo(), `${await count.all()}`], [true, '2', true, '1003']);
        """);

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Undo_history_survives_a_tab_takeover_during_an_undo_and_is_cleared_with_the_site_data()
    {
        var browser = await chromium.StartAsync();
        var (first, second) = (await OpenAsync(browser, keep: true), await OpenAsync(browser, keep: true));
        await second.EvaluateFunctionAsync("""
            async () => {
              window.undo = h.undo(window.count = await h.counter('count'));
              for (const amount of [1, 10, 100]) await undo.group(() => count.add(amount));
            }
            """);
        await first.EvaluateFunctionAsync("""
            async () => {
              await (await h.counter('count')).add(1000);
              const post = BroadcastChannel.prototype.postMessage;
              window.stored = new Promise(done => {
                BroadcastChannel.prototype.postMessage = function (data) { if (data.message?.answer) done(); else post.call(this, data); };
              });
            }
            """);
        await second.EvaluateFunctionAsync("() => { window.undone = undo.undo(); }");
        await first.EvaluateFunctionAsync("() => stored");
        await first.CloseAsync();
        await second.EvaluateFunctionAsync("""
            async () => {
              same([await undone, `${await count.all()}`], [true, '1011']);
              same([await undo.redo(), `${await count.all()}`], [true, '1111']);
              same([await undo.undo(), await undo.undo(), `${await count.all()}`, undo.canUndo, undo.canRedo], [true, true, '1001', true, true]);
            }
            """);
        await second.Client.SendAsync("Storage.clearDataForOrigin", new { origin = chromium.Origin, storageTypes = "all" });
        await second.EvaluateFunctionAsync("""
            async () => {
              await count.all();
              await until(() => !undo.canUndo && !undo.canRedo);
              await count.add(7);
              const undone = undo.undo();
              await h.close();
              same(await undone, true);
            }
            """);
    }

    // All in one page: to start the runtime takes longer than any of this.
    private async Task AssertAsync(string script)
    {
        _page ??= await OpenAsync(await chromium.StartAsync(), keep: false);
        await _page.EvaluateFunctionAsync($"async () => {{\n{script}\n}}");
    }

    private async Task<IPage> OpenAsync(IBrowserContext browser, bool keep)
    {
        var page = await chromium.OpenAsync(browser);
        await page.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);
        await page.EvaluateFunctionAsync("""
            async keep => {
              let now = 0;
              performance.now = () => now;
              Object.assign(window, { h: await hhs.open({ keep }), rest: (ms = 500) => { now += ms; } });
            }
            """, keep);
        return page;
    }

    private static IPage? _page;
}

using System.Diagnostics;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page that stops reading a <c>watch()</c>. Its scripts run in Node.js, which can collect garbage on demand, and the test plays the peer.</summary>
public sealed class SlowWatchTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_unread_watch_holds_few_results_and_ends_with_the_right_items()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        var start = new ProcessStartInfo("node", ["--expose-gc", "--no-warnings", "--input-type=module", "--eval", Script])
        {
            WorkingDirectory = Checkout.At("src/Tab/wwwroot"),
            RedirectStandardError = true,
        };
        using var run = Process.Start(start)!;
        string errors = await run.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await run.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(("", 0), (errors, run.ExitCode));
    }

    private const string Script = """
        import assert from 'node:assert/strict';
        import { setImmediate as nextTurn } from 'node:timers/promises';
        import { MapFamily } from './family.js';
        import { Link } from './link.js';
        import { ReplicatedMap } from './map.js';

        const link = new Link();
        let send;
        link.listen = (_, told) => { send = told; return () => {}; };
        const map = new ReplicatedMap(link, { id: 'id', type: 'record' }), family = new MapFamily(link, 'jobs');
        const put = key => ({ key, item: 1 }), remove = key => ({ key, removed: true }), mapOf = items => new Map(Object.entries(items));
        const last = { n: 499 };

        // Reads the first message. The others, and 500 edits of one item, arrive while nobody reads.
        async function check(watch, messageOf, [first, ...others], expected) {
          const reading = watch.next();
          await nextTurn();
          send(first);
          await reading;
          others.forEach(message => send(message));
          const sent = Array.from({ length: 500 }, (_, n) => {
            const item = { n };
            send(messageOf([{ key: 'edited', item }]));
            return new WeakRef(item);
          });
          await nextTurn();
          gc();
          const held = sent.filter(item => item.deref()).length;
          assert.ok(held < 50, `${held} results are held`);
          assert.deepEqual((await watch.next()).value, expected);
        }

        const found = found => ({ found }), items = items => ({ items }), update = (name, items, isFirst) => ({ updates: [{ name, items, isFirst }] });
        await check(map.watch({ take: 5 }), found, [found([put('a')])], mapOf({ edited: last }));
        await check(family.watch({ take: 5 }), found, [found([])], [{ key: 'edited', item: last }]);
        await check(map.watch(), items, [items([put('a'), put('b')]), items([remove('a'), put('c')])], mapOf({ b: 1, c: 1, edited: last }));
        await check(map.watch(), items, [items([put('a')]), items([put('b')]), { items: [put('c')], isAnew: true }], mapOf({ c: 1, edited: last }));
        await check(family.watch(), edits => update('kept', edits), [
          { updates: ['kept', 'gone', 'back', 'reset'].map(name => ({ name, items: [put('a'), put('b')] })) },
          update('kept', [remove('a')]), update('gone', [put('c')]), update('gone'), update('back'), update('back', [put('c')]),
          update('reset', [put('c')]), update('reset', [put('d')], true), update('reset', [put('e')]),
        ], mapOf({ back: mapOf({ c: 1 }), kept: mapOf({ b: 1, edited: last }), reset: mapOf({ d: 1, e: 1 }) }));
        """;
}

using System.Text.Json;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Peer.Tests.Calls;
using Hhs.Replicas;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Pages that wait for nothing that they write, as event handlers do.</summary>
public sealed class CallOrderTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Unawaited_calls_from_two_tabs_return_the_same_results_as_sequential_calls()
    {
        var browser = await chromium.StartAsync();
        var told = await Task.WhenAll(((int[])[11, 12]).Select(async seed =>
        {
            var calls = RandomCalls.Of(seed, 300);
            var page = await chromium.OpenAsync(browser);
            string[] answers = await page.EvaluateFunctionAsync<string[]>("""
                async (tab, types, calls) => {
                  const h = await hhs.open(), shared = await h.log('shared'), objects = {}, order = [];
                  for (const type of types) objects[type] = await h[type](`${type} of ${tab}`);
                  const answers = await Promise.all(calls.map(([type, call, args], i) => {
                    shared.append([tab, i]).then(() => order.push(i));
                    return objects[type].ask(call, JSON.parse(args)).then(JSON.stringify, e => e.code);
                  }));
                  const own = (await shared.all()).filter(record => record.value[0] === tab).map(record => record.value[1]);
                  return [...answers, JSON.stringify(own), JSON.stringify(order)];
                }
                """, seed, RandomCalls.Types, calls.Select(one => (string[])[one.Type, one.Call, one.Arguments]).ToArray());
            return (Calls: calls, Answers: answers);
        }));
        foreach (var (calls, answers) in told)
        {
            await using var slow = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
            var ids = await RandomCalls.OpenAsync(slow);
            foreach (var ((type, call, arguments), answer) in calls.Zip(answers))
                Assert.Equal((call, arguments, await RandomCalls.DoAsync(slow, ids[type], call, arguments)), (call, arguments, RandomCalls.WithoutNames(answer)));
            string inOrder = JsonSerializer.Serialize(Enumerable.Range(0, calls.Count));
            Assert.Equal([inOrder, inOrder], answers[^2..]);   // what the other tab sees, too, and when each was told that it is stored
        }
    }
}

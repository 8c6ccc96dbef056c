using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

public sealed class PresenceTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    // Ann and Bob are tabs of one store, and Cy is a node that is a member of their private text.
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Tabs_and_a_node_see_each_others_presence_through_a_relay_while_tabs_close()
    {
        var (browser, cancel) = (await chromium.StartAsync(), TestContext.Current.CancellationToken);
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true }, Transport = new() { Origins = [chromium.Origin] },
        });
        await using var node = await HhsNode.StartAsync(new() { Peers = [relay.Address()], Name = "Cy", Objects = new() { FetchTimeout = Hang.Wait } });
        var ann = await OpenAsync("Ann");
        // By a card: a used invitation would change the key some seconds later, and hide everybody for a moment.
        string id = await ann.EvaluateFunctionAsync<string>(
            "async card => { await notes.addMember(card, 'read'); await notes.whenSynced(); return notes.id; }", await node.Devices.CardAsync(cancel));
        var cys = await node.FollowAsync(ContentHash.Parse(id), cancel);
        await cys.Presence.SetAsync(Literal.Map.Empty, cancel);
        var (bob, dee) = (await OpenAsync("Bob"), await OpenAsync("Dee"));
        await ShowsAsync(bob, "Ann Bob* Cy Dee");
        string session = (await CySeesAsync("Ann Bob Cy Dee")).Single(one => one.Name == "Bob").Session;

        const string Expected = """[true,true,"OverLimit","InvalidOperation","InvalidOperation",{"name":"Bob","status":99},true]""";
        Assert.Equal(Expected, await bob.EvaluateFunctionAsync<string>("""
            async () => {
              const { presence } = notes, cy = () => presence.people.find(p => p.value.name === 'Cy'), before = cy(), code = refused => refused.code;
              for (let status = 0; status < 100; status++) presence.set({ status, passing: status % 2 ? null : true });
              const refused = await Promise.all([{ long: 'é'.repeat(600) }, { due: new Date() }, 'reading'].map(fields => presence.set(fields).catch(code)));
              for await (const people of presence.changes()) if (people.some(p => p.value.status === 99)) break;
              const isOne = presence === (await h.text('notes')).presence;
              return JSON.stringify([isOne, presence.hasOthers, ...refused, presence.people.find(p => p.isMe).value, cy() === before]);
            }
            """));

        await dee.CloseAsync();
        await CySeesAsync("Ann Bob Cy");

        // Ann's tab has the store. Her going takes 5 seconds, which the machine's tests see to.
        await bob.EvaluateFunctionAsync("""
            () => {
              let wasLost = false;
              window.saidAgain = new Promise(done => notes.presence.subscribe(people => people.some(p => p.isMe) ? wasLost && done() : wasLost = true));
            }
            """);
        await ann.CloseAsync();
        await bob.EvaluateFunctionAsync("async () => { await saidAgain; notes.presence.set({ name: 'Robert' }); }");
        var robert = (await cys.Presence.ChangesAsync(cancel).FirstAsync(people => people.Any(one => one.Name == "Robert"), cancel))
            .Single(one => one.Name == "Robert");
        Assert.Equal((session, """{"name":"Robert","status":99}"""), (robert.Session, robert.Value.ToString()));
        await bob.WaitForFunctionAsync("() => shown.includes('Cy Robert*')", new WaitForFunctionOptions { PollingInterval = 20 });
        await bob.EvaluateFunctionAsync("() => notes.presence.set(null)");
        await cys.Presence.ChangesAsync(cancel).FirstAsync(people => people.All(one => one.Name != "Robert"), cancel);
        await bob.EvaluateFunctionAsync("async () => { await h.close(); await notes.presence.set({}); await loop; }");

        async Task<IPage> OpenAsync(string name)
        {
            var page = await chromium.OpenAsync(browser);
            await page.EvaluateFunctionAsync("""
                async (name, relay) => {
                  window.h = await hhs.open({ name, peers: [relay] });
                  window.notes = await h.text('notes', { private: true });
                  notes.presence.set({});
                  window.shown = '';
                  window.loop = (async () => {
                    for await (const people of notes.presence.changes()) shown = people.map(p => p.value.name + (p.isMe ? '*' : '')).sort().join(' ');
                  })();
                }
                """, name, relay.Address().ToString());
            return page;
        }

        static Task ShowsAsync(IPage page, string names) =>
            page.WaitForFunctionAsync("names => shown === names", new WaitForFunctionOptions { PollingInterval = 20 }, names);

        async Task<IReadOnlyList<PresentPerson>> CySeesAsync(string names) =>
            await cys.Presence.ChangesAsync(cancel)
                .FirstAsync(people => string.Join(' ', people.Select(one => one.Name).Order(StringComparer.Ordinal)) == names, cancel);
    }
}

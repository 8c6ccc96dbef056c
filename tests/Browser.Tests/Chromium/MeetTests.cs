namespace Hhs.Browser.Tests.Chromium;

/// <summary>Two peers of one page that <c>meet()</c> connects.</summary>
public sealed class MeetTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Peers_connect_again_after_their_handshake_has_timed_out()
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await page.EvaluateFunctionAsync("async () => { window.ann = await hhs.open({ keep: false }); }");
        var workerOfAnn = Assert.Single(page.Workers);
        await workerOfAnn.EvaluateFunctionAsync(InstallClock);
        await page.EvaluateFunctionAsync(MeetWithoutAnswer);

        await workerOfAnn.EvaluateFunctionAsync("() => advanceClock(11_000)");

        Assert.Equal(["bread"], await page.EvaluateFunctionAsync<string[]>("""
            async () => {
              await hungUp;
              const theirs = await (await bob.open(list.id)).whenHere();
              await theirs.whenSynced();
              return theirs.all();
            }
            """));
    }

    // The runtime reads performance.now() in a setTimeout callback, and sets a new timeout if no timer is due. Short timeouts make it notice a jump.
    private const string InstallClock = """
        () => {
          const realNow = performance.now.bind(performance), realSetTimeout = setTimeout;
          let offset = 0;
          performance.now = () => realNow() + offset;
          globalThis.setTimeout = (callback, delay) => realSetTimeout(callback, Math.min(delay, 200));
          globalThis.advanceClock = milliseconds => { offset += milliseconds; };
        }
        """;

    // Bob's worker does not get the first port, as if it were busy.
    private const string MeetWithoutAnswer = """
        async () => {
          window.bob = await hhs.open({ keep: false });
          window.list = await ann.set('list');
          await list.add('bread');
          const post = Worker.prototype.postMessage;
          let port;
          Worker.prototype.postMessage = function (message, transfer) {
            if (message.connect && !message.connect.dialled) port = message.connect.port;
            else post.call(this, message, transfer);
          };
          ann.meet(bob);
          Worker.prototype.postMessage = post;
          await new Promise(dialled => {
            window.hungUp = new Promise(hungUp => { port.onmessage = ({ data }) => data ? dialled() : hungUp(); });
          });
        }
        """;
}

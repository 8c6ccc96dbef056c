using System.Text;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Two people type at random in one text, in CodeMirror and in a textarea, over a relay: first in a private text, then in an open one.</summary>
/// <remarks>A seed decides what they do. The machine decides how that interleaves.</remarks>
[Trait("Category", "Long")]
public sealed class EditingTogetherTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public Task Two_editors_converge_on_the_same_text_and_the_relay_learns_nothing_of_an_encrypted_text() => RunAsync(seed: 1, actions: 15, killsAll: false);

    [Theory(Timeout = Hang.Test), Trait("Category", "Release")]
    [MemberData(nameof(Seeds))]
    public Task Two_editors_converge_after_long_typing_even_if_the_tabs_that_hold_their_stores_are_killed(int seed) =>
        RunAsync(seed, actions: Edition.Of(200, small: 50), killsAll: true);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(2, Edition.Of(3, small: 1))];

    private async Task RunAsync(int seed, int actions, bool killsAll)
    {
        string data = Directory.CreateTempSubdirectory("hhs-together-").FullName;
        try
        {
            await using var relay = await HhsNode.StartAsync(new()
            {
                DataDirectory = data, Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true },
            });
            await using var traffic = await OpenedTraffic.StartAsync(relay.Address());
            var both = await Task.WhenAll(
                Typist.StartAsync(chromium, Secrets[0], $"{traffic.Address}", keepers: killsAll ? 2 : 1, seed),
                Typist.StartAsync(chromium, Secrets[1], $"{traffic.Address}", keepers: killsAll ? 2 : 0, seed + 1000));

            string log = await EditAsync(both, relay, isPrivate: true, actions, killed: killsAll ? both : []);
            string files = string.Concat(((string[])["store.db", "store.db-wal"]).Select(file => Bytes(Path.Combine(data, file))));
            Assert.DoesNotContain(Secrets, (log + files + traffic.Text).Contains);

            // The same search finds all of it in an open text.
            log = await EditAsync(both, relay, isPrivate: false, actions, killed: killsAll ? both : both[..1]);
            Assert.All(Secrets, secret => Assert.True(log.Contains(secret, StringComparison.Ordinal), $"the store lacks {secret}"));
            Assert.All(Secrets, secret => Assert.True(traffic.Text.Contains(secret, StringComparison.Ordinal), $"the traffic lacks {secret}"));
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }

    // Answers the payloads that the relay has of the text.
    private static async Task<string> EditAsync(Typist[] both, HhsNode relay, bool isPrivate, int actions, Typist[] killed)
    {
        var (ann, bob) = (both[0], both[1]);
        await bob.EditAsync("textarea", isPrivate, await ann.EditAsync("codemirror", isPrivate));
        await Task.WhenAll(ann.Page.Keyboard.SendCharacterAsync(Secrets[2]), bob.Page.Keyboard.SendCharacterAsync(Secrets[3]));
        await ann.Page.EvaluateFunctionAsync("name => until(() => document.querySelector('.cm-hhs-name')?.textContent === name)", Secrets[1]);
        await SettledAsync(both);

        await Task.WhenAll(both.Select(one => one.TypeAsync(actions)));
        foreach (var (i, one) in killed.Index())
        {
            await SettledAsync(both);
            var other = one == ann ? bob : ann;
            await one.KillKeeperAsync($"once{i}", () => other.Page.EvaluateFunctionAsync("word => until(() => shown().includes(word))", $"once{i}"));
            await one.Page.Keyboard.TypeAsync("more");
            string text = await SettledAsync(both);
            Assert.StartsWith($"once{i}more", text, StringComparison.Ordinal);
            Assert.Equal(0, text.LastIndexOf($"once{i}", StringComparison.Ordinal));
        }
        await Task.WhenAll(both.Select(one => one.TypeAsync(actions)));
        await SettledAsync(both);
        foreach (var one in both) Assert.Empty(await one.WrongEditsAsync());

        var stored = await relay.OpenAsync(ContentHash.Parse(await ann.Page.EvaluateExpressionAsync<string>("notes.id")));
        return string.Concat(await stored.LogAsync().Select(entry => $"{entry.Payload}").ToListAsync());
    }

    // The text, once both editors and both peers have the same.
    private static async Task<string> SettledAsync(Typist[] both)
    {
        string[] texts = [];
        await Eventually.Holds(async () =>
        {
            var seen = await Task.WhenAll(both.Select(one => one.Page.EvaluateFunctionAsync<string[]>(
                "async () => { await flush(); return [await notes.all(), shown(), troubles.join(), JSON.stringify(await h.peers())]; }")));
            Assert.All(seen, its => Assert.Equal("", its[2]));
            texts = [.. seen.SelectMany(its => its[..2]).Distinct()];
            var states = seen.Select(its => $"peer {its[0].Length}, editor {its[1].Length}, {its[3]}");
            if (texts.Length > 1) TestContext.Current.TestOutputHelper!.WriteLine(string.Join(" | ", states));
            return texts.Length == 1;
        }, "all have one text");
        return texts[0];
    }

    private static string Bytes(string file)
    {
        using var reader = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
        return reader.ReadToEnd();
    }

    // Two names and two words.
    private static readonly string[] Secrets = ["Annabelle", "Bobtailed", "marmalade", "zeppelins"];
}

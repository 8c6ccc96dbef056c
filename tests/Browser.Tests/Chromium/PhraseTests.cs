using Hhs.Actors.Tests.Private;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The recovery phrase in the files of a page.</summary>
[Trait("Category", "Long")]
public sealed class PhraseTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Open = "async () => { window.h = await hhs.open({ store: 'mine' }); }";

    // After a slow reload the store goes on in a copy, NAME.hhs.2, and the file before is deleted. So all files that begin with the name are read.
    private const string Read = """
        async name => {
          const parts = [], isGone = failure => { if (failure.name !== 'NotFoundError') throw failure; return ''; };
          for await (const found of (await navigator.storage.getDirectory()).values())
            if (found.name.startsWith(name)) parts.push(await found.getFile().then(file => file.arrayBuffer()).catch(isGone));
          return btoa(Array.from(new Uint8Array(await new Blob(parts).arrayBuffer()), byte => String.fromCharCode(byte)).join(''));
        }
        """;

    private const string Write = """
        async (name, text) => {
          const to = await (await (await navigator.storage.getDirectory()).getFileHandle(name, { create: true })).createWritable();
          await to.write(Uint8Array.from(atob(text), unit => unit.charCodeAt()));
          await to.close();
        }
        """;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Release")]
    public async Task The_recovery_phrase_survives_a_reload_and_is_in_no_file_after_forgetWords(bool isOfOlderRelease)
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        SecretKey identity = SecretKey.Generate(SystemRandom.Instance), older = SecretKey.Generate(SystemRandom.Instance);
        await page.EvaluateFunctionAsync(Write, "mine.hhs", Convert.ToBase64String(StoreOf(identity, isOfOlderRelease ? older : null)));
        await page.EvaluateFunctionAsync(Open);
        string words = await page.EvaluateFunctionAsync<string>("() => h.words()");
        Assert.True(RecoveryPhraseWords.TryRead(words, out var person, out _));
        Assert.Equal(isOfOlderRelease, person.PublicKey.Equals(older.PublicKey));
        Assert.Equal(32, (await ReadAsync(page, "mine.key")).Length);

        await page.ReloadAsync();
        await page.EvaluateFunctionAsync(Open);
        Assert.Equal(words, await page.EvaluateFunctionAsync<string>("() => h.words()"));
        await page.EvaluateFunctionAsync("() => h.forgetWords()");
        Assert.Empty(await ReadAsync(page, "mine.key"));

        await page.ReloadAsync();
        await page.EvaluateFunctionAsync(Open);
        Assert.True(await page.EvaluateFunctionAsync<bool>("async () => !await h.words()"));
        Assert.Empty(await ReadAsync(page, "mine.key"));
        byte[] store = await ReadAsync(page, "mine.hhs");
        Assert.NotEmpty(store);
        Assert.Empty(new PhraseTraces(person, identity).In(store));
    }

    private static async Task<byte[]> ReadAsync(IPage page, string name) => Convert.FromBase64String(await page.EvaluateFunctionAsync<string>(Read, name));

    private static byte[] StoreOf(SecretKey identity, SecretKey? person)
    {
        string path = Path.GetTempFileName();
        using (var journal = new FileJournal(new DiskFile(path)))
        {
            byte[] seed = new byte[SecretKey.SeedBytes];
            identity.CopySeedTo(seed);
            journal.PutSetting(StoreKeys.Identity, seed);
            if (person is not null) new PhraseTraces(person, identity).WriteAsReleased(journal, isForgotten: false);
        }
        byte[] bytes = File.ReadAllBytes(path);
        File.Delete(path);
        return bytes;
    }
}

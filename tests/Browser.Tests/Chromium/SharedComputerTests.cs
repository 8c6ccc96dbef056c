namespace Hhs.Browser.Tests.Chromium;

/// <summary>Signing out of a store that has no server.</summary>
[Trait("Category", "Long")]
public sealed class SharedComputerTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Signing_out_closes_all_tabs_and_deletes_only_that_store()
    {
        var browser = await chromium.StartAsync();
        await using var first = await chromium.OpenAsync(browser);
        await first.EvaluateFunctionAsync("""
            async () => {
              window.h = await hhs.open();
              window.signedOut = new Promise(told => h.onSignedOut(told));
              const town = await h.group('town', { rules: { maps: { Posts: { fields: {}, add: {} } } } });
              await town.map('Posts').add({});
              await (await navigator.storage.getDirectory()).getFileHandle('hhs.v2.hhs', { create: true });
              localStorage.setItem('hhs theme', 'dark');
            }
            """);
        await using var second = await chromium.OpenAsync(browser);
        await second.EvaluateFunctionAsync(PageAsserts.Define, Hang.Wait.TotalMilliseconds);

        await second.EvaluateFunctionAsync("""
            async () => {
              const h = await hhs.open();
              same(await h.signOut().catch(({ code }) => code), 'Declined');
              await h.signOut({ lose: true });
              const files = await Array.fromAsync((await navigator.storage.getDirectory()).keys());
              same([files.filter(file => file.startsWith('hhs')), Object.keys(localStorage)], [['hhs.v2.hhs'], ['hhs theme']]);
              const next = await hhs.open();
              same([next.keyId === h.keyId, await next.group('town').catch(({ code }) => code)], [false, 'Declined']);
            }
            """);

        Assert.Equal("Closed", await first.EvaluateFunctionAsync<string>("() => signedOut.then(() => h.objects()).catch(({ code }) => code)"));
    }
}

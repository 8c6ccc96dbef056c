using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Runs the manual's JavaScript for a first sync and for a later visit.</summary>
[Trait("Category", "Long")]
public sealed class StartSampleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task The_samples_hide_the_progress_bar_after_a_first_sync_and_show_stale_cards_before_current_ones()
    {
        string progress = Checkout.Samples("docs/server/many-collections.md", "jsx").Single(sample => sample.Contains("progress", StringComparison.Ordinal));
        string visit = Checkout.Samples("docs/platforms/browser.md", "jsx").Single(sample => sample.Contains("storedResults", StringComparison.Ordinal));
        string withoutImport = visit[visit.IndexOf("const hhs", StringComparison.Ordinal)..];
        string showCards = $$"""
            const { isCurrent, open } = window.hhs;
            window.shown = [];
            const show = (cards, { isStale }) => shown.push(titles(cards) + (isStale ? '?' : ''));
            (async () => { {{withoutImport}} })();
            """;
        await using var site = new CheckedSite(chromium);
        var runtime = new RuntimeGate();
        var page = await site.LogInAsync("ann");
        site.App.Intercept = runtime.PassAsync;
        await site.App.Boards["a"].PutAsync("1", new("pump"));

        await RunAsync(page, $$"""
            document.body.append(document.createElement('progress'));
            const hhs = await window.hhs.open({ server: '/sync' });
            {{progress}}
            same(titles(await board.all()), 'pump');
            await until(() => bar.hidden);
            await hhs.close();
            """);
        await RunAsync(page, $$"""
            {{RuntimeGate.ReadResults}}
            {{showCards}}
            await until(async () => (await readResults()).includes('pump'));
            """);

        using (runtime.Hold())
        {
            await page.ReloadAsync();
            await RunAsync(page, $"{showCards} await until(() => shown.join() === 'pump?');");
        }
        await RunAsync(page, "await until(() => shown.at(-1) === 'pump');");
    }
}

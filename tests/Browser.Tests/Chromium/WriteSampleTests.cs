using Hhs.Actors.Collections;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Runs the JavaScript of docs/server/life-of-a-write.md and docs/data/conflicts.md against a server with a check.</summary>
[Trait("Category", "Long")]
public sealed class WriteSampleTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_sample_page_shows_a_write_as_saved_waiting_in_conflict_and_rejected()
    {
        string[] samples = [.. Checkout.Samples("docs/server/life-of-a-write.md", "jsx"), .. Checkout.Samples("docs/data/conflicts.md", "jsx")];
        Assert.Equal(3, samples.Length);
        var (write, showStatus, resolve) = (samples[0], samples[1], samples[2]);
        await using var site = new CheckedSite(chromium);
        var page = await site.LogInAsync("ann");
        var onServer = site.App.Get<IReplicatedMaps<Job>>()["a"];

        await RunAsync(page, $$"""
            const { open } = window.hhs;
            const show = text => { window.shown = text; };
            {{write}}
            {{showStatus}}
            Object.assign(window, { h: hhs, jobs });
            await saved(jobs);
            await until(() => window.shown === 'Saved');
            await h.goOnline(false);
            await jobs.update('pump', { title: 'Repair the pump' });
            await until(() => shown.startsWith('Waiting'));
            """);
        Assert.Equal(new("Check the pump"), await onServer.GetAsync("pump"));
        await onServer.PutAsync("pump", new("Replace the pump"));

        await RunAsync(page, $$"""
            await h.goOnline();
            await until(async () => shown === 'Saved' && (await jobs.conflicts()).length === 1);
            const askUser = values => {
              same(values.toSorted(), ['Repair the pump', 'Replace the pump']);
              return values.indexOf('Repair the pump');
            };
            {{resolve}}
            await jobs.update('pump', { closed: true });
            await jobs.update('pump', { title: 'Too late' });
            await until(() => shown === 'Not saved: This job is closed.');
            await jobs.dismissRejected();
            await until(() => shown === 'Saved');
            """);
        Assert.Equal(new("Repair the pump", Closed: true), await onServer.GetAsync("pump"));
        Assert.Empty(await onServer.ConflictsAsync());
    }
}

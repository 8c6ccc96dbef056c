using System.Diagnostics;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A sign-out while another tab holds the store's lock. The script runs in Node.js, and the test plays an old browser.</summary>
public sealed class BlockedSignOutTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_blocked_sign_out_fails_after_one_timeout_if_the_browser_reports_that_as_an_AbortError()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        var start = new ProcessStartInfo("node", ["--no-warnings", "--input-type=module", "--eval", Script])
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
        import { erase } from './erasing.js';

        let requests = 0;
        const request = async (_, { signal }) => { requests++; throw signal.reason; };
        Object.defineProperty(globalThis, 'navigator', { value: { locks: { query: async () => ({}), request } } });
        AbortSignal.timeout = () => AbortSignal.abort();

        await assert.rejects(erase('app'), /another tab still has your data/);
        assert.equal(requests, 1);
        """;
}

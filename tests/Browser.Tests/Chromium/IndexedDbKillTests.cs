namespace Hhs.Browser.Tests.Chromium;

/// <summary>A browser with a store in IndexedDB is killed. <see cref="SharedStoreTests"/> does the same with OPFS.</summary>
[Trait("Category", "Long")]
public sealed class IndexedDbKillTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_browser_that_is_killed_while_it_writes_keeps_each_acknowledged_write()
    {
        string profile = Directory.CreateTempSubdirectory("hhs-profile-").FullName;
        await using var killed = await chromium.StartAsync(profile);
        await using var site = await Site.StartAsync(workerBegins: "delete FileSystemFileHandle.prototype.createSyncAccessHandle;");
        var page = await chromium.OpenAsync(killed.DefaultContext, $"{site.Address}blank.html");
        await page.EvaluateFunctionAsync(WriteEndlessly, Acknowledged);
        killed.Process.Kill(entireProcessTree: true);
        await killed.Process.WaitForExitAsync();

        await using (var restarted = await chromium.StartAsync(profile))
        {
            page = await chromium.OpenAsync(restarted.DefaultContext, $"{site.Address}blank.html");
            int[] stored = await page.EvaluateFunctionAsync<int[]>("async () => (await (await hhs.open()).set('numbers')).all()");
            Assert.Empty(Enumerable.Range(0, Acknowledged).Except(stored));
            Assert.Equal(["hhs store hhs"], await page.EvaluateFunctionAsync<string[]>("async () => (await indexedDB.databases()).map(({ name }) => name)"));
            restarted.Process.Kill(entireProcessTree: true);
            await restarted.Process.WaitForExitAsync();
        }
        Directory.Delete(profile, recursive: true);
    }

    private const int Acknowledged = 100;

    // Resolves when so many writes are acknowledged, and goes on writing.
    private const string WriteEndlessly = """
        async count => {
          const numbers = await (await hhs.open()).set('numbers');
          let next = 0;
          while (next < count) await numbers.add(next++);
          (async () => { for (;;) await numbers.add(next++); })();
        }
        """;
}

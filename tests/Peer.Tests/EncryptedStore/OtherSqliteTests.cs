namespace Hhs.Peer.Tests.EncryptedStore;

/// <summary>An app in which another library sets SQLitePCLRaw's global provider.</summary>
[Trait("Category", "Long")]
public sealed class OtherSqliteTests : KeyedApps
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(true, null, "e_sqlite3")]
    [InlineData(false, null, "e_sqlite3")]
    [InlineData(true, "e_sqlite3", null)]
    [InlineData(false, "e_sqlite3", "sqlite3mc")]
    public async Task A_store_and_a_library_with_another_provider_both_keep_working(bool hasKey, string? setBefore, string? setAfter)
    {
        var (app, key) = (Run(), hasKey ? Key : "");
        if (setBefore is not null) Assert.Equal(setBefore, await app.AskAsync($"other-open\t{setBefore}"));
        Assert.Equal("opened", await OpenAsync(app, key));
        if (setAfter is not null) Assert.Equal(setAfter, await app.AskAsync($"other-open\t{setAfter}"));

        Assert.Equal("filled", await app.AskAsync($"fill\t{Canary}\t20"));
        Assert.Equal("opened", await app.AskAsync($"change\t{Folder}\t{OtherKey}\t{key}"));

        Assert.Equal("written", await app.AskAsync("other-write"));
        Assert.Equal("20 and 1", await app.AskAsync("read"));
    }
}

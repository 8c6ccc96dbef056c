using Hhs.Hosting.Tests.Feed;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>Checks, erasing and the feed wait until a restored server has its saved writes again.</summary>
public sealed class WaitingWritesTests : IAsyncLifetime
{
    private readonly RestoredApp _app = new();

    private TeamServer Server => _app.Server;

    public async ValueTask InitializeAsync() => await _app.StartAsync();

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_that_knows_of_its_restore_does_not_sell_the_last_item_again()
    {
        var (ann, bob) = await SellAndFinishAfterBackupAsync();
        await _app.RestoreAsync(isDeclared: true);
        await SellAndRenameAsync(bob);
        await bob.WhenAsync(state => state is { Trouble: RecoveryTrouble.Writes, Unsaved: > 0, Refused: [] });
        await bob.WhenAsync(state => state is { Trouble: RecoveryTrouble.Writes, Unsaved: > 0, Refused: [] }, Shops.Name);

        await _app.ConnectAsync(ann);
        await bob.RejectedTransactionsAsync(1);
        Assert.Equal("It is done.", Assert.Single((await bob.SavedAsync()).Refused).Reason);
        Assert.Equal("0 left: ann", await Server.Shop().SummaryAsync());
        Assert.Equal(new("pump", Done: true), await Server.Boards["a"].GetAsync("1"));
        Assert.DoesNotContain((await _app.Storage.RecoveryReportAsync()).Findings, finding => finding.NeedsReview);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_report_names_the_writes_and_the_rolled_back_sale_from_before_the_server_noticed_its_restore()
    {
        var (ann, bob) = await SellAndFinishAfterBackupAsync();
        await _app.RestoreAsync(isDeclared: false);
        await SellAndRenameAsync(bob);
        await bob.SavedAsync();
        await bob.SavedAsync(Shops.Name);

        await _app.ConnectAsync(ann);
        await ReportedAsync(finding => finding.Collection == "boards/a" && finding.Contents!.EndsWith("user 'bob', item '1'", StringComparison.Ordinal));
        await ReportedAsync(finding => finding.Collection == Shops.Name && finding.Description.Contains("rolled back", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_report_says_that_it_lacks_the_writes_which_a_restored_server_checked_before_a_restart()
    {
        var (ann, bob) = await SellAndFinishAfterBackupAsync();
        await _app.RestoreAsync(isDeclared: false);
        await SellAndRenameAsync(bob);
        await bob.SavedAsync();
        await _app.RestartAsync();

        await _app.ConnectAsync(ann);
        await ReportedAsync(finding => finding.Description.Contains("has run before", StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_worker_that_is_ahead_of_a_restored_server_starts_a_recovery_and_sees_each_change_once(bool writesMeanwhile)
    {
        var (ann, copy) = (await _app.LogInAsync("ann"), new FeedCopy<Card>());
        await _app.BackUpAsync();
        await (await ann.OpenAsync()).PutAsync("by ann", new("by ann"));
        await Server.Boards["a"].PutAsync("concurrent", new("concurrent"));
        await _app.ConnectAsync(ann);
        await ann.SaveAsync("on a new board", name: "boards/b");
        await ann.SeesAsync("concurrent");
        await ann.SavedAsync();
        await copy.ReadAsync(Server.Boards.FeedAsync, () => copy.Items.Count == 3);

        await _app.RestoreAsync(isDeclared: false);
        if (writesMeanwhile) await Server.Boards["a"].PutAsync("meanwhile", new("meanwhile"));
        var reading = copy.ReadAsync(Server.Boards.FeedAsync, new Card("last"));
        await Eventually.Holds(() => Server.Users.IsRecovering, "the cursor has started a recovery");
        await _app.ConnectAsync(ann);
        await _app.RecoveredAsync();
        await ann.SaveAsync("last");
        await reading;
        Assert.DoesNotContain(copy.Batches, batch => batch.IsReset);
        Assert.Equal(writesMeanwhile ? 5 : 4, copy.Changes.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Erasing_calls_wait_for_the_end_of_a_recovery_and_a_cancelled_or_interrupted_call_erases_nothing()
    {
        await _app.LogInAsync("ann");
        foreach (string key in (string[])["a", "b", "c"]) await Server.Boards[key].AddAsync(new(key));
        await _app.BackUpAsync();
        await _app.RestoreAsync(isDeclared: true);
        await using var feed = Server.Boards.FeedAsync(new Dictionary<string, string>()).GetAsyncEnumerator();
        var (interrupted, firstBatch) = (Server.Boards.DeleteAsync("a"), feed.MoveNextAsync().AsTask());
        await _app.RestartAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => interrupted);
        Assert.False(await firstBatch);

        using var cancel = new CancellationTokenSource();
        string cursor = await Server.Boards.CursorAsync("a");
        var cancelled = Server.Boards.DeleteAsync("b", cancel.Token);
        var (deletion, forgetting) = (Server.Boards.DeleteAsync("c"), Server.Boards.ForgetHistoryAsync("a"));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal(["c"], await Server.TitlesAsync("c"));
        Assert.Equal(cursor, await Server.Boards.CursorAsync("a"));

        await _app.Storage.EndRecoveryAsync();
        await Task.WhenAll(deletion, forgetting);
        Assert.Equal(["a", "b"], (await Server.Boards.NamesAsync()).Order());
        Assert.NotEqual(cursor, await Server.Boards.CursorAsync("a"));
    }

    private Task ReportedAsync(Func<RecoveryFinding, bool> isMatch) => Eventually.Holds(async () =>
        (await _app.Storage.RecoveryReportAsync()).Findings.Where(finding => finding.Kind == RecoveryFindingKind.CheckedAgainstOldData).Any(isMatch), "named");

    private async Task<(UserDevice Ann, UserDevice Bob)> SellAndFinishAfterBackupAsync()
    {
        await Server.Shop().RestockAsync(1);
        await Server.Boards["a"].PutAsync("1", new("pump"));
        var (ann, bob) = (await _app.LogInAsync("ann"), await _app.LogInAsync("bob"));
        foreach (var device in new[] { ann, bob }) await device.Peer.Login.OpenAsync(Shops.Name, default);
        await _app.BackUpAsync();
        await _app.ConnectAsync(ann);
        await (await ann.OpenAsync()).UpdateAsync("1", card => card with { Done = true });
        Assert.True(await (await ann.Shop().SellAsync("ann")).WhenFinalAsync());
        await ann.SavedAsync();
        return (ann, bob);
    }

    private async Task SellAndRenameAsync(UserDevice bob)
    {
        await (await bob.OpenAsync()).UpdateAsync("1", card => card with { Title = "renamed" });
        await bob.Shop().SellAsync("bob");
        await _app.ConnectAsync(bob);
    }
}

using Hhs.Hosting.Tests.Generations;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A deletion or a forgetting comes back, and nobody has declared a restore.</summary>
public sealed class WaitingErasureTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_deletion_only_withholds_its_collection_until_the_operator_confirms_or_discards_it(bool confirm)
    {
        await using var server = await new RestorableServer().StartAsync();
        var (vic, backup) = (await server.LogInAsync("vic"), await server.BackUpOldCardAsync());
        await vic.SeesAsync("old");
        await vic.LeaveAsync();
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        await server.App.Boards.DeleteAsync("a");
        await Task.WhenAll(RepeatedDecisionTests.HasRecordsAsync(ann, 1), RepeatedDecisionTests.HasRecordsAsync(eve, 1));
        await server.RestoreAsync(backup);
        await server.SyncAsync(vic);

        await ann.ComeBackAsync(server.App);

        await vic.WhenAsync(state => state.Trouble == WaitingErasures.Trouble);
        await server.Storage.EndRecoveryAsync();
        await server.StartAsync();
        Assert.Equal(["boards/a"], WaitingIn(await server.Storage.RecoveryReportAsync()));
        Assert.Contains(server.Warnings, line => line.Contains("ResolveErasuresAsync"));
        Assert.Equal(HealthStatus.Degraded, await HealthAsync(server));
        Assert.Equal(["old", "old"], [.. await server.App.TitlesAsync(), .. await vic.TitlesAsync()]);

        Assert.Empty(WaitingIn(await server.Storage.ResolveErasuresAsync(confirm)));

        await AnsweredAsync(server, eve);
        await AnsweredAsync(server, vic);
        Assert.Equal(!confirm, (await server.App.Boards.NamesAsync()).Contains("a"));
        Assert.Equal(confirm, vic.Heard.OfType<LoginMessage.Gone>().Any());
        Assert.Equal(HealthStatus.Healthy, await HealthAsync(server));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_newer_generation_replaces_the_history_only_if_the_operator_confirms_it(bool confirm)
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var ann = await server.LogInAsync("ann");
        await server.Board().RemoveAsync("old");
        await server.ForgetAsync(ann);
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);
        ann.Outgoing = message => message is LoginMessage.DecisionDigest digest ? digest with { Count = 0, Digest = "" } : message;

        await ann.ComeBackAsync(server.App);

        await server.WhenAsync(report => WaitingIn(report) is ["boards/a"]);
        Assert.Equal(["old"], await server.App.TitlesAsync());
        await server.Storage.ResolveErasuresAsync(confirm);
        await ann.LeaveAsync();
        await ann.ComeBackAsync(server.App);
        Assert.Empty(WaitingIn(await server.WhenCompletedAsync()));
        Assert.Equal([confirm ? "new" : "old"], await server.App.TitlesAsync());
        Assert.Equal(["new"], await ann.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_later_declaration_confirms_nothing_and_the_device_still_brings_the_deletion_to_a_second_restore()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        await server.App.Boards["b"].PutAsync("old", new("old"));
        var backup = server.BackUpRunning();
        await server.App.Boards.DeleteAsync("b");
        await RepeatedDecisionTests.HasRecordsAsync(ann, 1);
        await server.RestoreAsync(backup);
        await server.SyncAsync(ann);

        server.Label = "today";
        await server.StartAsync();
        await server.SyncAsync(ann);
        Assert.Equal(["boards/b"], WaitingIn(await server.Storage.RecoveryReportAsync()));

        await server.RestoreAsync(backup);
        await server.SyncAsync(ann);
        Assert.Equal(["a"], await server.App.Boards.NamesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_restore_command_declares_the_restore_of_a_plain_copy_too()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        await server.App.Boards["b"].PutAsync("old", new("old"));
        var backup = server.BackUpRunning();
        await server.App.Boards.DeleteAsync("b");
        await RepeatedDecisionTests.HasRecordsAsync(ann, 1);

        await server.StartAsync(() => SqliteBackup.Restore(RestorableServer.StoreIn(backup), RestorableServer.StoreIn(server.Folder)));
        await server.SyncAsync(ann);

        Assert.Equal(["a"], await server.App.Boards.NamesAsync());
    }

    private static string[] WaitingIn(RecoveryReport report) =>
        [.. report.Findings.Where(finding => finding is { Kind: RecoveryFindingKind.ErasureWaiting, NeedsReview: true }).Select(finding => finding.Collection)];

    private static async Task AnsweredAsync(RestorableServer server, UserDevice device)
    {
        device.Heard.Clear();
        await device.ComeBackAsync(server.App);
        await Eventually.Holds(() => device.Heard.OfType<LoginMessage.Opened>().Any(), "the answer");
    }

    private static async Task<HealthStatus> HealthAsync(RestorableServer server) =>
        (await server.App.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;
}

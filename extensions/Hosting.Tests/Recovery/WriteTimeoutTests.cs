using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>Checked writes wait only for a while, although the recovery goes on waiting for a missing device.</summary>
public sealed class WriteTimeoutTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task By_default_a_missing_device_holds_a_checked_write_for_15_minutes_and_a_deletion_until_the_end()
    {
        await using var server = await new RestorableServer(isChecked: true) { Timeouts = _ => { } }.StartAsync();
        var (_, eve) = await RestoreWithoutAnnsWriteAsync(server);
        await HoldWriteAsync(server, eve);

        server.Clock.Move(TimeSpan.FromMinutes(15));

        await eve.WhenAsync(state => state is { Unsaved: 0, Trouble: null });
        Assert.Equal(["new"], await server.App.TitlesAsync());
        Assert.Equal(RecoveryStatus.Running, await server.StatusAsync());
        var policy = server.App.Users.Recovery!.Policy;
        Assert.Equal((false, false, true), (policy.MayErase(), policy.MayEndRight(), policy.HoldsFeed));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_time_counts_from_the_first_held_write_across_a_restart_and_on_another_instance()
    {
        await using var server = await new RestorableServer(isChecked: true) { Timeouts = _ => { } }.StartAsync();
        var (_, eve) = await RestoreWithoutAnnsWriteAsync(server);
        server.Clock.Move(TimeSpan.FromMinutes(16));
        await HoldWriteAsync(server, eve);
        await Eventually.Holds(() => server.App.Users.Recovery!.Current.FirstWait is not null, "the wait is stored");
        var firstWait = server.App.Users.Recovery!.Current.FirstWait!.Value;
        Assert.True(firstWait >= server.App.Users.Recovery.Current.Started.AddMinutes(16));

        await server.StartAsync();
        var other = new ServerRecovery(SharedHost.Around(server.App.Users.ListenOn(server.App.Node).Host));
        int resumptions = 0;
        other.ChecksResumed += () => resumptions++;
        Assert.Equal((RecoveryPhase.HoldingWrites, firstWait), (other.Read().Phase, other.Current.FirstWait!.Value));
        server.Clock.Move(TimeSpan.FromMinutes(15));

        await Eventually.Holds(() => other.Read().Phase == RecoveryPhase.CheckingWrites, "the checks resume");
        other.Read();
        Assert.Equal((1, false), (resumptions, other.Policy.HoldsCheckedWrites));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task The_report_names_the_items_that_were_approved_without_a_write_that_comes_back_later(bool restartsMeanwhile)
    {
        await using var server = await new RestorableServer(isChecked: true) { Timeouts = ResumeAtOnce }.StartAsync();
        var (ann, eve) = await RestoreWithoutAnnsWriteAsync(server);
        await server.SyncAsync(eve);
        await eve.SaveAsync("new");
        Assert.DoesNotContain((await server.Storage.RecoveryReportAsync()).Findings, IsAboutOldData);
        if (restartsMeanwhile) await server.StartAsync();

        await server.SyncAsync(ann);

        var finding = Assert.Single((await server.WhenAsync(report => report.Findings.Any(IsAboutOldData))).Findings, IsAboutOldData);
        Assert.Equal("boards/a", finding.Collection);
        if (restartsMeanwhile) Assert.StartsWith("Unlisted writes since", finding.Description);
        else Assert.EndsWith("user 'eve', item 'new'", finding.Contents);
        await Eventually.Holds(async () => await server.App.TitlesAsync() is ["lost", "new"], "the server has both writes");

        static bool IsAboutOldData(RecoveryFinding finding) => finding.Kind == RecoveryFindingKind.CheckedAgainstOldData;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_of_a_user_who_has_lost_her_right_goes_on_waiting_without_an_error_when_the_checks_resume()
    {
        await using var server = await new RestorableServer(isChecked: true) { Timeouts = ResumeAtOnce }.StartAsync();
        await server.LogInAsync("vic");
        var (ann, eve) = await RestoreWithoutAnnsWriteAsync(server);
        await server.SyncAsync(ann);
        await ann.SaveAsync("by ann");
        await server.App.GiveAsync("eve", Access.Read);
        eve.Incoming = message => message is LoginMessage.Opened opened ? opened with { Access = Access.Write } : message;

        await HoldWriteAsync(server, eve);

        Assert.DoesNotContain(server.App.Log.Lines, line => line.Level >= LogLevel.Error);
        await server.Storage.EndRecoveryAsync();
        await Eventually.Holds(() => PendingRecords.ReadUsers(server.App.Node.Journal).Count == 0, "her right has ended");
        Assert.Equal(["by ann", "lost"], await server.App.TitlesAsync());
    }

    [Theory]
    [InlineData("DevicesMax", "5", 15)]
    [InlineData("RecoveryWriteTimeout", "00:05:00", 5)]
    [InlineData("RecoveryTimeout", "01:00:00", null)]
    [InlineData("RecoveryTimeout", "12:00:00", null)]
    public void Writes_wait_until_the_end_only_if_the_configuration_has_RecoveryTimeout_alone(string key, string value, int? minutes)
    {
        var options = new ConfigurationBuilder().AddInMemoryCollection([new(key, value)]).Build().Get<HhsLoginOptions>()!;

        Assert.Equal(minutes is { } count ? TimeSpan.FromMinutes(count) : Timeout.InfiniteTimeSpan, options.EffectiveWriteTimeout);
    }

    [Fact]
    public void Code_that_sets_RecoveryTimeout_to_its_default_keeps_the_long_wait_unless_it_sets_both_options()
    {
        var options = new HhsLoginOptions { RecoveryTimeout = TimeSpan.FromHours(12) };
        Assert.Equal(Timeout.InfiniteTimeSpan, options.EffectiveWriteTimeout);

        options.RecoveryWriteTimeout = TimeSpan.FromMinutes(1);
        Assert.Equal(TimeSpan.FromMinutes(1), options.EffectiveWriteTimeout);
    }

    private static void ResumeAtOnce(HhsLoginOptions options) => options.RecoveryWriteTimeout = TimeSpan.Zero;

    private static async Task<(UserDevice Ann, UserDevice Eve)> RestoreWithoutAnnsWriteAsync(RestorableServer server)
    {
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        var backup = await server.BackUpAsync();
        await server.SyncAsync(ann);
        await ann.SaveAsync("lost");
        server.Label = "today";
        await server.RestoreAsync(backup);
        return (ann, eve);
    }

    private static async Task HoldWriteAsync(RestorableServer server, UserDevice device)
    {
        await (await device.OpenAsync()).PutAsync("new", new("new"));
        await device.ComeBackAsync(server.App);
        await device.WhenAsync(state => state.Trouble == RecoveryTrouble.Writes);
    }
}

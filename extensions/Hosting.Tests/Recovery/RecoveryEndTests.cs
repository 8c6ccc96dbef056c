using System.Diagnostics.Metrics;
using Hhs.Actors.Collections;
using Hhs.Actors.Telemetry;
using Hhs.Login;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The devices for which a recovery waits, its end, and its report.</summary>
public sealed class RecoveryEndTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_recovery_survives_a_restart_ends_at_its_time_limit_and_notes_a_late_device()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        var backup = server.BackUpRunning();
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);
        await server.SyncAsync(ann);
        await server.WhenAsync(report => report.SyncedDeviceCount == 1);

        await server.StartAsync();
        Assert.Equal((RecoveryStatus.Running, HealthStatus.Degraded), (await server.StatusAsync(), await HealthAsync(server)));
        Assert.True(ReadMetric() >= 1);
        server.Clock.Move(RestorableServer.RecoveryTimeout);

        var ended = await server.WhenAsync(report => report.Status == RecoveryStatus.TimedOut);
        Assert.Equal(("eve", $"{eve.Peer.Identity.KeyId}"), ended.MissingDevices.Select(device => (device.UserId, device.Id)).Single());
        await Eventually.Holds(async () => await HealthAsync(server) == HealthStatus.Healthy, "healthy");
        Assert.Contains(server.Warnings, line => line.Contains("1 synced, 1 missing"));
        await server.SyncAsync(eve);
        await server.WhenAsync(report => report is { Status: RecoveryStatus.TimedOut, SyncedDeviceCount: 2, MissingDevices: [] });
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_outage_does_not_count_towards_the_time_limit_of_a_recovery()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        await server.RestoreDeclaredAsync(server.BackUpRunning());

        await server.StartAsync(() => server.Clock.Move(RestorableServer.RecoveryTimeout));
        await server.SyncAsync(ann);

        var ended = await server.WhenAsync(report => report.Status != RecoveryStatus.Running);
        Assert.Equal(RecoveryStatus.Completed, ended.Status);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task An_empty_store_waits_for_the_devices_that_a_mark_names()
    {
        await using var server = await new RestorableServer().StartAsync();
        var empty = server.BackUpRunning();
        var (eve, ann) = (await server.LogInAsync("eve"), await server.LogInAsync("ann"));
        await ann.SaveAsync("card");
        await server.RestoreAsync(empty);

        await server.SyncAsync(ann);

        var running = await server.WhenAsync(report => report.SyncedDeviceCount == 1);
        Assert.StartsWith(Assert.Single(running.MissingDevices).Id, $"{eve.Peer.Identity.KeyId}");
        await server.SyncAsync(eve);
        await server.WhenCompletedAsync();
        Assert.Equal(["card"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_recovery_does_not_wait_for_a_signed_out_device_and_needs_only_the_answer_to_a_denied_one()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (ann, eve, vic) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"), await server.LogInAsync("vic"));
        var backup = server.BackUpRunning();
        await eve.Peer.Login.SignOutAsync(lose: true);
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);
        server.App.Rights[("vic", "boards/a")] = Access.None;

        await server.SyncAsync(ann);
        Assert.Equal("vic", Assert.Single((await server.WhenAsync(report => report.SyncedDeviceCount == 1)).MissingDevices).UserId);
        await vic.ComeBackAsync(server.App);

        await server.WhenCompletedAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_report_stores_each_finding_once_within_its_limits_until_it_is_dismissed_or_its_collection_is_deleted()
    {
        await using var server = await new Login.TeamServer().StartAsync();
        var (recovery, storage) = (server.Users.RecoveryOn(server.Node), server.Services.GetRequiredService<HhsStorage>());
        bool Report(string name, string contents) => recovery.Report(RecoveryFindingKind.WriteNotApplied, name, "Lost.", contents);
        await server.Boards["a"].AddAsync(new("card"));

        Assert.False(Report("boards/b", new('x', FindingStore.ContentsLengthMax + 1)));
        Assert.True(Report("boards/b", "two\nlines") && Report("boards/b", "two\nlines"));
        Assert.All(Enumerable.Range(1, FindingStore.CountMax - 1), number => Assert.True(Report("boards/a", $"{number}")));
        Assert.False(Report("boards/b", "one too many"));
        Assert.True(recovery.Report(RecoveryFindingKind.WritesReturned, "boards/a", "Back."));
        await server.Boards.DeleteAsync("a");

        var findings = (await storage.RecoveryReportAsync()).Findings;
        Assert.Equal("two\nlines", Assert.Single(findings).Contents);
        Assert.True(Report("boards/b", "later"));
        await storage.DismissFindingsAsync(findings);
        Assert.Equal("later", Assert.Single((await storage.RecoveryReportAsync()).Findings).Contents);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task One_user_gets_at_most_half_of_the_reports_room_until_her_findings_are_dismissed()
    {
        await using var server = await new Login.TeamServer().StartAsync();
        var (recovery, storage) = (server.Users.RecoveryOn(server.Node), server.Services.GetRequiredService<HhsStorage>());
        bool Report(string user, int number) => recovery.Report(RecoveryFindingKind.WriteNotApplied, "boards/a", "Lost.", $"{user} {number}", user);
        int Fill(string user) => Enumerable.Range(0, FindingStore.CountMax).TakeWhile(number => Report(user, number)).Count();

        Assert.Equal(FindingStore.CountMax / 2, Fill("eve"));
        Assert.True(Report("ann", 0));
        Assert.Single(server.Log.Lines, line => line.Text.Contains("the user 'ann'"));
        await storage.DismissFindingsAsync((await storage.RecoveryReportAsync()).Findings.Where(finding => finding.ListedBy == "eve"));
        Assert.Equal("ann", Assert.Single((await storage.RecoveryReportAsync()).Findings).ListedBy);
        Assert.Equal(FindingStore.CountMax / 2, Fill("eve"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_instance_follows_the_start_and_the_end_of_a_recovery_on_another_instance()
    {
        await using var server = await new Login.TeamServer().StartAsync();
        var host = server.Users.ListenOn(server.Node).Host;
        var other = new ServerRecovery(Login.SharedHost.Around(host));
        List<string> events = [];
        other.Started += () => events.Add("started");
        other.Ended += () => events.Add("ended");

        host.Recovery.Start("a proof");
        Assert.False(other.Policy.MayEndRight());
        var end = other.WaitForEndAsync();
        Assert.False(end.IsCompleted);
        await server.Services.GetRequiredService<HhsStorage>().EndRecoveryAsync();

        Assert.True(other.Policy.MayErase());
        await end;
        Assert.Equal(["started", "ended"], events);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Asking_for_the_status_of_a_recovery_reads_none_of_its_findings()
    {
        var store = Login.ManyCollections.SettingsSpy.Create();
        await using var server = await new Login.TeamServer().StartAsync((builder, _) =>
            builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Store = store.Journal }));
        var (recovery, storage) = (server.Users.RecoveryOn(server.Node), server.Services.GetRequiredService<HhsStorage>());
        bool HasReadFindings() => store.Found.Any(key => key.StartsWith(Hhs.Replicas.ServerKeys.Finding, StringComparison.Ordinal));
        Assert.Equal((RecoveryStatus.None, null), await storage.RecoveryStatusAsync());
        recovery.Start("a proof");
        recovery.Report(RecoveryFindingKind.Other, "boards/a", "Odd.");

        var status = await storage.RecoveryStatusAsync();

        Assert.False(HasReadFindings());
        Assert.Equal((RecoveryStatus.Running, (await storage.RecoveryReportAsync()).Started), status);
        Assert.True(HasReadFindings());
    }

    private static async Task<HealthStatus> HealthAsync(RestorableServer server) =>
        (await server.App.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;

    private static int ReadMetric()
    {
        int value = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument is { Meter.Name: HhsMeter.Name, Name: "hhs.recovery.running" }) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, measured, _, _) => value = measured);
        listener.Start();
        listener.RecordObservableInstruments();
        return value;
    }
}

using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Login.ManyCollections;
using Hhs.Login;
using Hhs.Replicas;
using Hhs.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>Which stores, marks and receipts start a recovery.</summary>
public sealed class RestoreNoticeTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_write_directly_after_a_backup_of_a_running_server_proves_the_restore_and_comes_back()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("old");
        var backup = server.BackUpRunning();
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());

        await server.SyncAsync(ann);

        var report = await server.WhenCompletedAsync();
        Assert.Equal(["new", "old"], await server.App.TitlesAsync());
        Assert.Equal((RecoveryFindingKind.WritesReturned, "boards/a"), report.Findings.Select(found => (found.Kind, found.Collection)).Single());
        Assert.Equal((1, 0), (report.SyncedDeviceCount, report.MissingDevices.Count));
        Assert.Single(server.Warnings, line => line.Contains("was restored from a backup"));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_device_that_is_closed_directly_after_its_write_still_proves_the_restore()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (store, backup) = (new MemoryJournal(), server.BackUpRunning());
        await using (var before = await UserDevice.LogInAsync(server.App, "ann", store)) await before.SaveAsync("new");
        await server.RestoreAsync(backup);

        await using var restarted = await UserDevice.LogInAsync(server.App, "ann", store);

        await server.WhenCompletedAsync();
        Assert.Equal(["new"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_mark_is_stored_before_a_device_gets_it_and_a_reconnect_without_news_stores_none()
    {
        var store = SettingsSpy.Create();
        await using var server = await new TeamServer().StartAsync((builder, _) =>
            builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Store = store.Journal }));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        int received = 0, early = 0;
        ann.Incoming = message =>
        {
            if (message is LoginMessage.StoreMark { HasNewAddress: false } && ++received > store.CountCommits(ServerKeys.MarkLine)) early++;
            return message;
        };
        await ann.SaveAsync("card");
        await ann.LeaveAsync();
        await server.AllGoneAsync("ann");
        Assert.Equal((true, 0), (received > 0, early));
        store.Commits.Clear();

        await ann.ComeBackAsync(server);
        await ann.SavedAsync();

        Assert.Equal(0, store.CountCommits(StoreKeys.Recovery));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_moved_store_and_a_forged_or_foreign_mark_start_no_recovery()
    {
        await using var other = await new RestorableServer().StartAsync();
        var foreign = (await other.LogInAsync("ann")).Marks.Last();
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("card");
        string own = ann.Marks.Last().Text;
        await server.RestoreAsync(await server.BackUpAsync());

        foreach (string text in (string[])[own, foreign.Text, own[..50] + (own[50] == 'A' ? 'B' : 'A') + own[51..], own[..20], "", "not base64!"])
        {
            ann.Outgoing = message => message is LoginMessage.StoreMark ? new LoginMessage.StoreMark(text) : message;
            await server.SyncAsync(ann);
            Assert.Equal(RecoveryStatus.None, await server.StatusAsync());
        }
        Assert.DoesNotContain(server.Warnings, line => line.Contains("restored"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_repeated_lost_mark_starts_no_second_recovery_but_a_second_restore_does()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        var first = server.BackUpRunning();
        await ann.SaveAsync("one");
        var lost = ann.Marks.Last();
        await server.RestoreAsync(first);
        await server.SyncAsync(ann);
        var report = await server.WhenCompletedAsync();

        ann.Outgoing = message => message is LoginMessage.StoreMark ? lost : message;
        await server.SyncAsync(ann);
        Assert.Equal(report.Started, (await server.Storage.RecoveryReportAsync()).Started);

        ann.Outgoing = message => message;
        var second = server.BackUpRunning();
        await ann.SaveAsync("two");
        await server.RestoreAsync(second);
        await server.SyncAsync(ann);
        Assert.True((await server.WhenCompletedAsync()).Started > report.Started);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_second_restore_during_a_recovery_waits_again_for_the_devices_that_had_synced()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (ann, eve, _) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"), await server.LogInAsync("vic"));
        server.Label = "today";
        await server.StartAsync();
        await server.SyncAsync(ann);
        await server.SyncAsync(eve);
        var first = await server.WhenAsync(report => report.SyncedDeviceCount == 2);
        var backup = server.BackUpRunning();
        await ann.SaveAsync("during");
        await server.RestoreAsync(backup);

        await server.SyncAsync(ann);

        var second = await server.WhenAsync(report => report.Started > first.Started && report.SyncedDeviceCount == 1);
        Assert.Equal(["eve", "vic"], second.MissingDevices.Select(device => device.UserId).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_receipt_of_a_device_without_a_mark_starts_a_recovery_and_its_sync_ends_it()
    {
        await using var server = await new RestorableServer(isChecked: true).StartAsync();
        var ann = await server.LogInAsync("ann");
        ann.Outgoing = message => message is LoginMessage.StoreMark ? null : message;
        var backup = await server.BackUpAsync();
        await server.SyncAsync(ann);
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);

        await server.SyncAsync(ann);

        Assert.Contains("receipt", (await server.WhenCompletedAsync()).Cause);
        Assert.Equal(["new"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_receipt_of_a_denied_user_starts_a_recovery_before_her_right_ends()
    {
        await using var server = await new RestorableServer(isChecked: true).StartAsync();
        var eve = await server.LogInAsync("eve");
        var backup = server.BackUpRunning();
        await eve.SaveAsync("report");
        await server.RestoreAsync(backup);
        server.App.Rights[("eve", "boards/a")] = Access.None;
        eve.Outgoing = message => message is LoginMessage.StoreMark ? null : message;
        eve.Heard.Clear();

        await eve.ComeBackAsync(server.App);

        await Eventually.Holds(() => eve.Heard.Any(message => message is LoginMessage.Opened or LoginMessage.Retired), "her right has ended");
        Assert.Equal(["report"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_receipt_for_an_object_that_is_erased_during_the_opening_starts_no_recovery()
    {
        await using var server = await new RestorableServer(isChecked: true).StartAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("card");
        var (id, receipts) = (ann.IdOf("boards/a"), ann.Heard.OfType<LoginMessage.Receipt>().ToList());
        await server.App.Boards.DeleteAsync("a");

        var socket = server.App.Users.SocketsOf(HhsUsers.HashOf("ann"))[0];
        await socket.Loop.CallAsync(() => socket.Receipts.NoticeRestore(id, receipts));

        Assert.NotEmpty(receipts);
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_marked_backup_or_a_new_label_starts_one_recovery_before_any_device_connects(bool usesLabel)
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = server.BackUpRunning();
        if (usesLabel) server.Label = "today";
        else SqliteBackup.MarkAsBackup(RestorableServer.StoreIn(backup));

        await server.RestoreAsync(backup);

        Assert.True(server.App.Users.IsRecovering);
        Assert.Equal(RecoveryStatus.EndedByCall, (await server.Storage.EndRecoveryAsync()).Status);
        await server.StartAsync();
        Assert.Equal(RecoveryStatus.EndedByCall, await server.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_that_has_just_made_its_key_starts_no_recovery_until_its_label_changes()
    {
        await using var server = await new RestorableServer { Label = "of another server" }.StartAsync();
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());

        await server.StartAsync();
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());

        server.Label = "today";
        await server.StartAsync();
        Assert.Equal(RecoveryStatus.Running, await server.StatusAsync());
    }

    [Fact]
    public void The_store_keeps_a_limited_number_of_lines_and_takes_the_marks_of_older_ones_for_known()
    {
        using var journal = new MemoryJournal();
        var marks = Enumerable.Range(1, MarkLines.LinesMax + 2).Select(line => new StoreMark($"{line}", DateTimeOffset.UnixEpoch.AddDays(line), [])).ToList();
        var lines = new MarkLines(journal);
        marks.ForEach(lines.Put);

        lines.Trim();

        Assert.Equal(MarkLines.LinesMax + 1, journal.Settings(StoreKeys.Recovery).Count);
        Assert.All(marks, mark => Assert.True(lines.Has(mark)));
        Assert.False(lines.Has(marks[^1] with { Time = marks[^1].Time.AddTicks(1) }));
        Assert.False(lines.Has(marks[^1] with { Line = "unknown" }));
    }
}

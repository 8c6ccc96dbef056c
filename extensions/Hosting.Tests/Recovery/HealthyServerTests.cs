using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Hosting.Tests.Feed;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Login.ManyCollections;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A server that was never restored starts no recovery, and does little work for one.</summary>
public sealed class HealthyServerTests
{
    private readonly FeedCopy<Card> _copy = new();

    [Fact(Timeout = Hang.Test)]
    public async Task The_grant_that_comes_with_a_devices_first_write_is_not_repaired_as_lost_history()
    {
        await using var app = new RestoredApp();
        await app.StartAsync();
        var (ann, eve) = (await app.LogInAsync("ann"), await app.LogInAsync("eve"));
        await ann.SaveAsync("by ann");
        await eve.SaveAsync("by eve");
        Assert.Empty(app.Server.Node.Journal.Settings(CheckKeys.Receipts(ann.IdOf("boards/a"))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_first_write_is_confirmed_with_a_mark_that_is_later_than_its_check()
    {
        var mayApprove = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var app = new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> _) => mayApprove.Task) };
        await using var server = await app.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.OpenAsync();
        await Eventually.Holds(() => !ann.Marks.IsEmpty, "the mark of the download");
        int marksBefore = ann.Marks.Count;

        var saved = ann.SaveAsync("first");
        await Eventually.Holds(() => ann.Marks.Count > marksBefore, "the mark of the grant");
        int marksAtCheck = ann.Marks.Count;
        mayApprove.SetResult(null);
        await saved;

        Assert.True(ann.Marks.Count > marksAtCheck);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_socket_whose_mark_was_postponed_takes_a_later_mark_and_stores_no_further_one()
    {
        var store = SettingsSpy.Create();
        await using var server = await new TeamServer().StartAsync((builder, _) =>
            builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Store = store.Journal }));
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var login = server.Users.ListenOn(server.Node);
        await Eventually.Holds(() => login.Sockets is [{ Link: { Key: not null, HasGreeted: true } }], "connected");
        await login.Sockets[0].Recovery.Judged;
        store.Commits.Clear();
        var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        store.BeforeCommit = names =>
        {
            if (!names[0].StartsWith(StoreKeys.Recovery, StringComparison.Ordinal)) return;
            refused.TrySetResult();
            throw new JournalException(JournalFault.Full, "the disk is full");
        };
        var socket = login.Sockets[0];
        await socket.Loop.CallAsync(() => socket.Marks.OnRequested(new("boards/a")));
        await Task.WhenAll((await socket.PrepareFrameAsync([new("", default)])).Mark, refused.Task);

        long later = login.Marks.OnActive(server.Node.KeyId);
        store.BeforeCommit = _ => { };
        Assert.True(await login.Marks.TryReachAsync(later));

        await Eventually.Holds(() => !ann.Marks.IsEmpty, "the mark");
        Assert.Equal(1, store.CountCommits(StoreKeys.Recovery));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_receipt_or_a_cursor_for_a_quarantined_entry_starts_no_recovery(bool usesCursor)
    {
        await using var server = await new RestorableServer(isChecked: true).StartAsync();
        var ann = await server.LogInAsync("ann", device => device.Outgoing = message => message is LoginMessage.StoreMark ? null : message);
        var withoutEntry = server.BackUpRunning();
        await ann.SaveAsync("card");
        await _copy.ReadAsync(server.App.Boards.FeedAsync, new Card("card"));
        await using (var connection = new SqliteConnection($"Data Source={RestorableServer.StoreIn(withoutEntry)};Pooling=False"))
        {
            await connection.OpenAsync();
            await using var command = new SqliteCommand("INSERT INTO quarantine (object, reason) VALUES ($id, 'it is damaged')", connection);
            command.Parameters.AddWithValue("$id", ann.IdOf("boards/a").ToBytes());
            await command.ExecuteNonQueryAsync();
        }
        await server.RestoreAsync(withoutEntry);

        var done = usesCursor ? _copy.ReadAsync(server.App.Boards.FeedAsync, () => _copy.Batches[^1].IsReset) : server.SyncAsync(ann);

        await Eventually.Holds(() => done.IsCompleted || server.App.Users.IsRecovering, "an outcome");
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());
        await done;
        Assert.Equal(!usesCursor, await server.App.TitlesAsync() is ["card"]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cursor_of_another_server_resets_the_feed_and_starts_no_recovery()
    {
        await using var other = await new TeamServer().StartAsync();
        await other.Boards["a"].AddAsync(new("foreign"));
        await _copy.ReadAsync(other.Boards.FeedAsync, new Card("foreign"));
        await using var server = await new RestorableServer().StartAsync();
        await (await server.LogInAsync("ann")).SaveAsync("card");

        var reading = _copy.ReadAsync(server.App.Boards.FeedAsync, new Card("card"));

        await Eventually.Holds(() => server.Warnings.Any(line => line.Contains("feed's cursor")), "the warning");
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());
        server.Clock.Move(TimeSpan.FromMinutes(1));
        await reading;
        Assert.Equal("card", Assert.Single(_copy.Items).Value.Title);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cursor_of_a_lost_generation_waits_for_a_device_and_goes_on_without_a_reset()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("one");
        var backup = server.BackUpRunning();
        await server.App.Boards.ForgetHistoryAsync("a");
        await ann.SaveAsync("two");
        await _copy.ReadAsync(server.App.Boards.FeedAsync, new Card("two"));
        _copy.Batches.Clear();
        await server.RestoreAsync(backup);
        server.Clock.Move(TimeSpan.FromMinutes(-10));   // The feed's wait must not end on a slow machine.
        var reading = _copy.ReadAsync(server.App.Boards.FeedAsync, new Card("three"));
        await Eventually.Holds(() => server.Warnings.Any(line => line.Contains("feed's cursor")), "the warning");

        await server.ConfirmErasureOfAsync(ann);
        await ann.SaveAsync("three");

        await reading;
        Assert.DoesNotContain(_copy.Batches, batch => batch.IsReset);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_generation_that_begins_while_a_device_is_asked_for_its_record_starts_no_recovery()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        var login = server.App.Users.ListenOn(server.App.Node);
        var outdated = await login.Host.FindAsync("boards/a");
        await server.App.Boards.ForgetHistoryAsync("a");
        await ann.SaveAsync("card");
        var current = await login.Host.FindAsync("boards/a");
        var request = new LoginMessage.Open("boards/a") { Copy = new(current.Generation.Number, HasGrant: false, []) };
        var (socket, type) = (login.Sockets[0], login.Host.RegistrationOf("boards/a")!);

        var found = await await socket.Loop.CallAsync(() => new GenerationReturn(socket, login.Host).BeginAsync(new(request, Access.Write), type, outdated));

        Assert.Equal(current.Id, found?.Id);
        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_earlier_value_of_the_setting_starts_no_second_recovery()
    {
        await using var server = new RestorableServer();
        foreach (string label in (string[])["January", "June"])
        {
            server.Label = label;
            await server.StartAsync();
            await server.Storage.EndRecoveryAsync();
        }

        server.Label = "January";
        await server.StartAsync();

        Assert.Equal(RecoveryStatus.EndedByCall, await server.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task News_without_a_decision_keeps_the_snapshot_that_the_sockets_have()
    {
        await using var server = await new TeamServer().StartAsync();
        var decisions = server.Users.ListenOn(server.Node).Decisions;
        await server.Boards.DeleteAsync("a");
        var before = decisions.Read();

        await decisions.OnUserChangedAsync();
        Assert.Same(before, decisions.Read());

        await server.Boards.DeleteAsync("b");
        Assert.Equal(2, decisions.Read().All.Count());
    }
}

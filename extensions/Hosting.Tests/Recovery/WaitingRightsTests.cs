using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A user is locked out at once during a recovery, but loses her rights and her copies only afterwards.</summary>
public sealed class WaitingRightsTests : IAsyncLifetime
{
    private readonly RestoredApp _app = new() { DevicesMax = 1 };

    private TeamServer Server => _app.Server;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_locked_out_device_uploads_only_its_saved_writes_gets_no_data_and_is_wiped_after_the_recovery(bool isRevoked)
    {
        var (ann, eve) = await SaveReportAfterBackupAsync(reachesAnn: false);
        await (await eve.OpenAsync()).PutAsync("unsaved", new("unsaved"));
        await _app.RestoreAsync(isDeclared: true);
        await Server.Boards["a"].PutAsync("secret", new("secret"));
        if (isRevoked) await Server.Users.RevokeAsync("eve");
        else _app.Denied.Add("eve");

        await _app.ConnectAsync(eve);
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["report", "secret"], "the report is back");
        await eve.WhenAsync(state => isRevoked ? state.Status == SyncStatus.Expired : state.Trouble == RecoveryTrouble.Access);
        Assert.Equal(["report", "unsaved"], await eve.TitlesAsync());
        Assert.DoesNotContain(eve.Heard, message => message is LoginMessage.Gone or LoginMessage.Saved or LoginMessage.Trouble(_, RecoveryTrouble.Writes));

        await _app.ConnectAsync(ann);
        await Eventually.Holds(() => eve.Heard.Any(message => message is LoginMessage.Gone), "wiped");
        await ann.SaveAsync("after");
        Assert.Equal(["after", "report", "secret"], await Server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revoked_device_rejects_no_write_and_keeps_its_copy_until_the_recovery_has_ended()
    {
        var (_, eve) = await SaveReportAfterBackupAsync(reachesAnn: true);
        await (await eve.OpenAsync()).PutAsync("unsaved", new("unsaved"));
        await _app.RestoreAsync(isDeclared: true);
        await Server.Users.RevokeAsync("eve");
        await _app.ConnectAsync(eve);
        await eve.WhenAsync(state => state is { Status: SyncStatus.Expired, Access: Access.None });
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["report"], "the report is back");

        await eve.LeaveAsync();
        Assert.Empty((await eve.WhenAsync(_ => true)).RejectedWrites);
        Assert.Contains("only copy", (await Assert.ThrowsAsync<HhsException>(() => eve.Peer.Login.Closer.CloseAsync(Board))).Message);
        Assert.True(await eve.Peer.Loop.GetAsync(() => StoredCollection.ReadAll(eve.Peer.Journal).Single().State.IsAwaitingReport));

        await _app.ConnectAsync(eve);
        await _app.Storage.EndRecoveryAsync();
        var final = await eve.WhenAsync(state => state.RejectedWrites.Count > 0);
        Assert.Equal("unsaved", Assert.Single(final.RejectedWrites).Key);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("refresh"), InlineData("revoke"), InlineData("delete"), InlineData("new device")]
    public async Task A_key_that_loses_its_right_during_a_recovery_keeps_its_lost_writes_and_is_revoked_afterwards_despite_a_restart(string change)
    {
        var (ann, eve) = await SaveReportAfterBackupAsync(reachesAnn: true);
        await _app.RestoreAsync(isDeclared: true);
        if (change == "refresh") _app.Denied.Add("eve");
        await (change switch
        {
            "refresh" => Server.Users.RefreshAsync("eve"),
            "revoke" => Server.Users.RevokeAsync("eve"),
            "delete" => Server.Users.DeleteAsync("eve"),
            _ => _app.LogInAsync("eve"),
        });
        await _app.RestartAsync();
        await _app.ConnectAsync(ann);
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["report"], "the report is back");

        await _app.Storage.EndRecoveryAsync();
        var host = Server.Users.ListenOn(Server.Node).Host;
        var permissions = WritePermissions.Find(host, Board, await host.FindAsync(Board))!;
        await Eventually.Holds(() => PendingRecords.ReadUsers(Server.Node.Journal).Count == 0, "the changes are carried out");
        Assert.True(await permissions.IsRetiredAsync(eve.Peer.Identity.KeyId));
        Assert.Equal(["report"], await Server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_later_key_of_a_device_gets_its_grant_only_after_the_recovery()
    {
        var (ann, _) = await SaveReportAfterBackupAsync(reachesAnn: true);
        await _app.RestoreAsync(isDeclared: true);
        await using var bob = await UserDevice.LogInAsync(Server, "bob");
        var request = LoginMessage.Open.By(Board, SecretKey.Generate(SystemRandom.Instance), bob.Peer.Identity.KeyId);
        Assert.Contains("recovering", Assert.IsType<LoginMessage.Trouble>(await bob.AskAsync(request)).Why);

        await _app.ConnectAsync(ann);
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["report"], "the report is back");
        await _app.Storage.EndRecoveryAsync();
        await Eventually.Holds(() => bob.Heard.Any(message => message is LoginMessage.Opened { Access: Access.Write }), "granted");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_lost_grant_that_comes_back_after_its_key_was_revoked_gives_no_right_and_its_saved_write_counts()
    {
        await _app.StartAsync();
        var ann = await _app.LogInAsync("ann");
        await _app.BackUpAsync();
        await using var eve = await UserDevice.LogInAsync(Server, "eve");
        var key = await ReplaceKeyAsync(eve);   // Only a later key gets its grant through the log.
        await eve.SaveAsync("report");
        await eve.LeaveAsync();
        await _app.ConnectAsync(ann);
        await ann.SeesAsync("report");

        // This copy of the device claims the grant, and never uploads it.
        await _app.RestoreAsync(isDeclared: true);
        await using var copy = await UserDevice.LogInAsync(Server, "eve", identity: eve.Peer.Identity);
        var request = LoginMessage.Open.By(Board, key, eve.Peer.Identity.KeyId) with { Copy = new(0, HasGrant: true, []) };
        Assert.IsType<LoginMessage.Opened>(await copy.AskAsync(request));
        _app.Denied.Add("eve");
        await Server.Users.RefreshAsync("eve");
        await _app.Storage.EndRecoveryAsync();
        await Eventually.Holds(() => PendingRecords.ReadUsers(Server.Node.Journal).Count == 0, "the changes are carried out");

        await _app.ConnectAsync(ann);
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["report"], "the report is back");
        var board = await Server.Users.ListenOn(Server.Node).Host.OpenAsync(ann.IdOf(Board));
        Assert.False(await board.AskAsync<bool>(new WriterMessages.MayWrite(key.KeyId)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_viewers_unsaved_write_is_not_saved_between_the_end_of_the_recovery_and_the_revocation_of_her_key()
    {
        var (_, eve) = await SaveReportAfterBackupAsync(reachesAnn: false);
        await (await eve.OpenAsync()).PutAsync("unsaved", new("unsaved"));
        await _app.RestoreAsync(isDeclared: true);
        eve.Incoming = message => message is LoginMessage.Opened opened ? opened with { Access = Access.Write } : message;
        await _app.ConnectAsync(eve);
        await eve.WhenAsync(state => state.Trouble == RecoveryTrouble.Writes);
        _app.Viewers.Add("eve");
        await Server.Users.RefreshAsync("eve");

        // The user's lock delays the revocation, and the regular check resumes her writes.
        var (login, user, release) = (Server.Users.ListenOn(Server.Node), HhsUsers.HashOf("eve"), new TaskCompletionSource());
        _ = login.WithUserLockAsync(user, _ => release.Task);
        try
        {
            await _app.Storage.EndRecoveryAsync();
            _ = login.SocketsOf(user)[0].RecheckAsync(haveRightsChanged: false);
            bool IsPostponed() => Server.Log.Lines.Any(line => line.Text.Contains("The write stays unsaved"));
            await Eventually.Holds(async () => IsPostponed() || (await Server.TitlesAsync()).Contains("unsaved"), "the write is judged");
        }
        finally
        {
            release.SetResult();
        }
        await Eventually.Holds(() => PendingRecords.ReadUsers(Server.Node.Journal).Count == 0, "the changes are carried out");
        Assert.Equal(["report"], await Server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_key_whose_revocation_is_still_pending_after_the_recovery_is_retired_when_its_device_connects()
    {
        var (ann, eve) = await SaveReportAfterBackupAsync(reachesAnn: true);
        await _app.RestoreAsync(isDeclared: true);
        await _app.Storage.EndRecoveryAsync();
        await _app.ConnectAsync(ann);
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["report"], "the report is back");

        // A failure leaves this record until the next try, a minute later.
        var (journal, user, key) = (Server.Node.Journal, HhsUsers.HashOf("eve"), eve.Peer.Identity.KeyId);
        new PendingRecords(journal, user).AddRevocation(new LoginRecords(journal).FindRight(user, Board, key)!, key);
        eve.Heard.Clear();
        await _app.ConnectAsync(eve);
        await Eventually.Holds(() => eve.Heard.Any(IsAnswer), "answered");
        Assert.Equal(new LoginMessage.Retired(Board, key), eve.Heard.First(IsAnswer));

        static bool IsAnswer(LoginMessage message) => message is LoginMessage.Opened or LoginMessage.Retired;
    }

    // The sign-out waits three seconds before it refuses.
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_denied_device_cannot_sign_out_during_a_recovery_and_gets_no_list_that_lacks_its_copy()
    {
        _app.Kept = ["a"];
        var (_, eve) = await SaveReportAfterBackupAsync(reachesAnn: false);
        _app.Kept = [];
        _app.Denied.Add("eve");
        await _app.RestoreAsync(isDeclared: true);
        eve.Heard.Clear();
        await _app.ConnectAsync(eve);
        await eve.WhenAsync(state => state.Trouble == RecoveryTrouble.Access);
        await Eventually.Holds(() => eve.Heard.Contains(new LoginMessage.Trouble("boards/", RecoveryTrouble.List)), "the list waits");
        Assert.DoesNotContain(eve.Heard, message => message is LoginMessage.Keep);
        Assert.Contains("restored", (await Assert.ThrowsAsync<HhsException>(() => eve.Peer.Login.CheckSignOutAsync())).Message);

        _app.Denied.Clear();
        await _app.Storage.EndRecoveryAsync();
        await Eventually.Holds(() => eve.Peer.Loop.GetAsync(() => eve.Peer.Login.Find(Board) is null), "the board has left the device");
        Assert.Equal(["report"], await Server.TitlesAsync());
    }

    private async Task<SecretKey> ReplaceKeyAsync(UserDevice eve)
    {
        await eve.OpenAsync();
        _app.Denied.Add("eve");
        await Server.Users.RefreshAsync("eve");
        await eve.WhenAsync(state => state.Access == Access.None);
        _app.Denied.Clear();
        await Server.Users.RefreshAsync("eve");
        await eve.WhenAsync(state => state.Access == Access.Write);
        var key = await eve.Peer.Loop.GetAsync(() => eve.Peer.Login.Find(Board)!.Keys.Current);
        Assert.NotEqual(eve.Peer.Identity.KeyId, key.KeyId);
        return key;
    }

    private async Task<(UserDevice Ann, UserDevice Eve)> SaveReportAfterBackupAsync(bool reachesAnn)
    {
        await _app.StartAsync();
        var (ann, eve) = (await _app.LogInAsync("ann"), await _app.LogInAsync("eve"));
        await _app.BackUpAsync();
        await _app.ConnectAsync(eve);
        await eve.SaveAsync("report");
        await eve.LeaveAsync();
        if (!reachesAnn) return (ann, eve);
        await _app.ConnectAsync(ann);
        await ann.SeesAsync("report");
        return (ann, eve);
    }

    private const string Board = "boards/a";
}

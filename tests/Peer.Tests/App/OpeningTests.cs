using Hhs.Actors.Journal;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Identity;

namespace Hhs.Peer.Tests.App;

/// <summary>Calls that an app makes before its store is open.</summary>
public sealed class OpeningTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task No_member_of_HhsPeer_blocks_the_UI_thread_during_a_migration()
    {
        var key = await WriteOldStoreAsync();
        using var migration = new PausedMigration();
        var app = Ended(new HhsPeer { Folder = FolderOf("ann"), Peers = [$"{(await RelayAsync()).Address()}"], MigrationProgress = migration });
        var todos = app.Map("todos", TodoJson.Default.Todo);
        Task[] calls = [];

        await UiThread.RunAsync(async () =>
        {
            Assert.False(Assert.Single(app.Connections).IsConnected);
            await migration.Paused;
            Assert.Equal(key, app.KeyId);
            calls =
            [
                app.OpenAsync(), todos.PutAsync("a", new("first")), todos.PutAsync("a", new("second")), app.TextAsync("notes"), app.SpaceAsync("shop"),
                app.Devices.WordsAsync(), app.Members.NameAsync(Start("bob").KeyId, "Bob"), app.Attachments.AddAsync(new MemoryStream([1]), "a.bin"),
            ];
            Assert.False(await app.SyncAsync(TimeSpan.FromMilliseconds(1)));
        }).WaitAsync(Hang.Wait, Cancel);

        Assert.DoesNotContain(calls, call => call.IsCompleted);
        migration.Dispose();
        await Task.WhenAll(calls);
        Assert.Equal((key, "second"), (app.KeyId, (await todos.ToDictionaryAsync())["a"].Text));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Disposal_cancels_a_migration_and_frees_the_folder()
    {
        var key = await WriteOldStoreAsync();
        using var migration = new PausedMigration();
        var app = Ended(new HhsPeer { Folder = FolderOf("ann"), MigrationProgress = migration });
        var (count, sync) = (app.Map("todos", TodoJson.Default.Todo).CountAsync(), app.SyncAsync(Timeout.InfiniteTimeSpan, Cancel));
        await migration.Paused;

        var disposal = app.DisposeAsync();
        Assert.False(await sync);
        migration.Dispose();
        await disposal;

        await Assert.ThrowsAsync<ObjectDisposedException>(() => count);
        Assert.False(File.Exists(FolderOf("ann/device.db")));
        Assert.Equal(key, Start("ann").Opened.Identity.KeyId);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Connections_reports_a_locked_folder_and_the_peer_connects_once_the_folder_is_free()
    {
        var (first, second) = (Start("ann"), Start("ann", await RelayAsync()));
        await first.OpenAsync(Cancel);

        await Eventually.Holds(() => second.Connections[0].Trouble?.Contains("in use", StringComparison.Ordinal) == true, "the cause is shown");
        await first.DisposeAsync();

        await Eventually.Holds(() => second.Connections is [{ IsConnected: true }], "it connects");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Exactly_one_of_many_concurrent_peers_opens_a_new_folder()
    {
        HhsPeer[] apps = [.. Enumerable.Range(0, 8).Select(_ => Start("ann"))];

        var failures = await Task.WhenAll(apps.Select(async app => await Record.ExceptionAsync(() => app.OpenAsync(Cancel))));

        Assert.Single(failures, failure => failure is null);
        Assert.Equal(7, failures.Count(failure => failure is JournalException { Fault: JournalFault.Locked }));
    }

    private async Task<KeyId> WriteOldStoreAsync()
    {
        Directory.CreateDirectory(FolderOf("ann"));
        await using var old = new LoopPeer(new FileJournal(new StoreFile(FolderOf("ann/store.hhs"))), WebSocketFrames.ConnectAsync);
        return old.Identity.KeyId;
    }

    /// <summary>Holds a migration at its first report, until it is disposed of.</summary>
    private sealed class PausedMigration : IProgress<double>, IDisposable
    {
        private readonly TaskCompletionSource _paused = new(TaskCreationOptions.RunContinuationsAsynchronously), _resumed = new();

        public Task Paused => _paused.Task;

        public void Report(double value)
        {
            _paused.TrySetResult();
            _resumed.Task.Wait();
        }

        public void Dispose() => _resumed.TrySetResult();
    }
}

using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Calls that overlap the disposal of an app's peer, and callbacks that use the peer.</summary>
public sealed class DisposalTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task Calls_that_are_pending_at_disposal_or_made_afterwards_throw_ObjectDisposedException()
    {
        var app = Start("ann");
        var todos = app.Map("todos", TodoJson.Default.Todo);
        await todos.AddAsync(new("bread"));
        var missing = await app.FollowAsync<CounterHandle>(CanonicalJson.Hash("nobody has this"), Cancel);
        await using var changes = todos.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync());
        Task[] pending = [changes.MoveNextAsync().AsTask(), missing.WhenHereAsync(Cancel), missing.Object.WhenSyncedAsync(Cancel)];

        await app.DisposeAsync();

        Task[] later = [todos.AddAsync(new("milk")), todos.CountAsync(), missing.Object.Presence.SetAsync(Literal.Map.Empty, Cancel)];
        foreach (var call in pending.Concat(later)) await Assert.ThrowsAsync<ObjectDisposedException>(() => call);
        Assert.Empty(Warnings);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SyncAsync_without_a_timeout_returns_false_when_the_peer_is_disposed()
    {
        var app = Ended(new HhsPeer
        {
            Folder = FolderOf("ann"), Peers = [$"{Start("bob").KeyId}@ws://127.0.0.1:1"], Connect = _ => throw new IOException("no network"),
        });
        var peer = app.Opened;
        var sync = app.SyncAsync(Timeout.InfiniteTimeSpan, Cancel);
        await peer.Loop.YieldAsync();   // the sync has begun to reconnect

        await app.DisposeAsync();

        Assert.False(await sync);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Requesting_the_recovery_phrase_after_disposal_throws_and_writes_no_key_file()
    {
        var app = Start("ann");
        var person = new DeviceUser(app.Opened.Journal, app.Opened.Identity);
        await app.DisposeAsync();

        Assert.Throws<ObjectDisposedException>(() => person.GetOrCreate());
        Assert.False(File.Exists(FolderOf("ann/recovery.key")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_warning_callback_may_use_the_peer_while_the_store_opens_and_may_throw()
    {
        await using (var first = Start("ann")) await first.OpenAsync(Cancel);
        File.Delete(FolderOf("ann/device.db"));
        HhsPeer app = null!;
        app = new() { Folder = FolderOf("ann"), Warn = Warn };

        Assert.Equal(0, await Ended(app).Map("todos", TodoJson.Default.Todo).CountAsync());
        Assert.StartsWith($"{app.KeyId}: {FolderOf("ann")}", Assert.Single(Warnings), StringComparison.Ordinal);

        void Warn(string warning)
        {
            Warnings.Enqueue($"{app.KeyId}: {warning}");
            throw new InvalidOperationException("the log is closed");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_warning_callback_may_dispose_of_the_peer()
    {
        var disposed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        HhsPeer app = null!;
        app = new() { Folder = FolderOf("ann"), Warn = Warn };

        app.Opened.Loop.Post(() => throw new InvalidOperationException("a step fails"));

        await disposed.Task.WaitAsync(Hang.Wait, Cancel);

        void Warn(string warning)
        {
            app.Dispose();
            disposed.TrySetResult();
        }
    }
}

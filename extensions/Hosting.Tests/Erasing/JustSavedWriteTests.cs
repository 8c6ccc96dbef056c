using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Peer.Tests.Store;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>A device stores the server's confirmations after a second. Here it ends within that second, and the server deletes the collection.</summary>
/// <remarks>The collection has no check, because a receipt would be stored at once.</remarks>
public sealed class JustSavedWriteTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("goes offline and is killed"), InlineData("is closed")]
    public async Task A_write_that_was_saved_just_before_its_device_ended_is_erased_and_not_kept_as_rejected(string end)
    {
        await using var server = await new TeamServer().StartAsync();
        var (file, traces) = (new MemoryFile(), new StoreTraces("secret"));
        byte[]? atKill = null;
        await using (var first = await UserDevice.LogInAsync(server, "ann", new FileJournal(file), time: new ClockWithoutOneSecondTimers()))
        {
            await first.SaveAsync("secret");
            if (end == "is closed")
            {
                // With an unconfirmed write, the device cannot store the collection as clean.
                first.MayRead = new TaskCompletionSource().Task;
                await (await first.OpenAsync()).PutAsync("late", new("late"));
            }
            else
            {
                await first.LeaveAsync();
                await first.WhenAsync(state => state.Status == SyncStatus.Offline);
                atKill = await first.Peer.Loop.GetAsync<byte[]>(() => [.. file.Bytes]);
            }
        }
        file = new() { Bytes = atKill ?? file.Bytes };
        Assert.NotEmpty(traces.InBytes("the store", file.Bytes));
        await server.Boards.DeleteAsync("a");

        await using var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(file));
        var (loop, login) = (ann.Peer.Loop, ann.Peer.Login);
        await Eventually.Holds(() => loop.GetAsync(() => login.Find("boards/a")!.IsGone), "the copy is erased");
        Assert.DoesNotContain(await loop.GetAsync(() => login.Find("boards/a")!.Refused.All), write => write.Key == "secret");
        await Eventually.Holds(() => loop.GetAsync(() => traces.InBytes("the store", file.Bytes) is []), "the store is scrubbed");
    }

    private sealed class ClockWithoutOneSecondTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new Timer(base.CreateTimer(callback, state, dueTime, period));

        private sealed class Timer(ITimer inner) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => dueTime == TimeSpan.FromSeconds(1) || inner.Change(dueTime, period);

            public void Dispose() => inner.Dispose();

            public ValueTask DisposeAsync() => inner.DisposeAsync();
        }
    }
}

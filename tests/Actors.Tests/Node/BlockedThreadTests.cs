using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Node;

/// <summary>An app with windows has one thread for them, and may wait there for the node: what the node does must not need that thread.</summary>
public sealed class BlockedThreadTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_node_starts_and_stops_while_the_UI_thread_blocks_on_it()
    {
        await OnWindowsThreadAsync(() =>
        {
            using var system = ActorSystem.Create("app", LogProbe.Config);
            var node = HhsNode.StartInAsync(system, new()).GetAwaiter().GetResult();
            node.Objects.CreateAsync<SetHandle>().GetAwaiter().GetResult().AddAsync("bread").GetAwaiter().GetResult();
            node.DisposeAsync().AsTask().GetAwaiter().GetResult();
        });
    }

    /// <summary>Such as an app that somebody opens twice.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task A_blocked_UI_thread_receives_the_exception_of_a_node_that_fails_to_start()
    {
        var folder = Directory.CreateTempSubdirectory("hhs-blocked-");
        try
        {
            await using var first = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName });
            await OnWindowsThreadAsync(() =>
            {
                var second = HhsNode.StartAsync(new() { DataDirectory = folder.FullName });
                Assert.Throws<JournalException>(() => second.GetAwaiter().GetResult());
            });
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Task OnWindowsThreadAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            SynchronizationContext.SetSynchronizationContext(new BusyThread());
            try
            {
                work();
                done.SetResult();
            }
            catch (Exception failure)
            {
                done.SetException(failure);
            }
        }) { IsBackground = true };
        thread.Start();
        return done.Task;
    }

    /// <summary>Does nothing of what is posted to it: its thread waits.</summary>
    private sealed class BusyThread : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }
}

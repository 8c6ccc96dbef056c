using Akka.Configuration;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Node;

public sealed class LeftBehindTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_threads_of_a_node_end_with_it()
    {
        // An idle dispatcher would end its threads by itself after a second.
        var node = await HhsNode.StartAsync(new(), ConfigurationFactory.ParseString("akka.actor.default-dispatcher.shutdown-timeout = 1d"));
        var timers = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.System.Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, () => timers.SetResult(Thread.CurrentThread), null);
        var journal = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.System.Dispatchers.Lookup("hhs.journal.dispatcher").Schedule(() => journal.SetResult(Thread.CurrentThread));
        Thread[] threads = [await timers.Task, await journal.Task, await StoreThreads.RunAsync(node.System, () => Thread.CurrentThread)];
        await (await node.Objects.CreateAsync<SetHandle>()).AddAsync("bread");

        await node.DisposeAsync();

        await Eventually.Holds(() => !threads.Any(thread => thread.IsAlive), "the threads have ended");
    }
}

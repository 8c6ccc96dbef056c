using System.Collections.Concurrent;
using Akka.Actor;

namespace Hhs.Actors.Tests.Node;

public sealed class DedicatedThreadTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_actor_on_the_journal_dispatcher_runs_on_its_own_dedicated_thread()
    {
        using var system = ActorSystem.Create("threads");
        NodeDispatchers.AddTo(system);
        var threads = new ConcurrentBag<(string Actor, int Thread)>();
        IActorRef[] actors = [.. new[] { "a", "b" }.Select(name => system.ActorOf(Props.Create(() => new Telling(threads)).WithDispatcher("hhs.journal.dispatcher"), name))];
        for (int i = 0; i < 100; i++) foreach (var actor in actors) await actor.Ask<int>(i, Hang.Wait);

        Assert.Equal(2, threads.Distinct().Count());
        Assert.Equal(2, threads.Select(t => t.Thread).Distinct().Count());
        await system.Terminate();
    }

    private sealed class Telling : ReceiveActor
    {
        public Telling(ConcurrentBag<(string Actor, int Thread)> threads) => Receive<int>(number =>
        {
            threads.Add((Self.Path.Name, Environment.CurrentManagedThreadId));
            Sender.Tell(number);
        });
    }
}

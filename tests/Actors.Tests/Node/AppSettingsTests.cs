using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Node;

/// <summary>The Akka settings of an app do not change a node in the app's actor system.</summary>
public sealed class AppSettingsTests : IAsyncDisposable
{
    private ActorSystem _system = null!;

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Theory(Timeout = Hang.Test)]
    [InlineData("akka.actor.ask-timeout = 1ms")]
    [InlineData("akka.actor.default-mailbox.stash-capacity = 1")]
    [InlineData("akka.actor.serialize-creators = on")]
    [InlineData(StandingScheduler)]
    public async Task Two_nodes_sync_a_burst_of_writes(string setting)
    {
        Create(setting);

        await SyncAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_actor_of_a_node_gets_the_default_mailbox()
    {
        Create($"akka.actor.default-mailbox.mailbox-type = \"{typeof(Recording).AssemblyQualifiedName}\"");

        await SyncAsync();

        _system.ActorOf(Props.Empty, "own");
        await _system.ActorSelection("/user/own").ResolveOne(Hang.Wait);
        Assert.Equal(["/user/own"], Recording.Owners.Where(path => path.StartsWith("/user/", StringComparison.Ordinal)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Nodes_work_while_the_default_dispatcher_is_blocked()
    {
        Create("""
            akka.actor.default-dispatcher { executor = fork-join-executor, fork-join-executor { parallelism-min = 1, parallelism-max = 1 } }
            akka.actor.default-dispatcher.dedicated-thread-pool.thread-count = 1
            """);
        var release = new TaskCompletionSource();
        _system.Dispatchers.DefaultGlobalDispatcher.Schedule(release.Task.Wait);
        try
        {
            await SyncAsync();
        }
        finally
        {
            release.SetResult();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_times_out_although_the_scheduler_of_the_system_stands_still()
    {
        Create(StandingScheduler);
        var settings = HhsSettings.FromConfig("hhs.objects.fetch-timeout = 100ms");
        await using var node = await HhsNode.StartInAsync(_system, settings);

        var failure = await Assert.ThrowsAnyAsync<HhsException>(() => node.OpenAsync(Model.Json.CanonicalJson.Hash(1)));

        Assert.DoesNotContain("did not answer", failure.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Nodes_work_below_an_all_for_one_guardian_and_a_warning_names_the_setting()
    {
        Create($"akka.actor.guardian-supervisor-strategy = \"{typeof(AllForOne).AssemblyQualifiedName}\"");
        var log = new LogProbe(_system);

        await SyncAsync();

        await log.Says("akka.actor.guardian-supervisor-strategy");
    }

    private void Create(string setting) => _system = ActorSystem.Create("app", ConfigurationFactory.ParseString(setting).WithFallback(LogProbe.Config));

    // One node is a top-level actor, and the other is started from its props.
    private async Task SyncAsync()
    {
        await using var ann = await HhsNode.StartInAsync(_system, new() { Listen = [new("tcp://127.0.0.1:0")] });
        var started = new TaskCompletionSource<HhsNode>(TaskCreationOptions.RunContinuationsAsynchronously);
        var receiver = _system.StartActor(Props.Create(() => new Receiver(started)));
        var child = _system.ActorOf(HhsNode.Props(new() { Peers = [ann.Address()] }, receiver));
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => child.Ask<NodeProtocol.Ready>(NodeProtocol.GetReady.Instance, Hang.Wait)));
        var bob = await started.Task;

        var counter = await ann.CounterAsync("visits");
        var copy = await bob.FollowAsync<CounterHandle>(counter.Id);
        await copy.Object.WhenHereAsync();
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => counter.IncrementAsync(1)));

        await Eventually.Holds(async () => await copy.ValueAsync() == 100, "Bob has every write");
    }

    private const string StandingScheduler = "akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"";

    private sealed class Receiver : ReceiveActor
    {
        public Receiver(TaskCompletionSource<HhsNode> started) => Receive<HhsNode>(started.TrySetResult);
    }

    private sealed class Recording(Akka.Actor.Settings settings, Config config) : MailboxType(settings, config), IProducesMessageQueue<UnboundedMessageQueue>
    {
        public static ConcurrentBag<string> Owners { get; } = [];

        public override IMessageQueue Create(IActorRef owner, ActorSystem system)
        {
            Owners.Add(owner.Path.ToStringWithoutAddress());
            return new UnboundedMessageQueue();
        }
    }

    private sealed class AllForOne : SupervisorStrategyConfigurator
    {
        public override SupervisorStrategy Create() => new AllForOneStrategy(_ => Directive.Restart);
    }
}

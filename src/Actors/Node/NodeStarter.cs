using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors;

/// <summary>Starts a node as a top-level actor, and waits until it is ready.</summary>
internal static class NodeStarter
{
    /// <summary>Starts a node in its own actor system, with an Akka setup for options that a configuration cannot express.</summary>
    public static async Task<HhsNode> StartAsync(HhsSettings settings, Config config, ActorSystemSetup setup, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        bool usesAkkaPersistence = settings.Journal.Provider == JournalProvider.AkkaPersistence;
        var defaults = usesAkkaPersistence ? AkkaPersistenceSettings.Dispatcher.WithFallback(OwnSystemConfig) : OwnSystemConfig;
        config = config.WithFallback(defaults).WithFallback(HhsSettings.Reference);
        // Pass no ActorSystemSetup unless one is needed.
        // With a setup, Akka also reads the unused app.config of .NET Framework, which delays the start by a tenth of a second.
        var system = setup == ActorSystemSetup.Empty
            ? ActorSystem.Create("hhs", config)
            : ActorSystem.Create("hhs", setup.And(BootstrapSetup.Create().WithConfig(config)));
        try
        {
            var node = await StartNodeAsync(system, settings, cancel).ConfigureAwait(false);
            node.Runtime.OwnsSystem = true;
            return node;
        }
        catch
        {
            await system.Terminate().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc cref="HhsNode.StartInAsync"/>
    public static async Task<HhsNode> StartInAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        WarnOfAllForOneGuardian(system);
        GuestSystem.Enter(system);
        await WaitForFreeNameAsync(system, cancel).ConfigureAwait(false);
        var node = await StartNodeAsync(system, settings, cancel).ConfigureAwait(false);
        ShutdownWait.Add(node.Runtime.Client);
        return node;
    }

    private static async Task<HhsNode> StartNodeAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel)
    {
        var actor = StartActor(system, settings with { StartCancellation = cancel });
        var client = NodeClient.Of(system, actor, settings);
        try
        {
            object answer = await WaitForStartAsync(client, cancel).ConfigureAwait(false);
            if (answer is Status.Failure failure) throw failure.Cause;
            return NodeRuntime.Start(client, (NodeProtocol.Ready)answer, settings);
        }
        catch
        {
            await client.StopNodeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static IActorRef StartActor(ActorSystem system, HhsSettings settings)
    {
        var props = new NodeProducer(settings, IsSupervised: false).ToProps();
        for (int number = 1; ; number++)
        {
            try
            {
                return system.StartActor(props, number == 1 ? Name : $"{Name}-{number}");
            }
            // The nodes of a cluster find each other by their common path, so only other nodes can take the next name.
            catch (InvalidActorNameException) when (!settings.Singletons.IsShared)
            {
            }
        }
    }

    // The start has no timeout, not even the app's akka.actor.ask-timeout, because an upgrade of a large store can take minutes.
    private static async Task<object> WaitForStartAsync(NodeClient client, CancellationToken cancel)
    {
        try
        {
            return await client.Node.Ask(NodeProtocol.GetReady.Instance, Timeout.InfiniteTimeSpan, cancel).WaitAsync(client.WhenStopped).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw NodeClient.StoppedException("");
        }
    }

    // The guardian keeps the name of a node that has just stopped, until it has read that news. It does so before it answers a request.
    private static Task WaitForFreeNameAsync(ActorSystem system, CancellationToken cancel)
    {
        var guardian = ((ExtendedActorSystem)system).Provider.Guardian;
        return guardian.GetSingleChild(Name).IsNobody() ? Task.CompletedTask : guardian.Ask(new Identify(null), NodeClient.ReplyTimeout, cancel);
    }

    private static void WarnOfAllForOneGuardian(ActorSystem system)
    {
        if (((ExtendedActorSystem)system).Provider.Guardian.Underlying.Props.SupervisorStrategy is not AllForOneStrategy) return;
        Logging.GetLogger(system, typeof(HhsNode)).Warning(
            "akka.actor.guardian-supervisor-strategy is all-for-one, so the failure of any top-level actor would end the node: "
            + "use a one-for-one strategy, or start the node as the child of your own actor (HhsNode.Props)");
    }

    private const string Name = "hhs";

    /// <summary>Configuration for an actor system that the node owns. It logs to standard error, and uses no processor time while idle.</summary>
    public static readonly Config OwnSystemConfig = ConfigurationFactory.ParseString(
        """
        # Standard output is the program's.
        akka.loggers = ["Hhs.Actors.StderrLogger, Hhs.Actors"]
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.log-dead-letters = off
        akka.log-dead-letters-during-shutdown = off
        akka.scheduler.implementation = "Hhs.Actors.TimerScheduler, Hhs.Actors"
        # What a tcp:// connection reads in one go; Akka's own 512 bytes make many small steps.
        akka.io.tcp.disabled-buffer-pool.buffer-size = 16384
        """);
}

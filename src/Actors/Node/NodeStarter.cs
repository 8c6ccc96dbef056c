using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors.Node;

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
        var node = await StartNodeAsync(system, settings, cancel).ConfigureAwait(false);
        node.Runtime.Client.FinishBeforeSystemEnds();
        return node;
    }

    private static async Task<HhsNode> StartNodeAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel)
    {
        if (!settings.IsOffline)
        {
            ZeroMetrics.OfCore();
            NodeFeatures.InitializeMetrics();
        }
        var actor = system.ActorOf(NodeActor.Props(settings with { StartCancellation = cancel }), "hhs");
        var client = NodeClient.Of(system, actor, settings);
        try
        {
            object answer = await actor.Ask(NodeProtocol.GetReady.Instance, cancel).ConfigureAwait(false);
            if (answer is Status.Failure failure) throw failure.Cause;
            return NodeRuntime.Start(client, (NodeProtocol.Ready)answer, settings);
        }
        catch
        {
            await client.StopNodeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Configuration for an actor system that the node owns. It logs to standard error, and uses no processor time while idle.</summary>
    public static readonly Config OwnSystemConfig = ConfigurationFactory.ParseString(
        """
        # Standard output is the program's.
        akka.loggers = ["Hhs.Actors.Telemetry.StderrLogger, Hhs.Actors"]
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.log-dead-letters = off
        akka.log-dead-letters-during-shutdown = off
        akka.scheduler.implementation = "Hhs.Actors.Node.TimerScheduler, Hhs.Actors"
        # What a tcp:// connection reads in one go; Akka's own 512 bytes make many small steps.
        akka.io.tcp.disabled-buffer-pool.buffer-size = 16384
        """);
}

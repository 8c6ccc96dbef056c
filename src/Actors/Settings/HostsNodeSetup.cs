using Akka.Actor.Setup;
using Akka.Configuration;
using Hhs.Actors.Settings;

namespace Hhs.Actors;

/// <summary>A marker that <c>WithHhs</c> adds to the app's actor system. The host's node then runs in that system instead of creating its own.</summary>
internal sealed class HostsNodeSetup : Setup
{
    /// <summary>
    /// Turns off Akka's own shutdown hook, which would stop the actor system at the shutdown signal while HTTP requests are still running.
    /// The .NET host stops the system later.
    /// </summary>
    public const string Hocon = "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off";

    public static InvalidOperationException MissingNode(string call) =>
        new($"{call}() needs services.AddHhs(...), which says how the node runs and what is injected");
}

/// <summary>A marker that <c>WithHhsCluster</c> adds to the app's actor system. The host's node then runs in that system, as a node of its cluster.</summary>
internal sealed class HostsClusterNodeSetup : Setup
{
    /// <summary>The keys of <c>hhs.cluster</c> that win over the system's HOCON.</summary>
    public required Config Overrides { get; init; }

    /// <summary>Turns the node's settings into those of a cluster node.</summary>
    public required Func<HhsSettings, HhsSettings> Join { get; init; }
}

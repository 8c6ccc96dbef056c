using Hhs.Hosting;

namespace Akka.Hosting;

/// <summary>Extension methods that run the node in the host's own Akka.NET actor system.</summary>
public static class HhsAkkaExtensions
{
    /// <summary>Runs the node of <c>services.AddHhs(...)</c> in this actor system, as the actor <c>/user/hhs</c>, instead of in a separate system.</summary>
    /// <remarks>The injected services stay the same. The node uses this system's logging, and stops with this system.</remarks>
    public static AkkaConfigurationBuilder WithHhs(this AkkaConfigurationBuilder akka) => akka
        .AddSetup(new HostsNodeSetup())
        .AddHocon(EndedByHost, HoconAddMode.Append)
        .WithActors(async (_, _, services) =>
        {
            var node = services.GetService<HostedNode>()
                ?? throw new InvalidOperationException("WithHhs() needs services.AddHhs(...), which says how the node runs and what is injected");
            await node.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        });

    // Turns off Akka's own shutdown hook, which would stop the actor system at the shutdown signal while HTTP requests are still running.
    // The .NET host stops the system later.
    private const string EndedByHost = "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off";
}

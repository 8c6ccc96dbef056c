using Hhs.Hosting;

namespace Akka.Hosting;

/// <summary>Gives a node to an actor system of the host's own.</summary>
public static class HhsAkkaExtensions
{
    /// <summary>Runs the node of <c>services.AddHhs(...)</c> in this actor system, as its actor <c>/user/hhs</c>, and not in one of its own.</summary>
    /// <remarks>What is injected stays the same. The node logs as the system does, and ends with it.</remarks>
    public static AkkaConfigurationBuilder WithHhs(this AkkaConfigurationBuilder akka) => akka
        .AddSetup(new NodeIsHere())
        .AddHocon(EndedByHost, HoconAddMode.Append)
        .WithActors(async (_, _, services) =>
        {
            var node = services.GetService<HostedNode>()
                ?? throw new InvalidOperationException("WithHhs() needs services.AddHhs(...), which says how the node runs and what is injected");
            await node.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        });

    // The system would end at the signal, under requests that are still answered. The host ends it in turn.
    private const string EndedByHost = "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off";
}

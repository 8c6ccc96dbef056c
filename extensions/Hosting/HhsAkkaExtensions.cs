using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Hosting;

namespace Akka.Hosting;

/// <summary>Extension methods that run the node in the host's own Akka.NET actor system.</summary>
public static class HhsAkkaExtensions
{
    /// <summary>Runs the node of <c>services.AddHhs(...)</c> in this actor system, as the actor <c>/user/hhs</c>, instead of in a separate system.</summary>
    /// <remarks>
    /// The injected services stay the same. The node uses this system's logging and the section <c>hhs</c> of its HOCON, and stops with this system.
    /// It is in the <see cref="ActorRegistry"/> under the key <see cref="HhsNode"/>.
    /// </remarks>
    public static AkkaConfigurationBuilder WithHhs(this AkkaConfigurationBuilder akka) => akka
        .AddSetup(new HostsNodeSetup())
        .AddHocon(HostsNodeSetup.Hocon, HoconAddMode.Append)
        .WithActors(async (_, _, services) =>
        {
            var node = services.GetService<HostedNode>() ?? throw HostsNodeSetup.MissingNode(nameof(WithHhs));
            await node.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        });
}

using System.Collections.Concurrent;
using Akka;
using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Makes the coordinated shutdown of an app's actor system wait for the pending calls of its nodes.</summary>
/// <remarks>One task serves all nodes, because Akka never removes a shutdown task, and a supervisor can start any number of nodes.</remarks>
internal sealed class ShutdownWait : IExtension
{
    private readonly ConcurrentDictionary<NodeClient, bool> _running = [];

    private ShutdownWait(CoordinatedShutdown shutdown) => shutdown.AddTask(Phase, "hhs-finish", () => WaitAsync(shutdown.Timeout(Phase)));

    /// <summary>Includes a node until it stops.</summary>
    public static void Add(NodeClient client)
    {
        var running = client.System.WithExtension<ShutdownWait, Provider>()._running;
        running[client] = true;
        client.WhenStopped.Register(() => running.TryRemove(client, out _));
    }

    // The wait ends before the phase's timeout, because an app can have that timeout abort its whole shutdown.
    private async Task<Done> WaitAsync(TimeSpan phaseTimeout)
    {
        var finished = Task.WhenAll(_running.Keys.Select(client => client.WaitForPendingCallsAsync()));
        await finished.WaitAsync(phaseTimeout * TimeoutShare).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Done.Instance;
    }

    private sealed class Provider : ExtensionIdProvider<ShutdownWait>
    {
        public override ShutdownWait CreateExtension(ExtendedActorSystem system) => new(CoordinatedShutdown.Get(system));
    }

    private const string Phase = CoordinatedShutdown.PhaseBeforeServiceUnbind;
    private const double TimeoutShare = 0.9;
}

namespace Hhs.Actors;

/// <summary>Messages to the <see cref="AnnouncerActor"/> from the nodes that it announces as one peer.</summary>
internal static class AnnouncerProtocol
{
    /// <summary>
    /// Heartbeat from a cluster node to the actor that announces the cluster to trackers.
    /// The node is announced until the actor that sent this message terminates.
    /// </summary>
    /// <param name="Addresses">The addresses at which peers can dial the node.</param>
    /// <param name="Trackers">The trackers to announce the node to, as address strings.</param>
    internal sealed record Here(IReadOnlyList<string> Addresses, IReadOnlyList<string> Trackers) : ISingletonMessage;
}

using Hhs.Actors.Singletons;

namespace Hhs.Actors.Tracker;

/// <summary>Messages to the <see cref="AnnouncerActor"/> from the nodes that it announces as one peer.</summary>
internal static class AnnouncerProtocol
{
    /// <summary>Heartbeat of a node. The node counts as running until the sender terminates.</summary>
    /// <param name="Addresses">The addresses at which peers can dial the node.</param>
    /// <param name="Trackers">The trackers to announce the node to, as address strings.</param>
    internal sealed record Here(IReadOnlyList<string> Addresses, IReadOnlyList<string> Trackers) : ISingletonMessage;
}

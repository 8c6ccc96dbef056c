namespace Hhs.Actors;

/// <summary>Events that the syncing actors of objects publish on Akka's event stream.</summary>
internal static class GossipProtocol
{
    /// <summary>Published when a peer has sent new entries, before they are validated. Use it to observe how changes spread.</summary>
    /// <param name="Object">The object's id.</param>
    /// <param name="From">The peer that sent the entries.</param>
    /// <param name="Entries">The entries, in topological order.</param>
    public sealed record Arrived(ContentHash Object, KeyId From, IReadOnlyList<Entry> Entries);
}

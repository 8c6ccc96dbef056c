using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Protocols.Relay;

namespace Hhs.Actors;

/// <summary>Gives sessions access to this node's relay. To peers that are not allowed, the node behaves as if it had no relay.</summary>
/// <param name="Actor">The node's <c>RelayDeskActor</c>, which forwards requests to the relay.</param>
/// <param name="Allowed">The key ids that may have objects hosted, or null to allow every key.</param>
/// <param name="Stopped">The topics of hosted objects that have exceeded a quota, or are not admitted. The relay writes them, and sessions read them.</param>
internal sealed record RelayAccess(IActorRef Actor, ImmutableHashSet<KeyId>? Allowed, ConcurrentDictionary<string, RelayLimit> Stopped)
{
    /// <inheritdoc cref="Hhs.Actors.Relay.RelaySettings.ServeAll"/>
    public bool ServesAll { get; init; }

    public bool Admits(KeyId key) => Allowed is null || Allowed.Contains(key);
}

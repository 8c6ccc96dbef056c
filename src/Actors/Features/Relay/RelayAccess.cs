using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Model.Identity;

namespace Hhs.Actors.Mesh;

/// <summary>Access of peers to this node's relay. For those that have none it is as if there were no relay.</summary>
/// <param name="Actor">The relay.</param>
/// <param name="Allowed">Key ids that may have objects hosted; null for all.</param>
/// <param name="Stopped">Topics of hosted objects that have grown too large. The relay's desk writes them, and sessions read them.</param>
internal sealed record RelayAccess(IActorRef Actor, ImmutableHashSet<KeyId>? Allowed, ConcurrentDictionary<string, bool> Stopped)
{
    public bool Admits(KeyId key) => Allowed is null || Allowed.Contains(key);
}

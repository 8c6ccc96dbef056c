using Hhs.Model.Identity;

namespace Hhs.Protocols.Swarm;

/// <summary>Somebody who may be reached for a topic: a key and one address, as a tracker or a static list names them.</summary>
public readonly record struct SwarmCandidate(KeyId KeyId, string Address)
{
    /// <summary>The first part of the path at which a neighbour is called. The last part changes every few minutes.</summary>
    internal const string KnockPath = "near";

    /// <summary>Whether this is the same neighbour at the same place, with another knock.</summary>
    internal bool Renews(SwarmCandidate other)
    {
        int path = Address.IndexOf($"/{KnockPath}/", StringComparison.Ordinal);
        return path > 0 && other.KeyId == KeyId && other.Address.StartsWith(Address[..(path + KnockPath.Length + 2)], StringComparison.Ordinal);
    }
}

namespace Hhs.Protocols.Swarm;

/// <summary>A peer that may be dialled to sync an object: a key id and one address. It comes from a source such as a tracker or a static list.</summary>
public readonly record struct SwarmCandidate(KeyId KeyId, string Address)
{
    /// <summary>
    /// The first path segment of an address from local network discovery, as in <c>ws://host:port/near/TOKEN</c>. The token changes every few minutes.
    /// </summary>
    internal const string KnockPath = "near";

    /// <summary>Returns true if both candidates are the same node at the same local network address, ignoring the token at the end of the path.</summary>
    internal bool Renews(SwarmCandidate other)
    {
        int path = Address.IndexOf($"/{KnockPath}/", StringComparison.Ordinal);
        return path > 0 && other.KeyId == KeyId && other.Address.StartsWith(Address[..(path + KnockPath.Length + 2)], StringComparison.Ordinal);
    }
}

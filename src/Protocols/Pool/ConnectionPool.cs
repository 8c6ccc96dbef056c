namespace Hhs.Protocols;

/// <summary>An authenticated connection in a <see cref="ConnectionPool"/>.</summary>
/// <param name="Peer">The id of the connection.</param>
/// <param name="KeyId">The key id that the peer proved in the handshake.</param>
/// <param name="Instance">The instance id of the remote node. Null for the TypeScript version, which sends none.</param>
/// <param name="Dialled">The address that this node dialled, or null for an inbound connection.</param>
/// <param name="At">The time at which the connection was opened.</param>
internal sealed record PooledConnection(PeerId Peer, KeyId KeyId, NodeInstance? Instance, string? Dialled, TimeSpan At)
{
    /// <summary>Whether the connection runs through a blind relay, which only forwards encrypted traffic. Both ends prefer a direct connection.</summary>
    internal bool IsRelayed { get; init; }
}

/// <summary>The decision of a <see cref="ConnectionPool"/> about a new connection.</summary>
internal closed record PoolVerdict
{
    /// <summary>The new connection is accepted. If <paramref name="Replaces"/> is set, close that connection and request its topics on the new one.</summary>
    public sealed record Kept(PeerId? Replaces) : PoolVerdict;

    /// <summary>Close the new connection, and use the existing connection <paramref name="Instead"/> in both directions.</summary>
    public sealed record Duplicate(PeerId Instead) : PoolVerdict;

    /// <summary>Close the new connection for the given reason.</summary>
    public sealed record Refused(Reject Why) : PoolVerdict;
}

/// <summary>Pool of a node's authenticated connections. It keeps one connection per remote node, regardless of which side dialled.</summary>
/// <remarks>
/// <para>Two nodes that dial each other at the same time briefly have two connections. Both keep the connection dialled by the node with
/// the smaller (key id, instance). Age cannot decide this case, because the two ends may see the connections in different orders.</para>
/// <para>A connection that arrives much later wins, because the side that dialled it must have lost the older connection.
/// If one side dialled both connections, that side decides and the other side waits.
/// A direct connection replaces a connection through a blind relay, but never the reverse.</para>
/// </remarks>
/// <param name="self">The key id of this node.</param>
/// <param name="instance">The instance id of this node.</param>
/// <param name="perKeyMax">The maximum number of connections per key id. Several devices may share a key.</param>
internal sealed class ConnectionPool(KeyId self, NodeInstance instance, int perKeyMax)
{
    private readonly Dictionary<PeerId, PooledConnection> _connections = [];
    private readonly Dictionary<KeyId, List<PooledConnection>> _byKey = [];
    private readonly HashSet<KeyId> _blocked = [];

    /// <summary>All connections in the pool.</summary>
    public IReadOnlyCollection<PooledConnection> Connections => _connections.Values;

    /// <summary>The key ids whose connections are refused.</summary>
    public IReadOnlySet<KeyId> Blocked => _blocked;

    /// <summary>Returns the connections to a key id, oldest first.</summary>
    public IReadOnlyList<PooledConnection> Of(KeyId key) => _byKey.TryGetValue(key, out var all) ? all : [];

    /// <summary>Blocks a key id. Returns its existing connections, which the caller must close.</summary>
    public IReadOnlyList<PooledConnection> Block(KeyId key)
    {
        _blocked.Add(key);
        return [.. Of(key)];
    }

    /// <summary>Accepts connections of a blocked key id again.</summary>
    public void Unblock(KeyId key) => _blocked.Remove(key);

    /// <summary>Decides whether to keep a new connection, and adds it to the pool if so.</summary>
    public PoolVerdict Admit(PooledConnection made)
    {
        if (_blocked.Contains(made.KeyId)) return new PoolVerdict.Refused(BlockedReason);
        if (IsSelf(made.KeyId, made.Instance)) return new PoolVerdict.Refused(SelfReason);
        var others = Of(made.KeyId);
        // The new connection can duplicate both an inbound and an outbound connection. Compare it with the outbound one.
        // Replacing the inbound one could leave two outbound connections, and neither side would close them.
        if (others.Where(other => IsDuplicate(other, made)).OrderBy(other => other.Dialled is null).FirstOrDefault() is { } same)
        {
            if (!PrefersNew(same, made)) return new PoolVerdict.Duplicate(same.Peer);
            Remove(same.Peer);
            Add(made);
            return new PoolVerdict.Kept(same.Peer);
        }
        if (others.Count >= perKeyMax)
            return new PoolVerdict.Refused(new(RejectCode.OverLimit, $"there are {others.Count} connections under this key already"));
        Add(made);
        return new PoolVerdict.Kept(null);
    }

    /// <summary>Returns true if the remote end is this running node. The key alone is not enough, because another device may share it.</summary>
    internal bool IsSelf(KeyId key, NodeInstance? node) => key == self && node == instance;

    /// <summary>Removes a closed connection from the pool.</summary>
    public void Remove(PeerId peer)
    {
        if (!_connections.Remove(peer, out var removed)) return;
        var all = _byKey[removed.KeyId];
        all.Remove(removed);
        if (all.Count == 0) _byKey.Remove(removed.KeyId);
    }

    private void Add(PooledConnection connection)
    {
        _connections.Add(connection.Peer, connection);
        if (_byKey.TryGetValue(connection.KeyId, out var all)) all.Add(connection);
        else _byKey.Add(connection.KeyId, [connection]);
    }

    // Returns true if this node must close one of two connections, because both lead to the same node.
    // Two inbound connections are left to the remote node, which dialled them. A TypeScript peer sends no instance id.
    // Its connections are duplicates only if this node dialled the same address twice.
    private static bool IsDuplicate(PooledConnection one, PooledConnection other)
    {
        bool hasOriginal = one.Instance is null || other.Instance is null;
        if (hasOriginal) return one.Dialled is not null && one.Dialled == other.Dialled;
        bool areBothInbound = one.Dialled is null && other.Dialled is null;
        return one.Instance == other.Instance && !areBothInbound;
    }

    private bool PrefersNew(PooledConnection old, PooledConnection candidate)
    {
        if (old.IsRelayed != candidate.IsRelayed) return old.IsRelayed;
        if (old.Dialled is not null && candidate.Dialled is not null) return false;   // This node dialled both connections, so keep the older one.
        if (candidate.At - old.At >= SimultaneousWithin) return true;
        bool isLocalSmaller = Compare(self, instance, candidate.KeyId, candidate.Instance!.Value) < 0;
        bool isOutbound = candidate.Dialled is not null;
        return isLocalSmaller == isOutbound;
    }

    private static int Compare(KeyId key, NodeInstance node, KeyId otherKey, NodeInstance otherNode)
    {
        int byKey = key.Hash.CompareTo(otherKey.Hash);
        return byKey != 0 ? byKey : node.CompareTo(otherNode);
    }

    internal static readonly Reject BlockedReason = new(RejectCode.Declined, "the peer is blocked here");

    internal static readonly Reject SelfReason = new(RejectCode.Declined, "this is the node itself");

    /// <summary>Two connections opened within this interval count as both sides dialling each other at the same time.</summary>
    public static readonly TimeSpan SimultaneousWithin = TimeSpan.FromSeconds(10);
}

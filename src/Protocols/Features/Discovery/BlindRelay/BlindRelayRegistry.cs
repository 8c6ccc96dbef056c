using Hhs.Protocols.Doors;

namespace Hhs.Protocols;

/// <summary>The reason why a blind relay refuses a call. The values are HTTP status codes.</summary>
internal enum CallRefusal
{
    /// <summary>No node is registered at the called address.</summary>
    Nobody = 404,
    /// <summary>The caller's network has exceeded its rate limit, or too many callers are waiting for the node.</summary>
    TooManyCalls = 429,
    /// <summary>The relay or the called node has reached its limit of relayed connections.</summary>
    TooManyPassed = 503,
}

/// <summary>Registry of a blind relay: the registered nodes and their doors (relay addresses), the pending calls, and the connection counts.</summary>
/// <typeparam name="TNode">The type of the connection to a registered node.</typeparam>
/// <param name="settings">The limits.</param>
/// <param name="random">The random source for tickets.</param>
internal sealed class BlindRelayRegistry<TNode>(DoorSettings settings, IRandomSource random) where TNode : class
{
    private readonly Dictionary<string, DoorRegistration> _doors = new(StringComparer.Ordinal);
    private readonly Dictionary<TNode, DoorRegistration> _nodes = [];
    private readonly Dictionary<KeyId, int> _keys = [];
    private readonly Dictionary<string, DoorRegistration> _pendingCalls = new(StringComparer.Ordinal);   // The key is the ticket of a pending call.
    private readonly ConnectionPlaces<TNode> _slots = new(settings.NodesMax, settings.NodesPerNetworkMax);
    private readonly RequestQuota<string> _calls = new(settings.CallsPerMinuteMax, TimeSpan.FromMinutes(1));
    // The rate limit for calls to addresses at which no node is registered. It is separate from the normal limit.
    // Otherwise a network that keeps calling offline peers would use up its quota, and could not reach a peer that is online.
    private readonly RequestQuota<string> _misses = new(settings.CallsPerMinuteMax, TimeSpan.FromMinutes(1));
    private int _relayedCount;

    /// <summary>The number of registered nodes.</summary>
    public int Nodes => _nodes.Count;

    /// <summary>The number of connections being relayed.</summary>
    public int RelayedCount => _relayedCount;

    /// <summary>Registers a node to receive the calls to a door (a relay address).</summary>
    /// <param name="node">The connection to the node.</param>
    /// <param name="key">The key id that the node has proved.</param>
    /// <param name="network">The network from which the node connects.</param>
    /// <param name="door">The name of the door.</param>
    /// <param name="evicted">The nodes that this registration has evicted.</param>
    /// <returns>The reason for a refusal, or null if the node is registered.</returns>
    public string? Register(TNode node, KeyId key, string network, string door, out IReadOnlyList<TNode> evicted)
    {
        var evictedNodes = new List<TNode>();
        evicted = evictedNodes;
        if (_nodes.TryGetValue(node, out var existing)) return existing.Door == door ? null : "it stands at another door already";
        // If the address is already registered, evict the earlier node.
        // This happens when several devices share a key and a secret, and the device that registered last then receives the calls.
        if (_doors.TryGetValue(door, out var before)) Unregister(before.Node, evictedNodes);
        if (_keys.GetValueOrDefault(key) >= settings.NodesPerKeyMax) return "too many nodes with this key stand by";
        if (_slots.RefusalFor(network) is not null) return "too many nodes of this network stand by";
        if (_slots.Enter(node, network, network) is { } evictedNode) Unregister(evictedNode, evictedNodes);
        _doors[door] = _nodes[node] = new(node, key, door);
        _keys[key] = _keys.GetValueOrDefault(key) + 1;
        return null;
    }

    /// <summary>Unregisters a node. Its relayed connections stay open.</summary>
    public void Unregister(TNode node)
    {
        if (!_nodes.Remove(node, out var registration)) return;
        _slots.Leave(node);
        _doors.Remove(registration.Door);
        if (--_keys[registration.Key] == 0) _keys.Remove(registration.Key);
    }

    /// <summary>
    /// Starts an incoming connection (a call) to the relay address named <paramref name="door"/>.
    /// Returns the node to notify and a one-time ticket. If the call is refused, returns null and sets <paramref name="why"/>.
    /// </summary>
    public (TNode Node, string Ticket)? Call(string door, string network, TimeSpan now, out CallRefusal why)
    {
        why = CallRefusal.TooManyCalls;
        if (!_doors.TryGetValue(door, out var registration))
        {
            if (_misses.TryTake(network, now)) why = CallRefusal.Nobody;
            return null;
        }
        if (!_calls.TryTake(network, now)) return null;
        if (registration.PendingCalls >= settings.WaitingMax) return null;
        why = CallRefusal.TooManyPassed;
        // A pending call counts too, because its answer cannot be refused.
        if (_relayedCount + _pendingCalls.Count >= settings.PassedMax) return null;
        if (registration.RelayedCount + registration.PendingCalls >= settings.PassedPerNodeMax) return null;
        string ticket = RelayedAddress.NewTicket(random);
        registration.PendingCalls++;
        _pendingCalls.Add(ticket, registration);
        return (registration.Node, ticket);
    }

    /// <summary>
    /// Accepts a call, which then counts as a connection. Returns a token for <see cref="EndConnection"/>, or null if no call has that ticket.
    /// </summary>
    public object? Answer(string ticket)
    {
        if (!CancelCall(ticket, out var registration)) return null;
        registration.RelayedCount++;
        _relayedCount++;
        return registration;
    }

    /// <summary>Cancels a pending call, because the caller has stopped waiting.</summary>
    public void CancelCall(string ticket) => CancelCall(ticket, out _);

    /// <summary>Records that a relayed connection has ended.</summary>
    /// <param name="token">The token that <see cref="Answer"/> returned.</param>
    public void EndConnection(object token)
    {
        ((DoorRegistration)token).RelayedCount--;
        _relayedCount--;
    }

    private bool CancelCall(string ticket, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out DoorRegistration? registration)
    {
        if (!_pendingCalls.Remove(ticket, out registration)) return false;
        registration.PendingCalls--;
        return true;
    }

    private void Unregister(TNode node, List<TNode> evictedNodes)
    {
        Unregister(node);
        evictedNodes.Add(node);
    }

    private sealed class DoorRegistration(TNode node, KeyId key, string door)
    {
        public TNode Node => node;
        public KeyId Key => key;
        public string Door => door;
        public int PendingCalls { get; set; }
        public int RelayedCount { get; set; }
    }
}

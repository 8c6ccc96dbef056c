using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols.Doors;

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
internal sealed class BlindRelayBook<TNode>(DoorSettings settings, IRandomSource random) where TNode : class
{
    private readonly Dictionary<string, Place> _doors = new(StringComparer.Ordinal);
    private readonly Dictionary<TNode, Place> _nodes = [];
    private readonly Dictionary<KeyId, int> _keys = [];
    private readonly Dictionary<string, Place> _waiting = new(StringComparer.Ordinal);   // The key is the ticket of a pending call.
    private readonly ConnectionPlaces<TNode> _places = new(settings.NodesMax, settings.NodesPerNetworkMax);
    private readonly RequestQuota<string> _calls = new(settings.CallsPerMinuteMax, TimeSpan.FromMinutes(1));
    // Calls to absent nodes have their own quota, so that a network that keeps calling offline peers can still reach a peer that is back.
    private readonly RequestQuota<string> _misses = new(settings.CallsPerMinuteMax, TimeSpan.FromMinutes(1));
    private int _passed;

    /// <summary>The number of registered nodes.</summary>
    public int Nodes => _nodes.Count;

    /// <summary>The number of connections being relayed.</summary>
    public int Passed => _passed;

    /// <summary>Registers a node to receive the calls to a door (a relay address).</summary>
    /// <param name="node">The connection to the node.</param>
    /// <param name="key">The key id that the node has proved.</param>
    /// <param name="network">The network from which the node connects.</param>
    /// <param name="door">The name of the door.</param>
    /// <param name="gone">The nodes that this registration has evicted.</param>
    /// <returns>The reason for a refusal, or null if the node is registered.</returns>
    public string? Stand(TNode node, KeyId key, string network, string door, out IReadOnlyList<TNode> gone)
    {
        var losers = new List<TNode>();
        gone = losers;
        if (_nodes.TryGetValue(node, out var at)) return at.Door == door ? null : "it stands at another door already";
        // If several devices share a key and a secret, the device that registered last receives the calls.
        if (_doors.TryGetValue(door, out var before)) Leave(before.Node, losers);
        if (_keys.GetValueOrDefault(key) >= settings.NodesPerKeyMax) return "too many nodes with this key stand by";
        if (_places.RefusalFor(network) is not null) return "too many nodes of this network stand by";
        if (_places.Enter(node, network, network) is { } loser) Leave(loser, losers);
        _doors[door] = _nodes[node] = new(node, key, door);
        _keys[key] = _keys.GetValueOrDefault(key) + 1;
        return null;
    }

    /// <summary>Unregisters a node. Its relayed connections stay open.</summary>
    public void Leave(TNode node)
    {
        if (!_nodes.Remove(node, out var place)) return;
        _places.Leave(node);
        _doors.Remove(place.Door);
        if (--_keys[place.Key] == 0) _keys.Remove(place.Key);
    }

    /// <summary>Starts a call to a door. Returns the node to notify and the call's ticket, or null and the reason if the call is refused.</summary>
    public (TNode Node, string Ticket)? Call(string door, string network, TimeSpan now, out CallRefusal why)
    {
        why = CallRefusal.TooManyCalls;
        if (!_doors.TryGetValue(door, out var place))
        {
            if (_misses.TryTake(network, now)) why = CallRefusal.Nobody;
            return null;
        }
        if (!_calls.TryTake(network, now)) return null;
        if (place.Waiting >= settings.WaitingMax) return null;
        why = CallRefusal.TooManyPassed;
        if (_passed >= settings.PassedMax || place.Passed >= settings.PassedPerNodeMax) return null;
        string ticket = RelayedAddress.NewTicket(random);
        place.Waiting++;
        _waiting.Add(ticket, place);
        return (place.Node, ticket);
    }

    /// <summary>Accepts a call, which then counts as a connection. Returns a token for <see cref="Hung"/>, or null if no call has that ticket.</summary>
    public object? Answer(string ticket)
    {
        if (!GiveUp(ticket, out var place)) return null;
        place.Passed++;
        _passed++;
        return place;
    }

    /// <summary>Cancels a pending call, because the caller has stopped waiting.</summary>
    public void GiveUp(string ticket) => GiveUp(ticket, out _);

    /// <summary>Records that a relayed connection has ended.</summary>
    /// <param name="answered">The token that <see cref="Answer"/> returned.</param>
    public void Hung(object answered)
    {
        ((Place)answered).Passed--;
        _passed--;
    }

    private bool GiveUp(string ticket, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Place? place)
    {
        if (!_waiting.Remove(ticket, out place)) return false;
        place.Waiting--;
        return true;
    }

    private void Leave(TNode node, List<TNode> losers)
    {
        Leave(node);
        losers.Add(node);
    }

    private sealed class Place(TNode node, KeyId key, string door)
    {
        public TNode Node => node;
        public KeyId Key => key;
        public string Door => door;
        public int Waiting { get; set; }
        public int Passed { get; set; }
    }
}

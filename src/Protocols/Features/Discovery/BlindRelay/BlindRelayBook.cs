using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Tracker;

namespace Hhs.Protocols.Doors;

/// <summary>Reason why a caller does not get through, as the status of an HTTP response.</summary>
internal enum CallRefusal
{
    /// <summary>Nobody stands there.</summary>
    Nobody = 404,
    /// <summary>Too many call.</summary>
    TooManyCalls = 429,
    /// <summary>Too many are connected.</summary>
    TooManyPassed = 503,
}

/// <summary>Book of a relay's doors: who stands by where, who waits there, and how many are connected.</summary>
/// <typeparam name="TNode">Connection to a node that stands by.</typeparam>
/// <param name="settings">Bounds.</param>
/// <param name="random">Randomness for tickets.</param>
internal sealed class BlindRelayBook<TNode>(DoorSettings settings, IRandomSource random) where TNode : class
{
    private readonly Dictionary<string, Place> _doors = new(StringComparer.Ordinal);
    private readonly Dictionary<TNode, Place> _nodes = [];
    private readonly Dictionary<KeyId, int> _keys = [];
    private readonly Dictionary<string, Place> _waiting = new(StringComparer.Ordinal);   // by the tickets of the calls
    private readonly ConnectionPlaces<TNode> _places = new(settings.NodesMax, settings.NodesPerNetworkMax);
    private readonly RequestQuota<string> _calls = new(settings.CallsPerMinuteMax, TimeSpan.FromMinutes(1));
    // Counted apart: a home that calls friends who are away must get through to one who is back.
    private readonly RequestQuota<string> _misses = new(settings.CallsPerMinuteMax, TimeSpan.FromMinutes(1));
    private int _passed;

    /// <summary>Nodes that stand by.</summary>
    public int Nodes => _nodes.Count;

    /// <summary>Connections that are passed on.</summary>
    public int Passed => _passed;

    /// <summary>Has a node stand at a door.</summary>
    /// <param name="node">The node.</param>
    /// <param name="key">The key that it has proved.</param>
    /// <param name="network">Where it comes from.</param>
    /// <param name="door">The name of the door.</param>
    /// <param name="gone">Who has lost his place for it.</param>
    /// <returns>Why it cannot; null if it stands there now.</returns>
    public string? Stand(TNode node, KeyId key, string network, string door, out IReadOnlyList<TNode> gone)
    {
        var losers = new List<TNode>();
        gone = losers;
        if (_nodes.TryGetValue(node, out var at)) return at.Door == door ? null : "it stands at another door already";
        // Of devices that share key and secret the last to come is called.
        if (_doors.TryGetValue(door, out var before)) Leave(before.Node, losers);
        if (_keys.GetValueOrDefault(key) >= settings.NodesPerKeyMax) return "too many nodes with this key stand by";
        if (_places.RefusalFor(network) is not null) return "too many nodes of this network stand by";
        if (_places.Enter(node, network, network) is { } loser) Leave(loser, losers);
        _doors[door] = _nodes[node] = new(node, key, door);
        _keys[key] = _keys.GetValueOrDefault(key) + 1;
        return null;
    }

    /// <summary>A node stands by no more. Who is connected to it stays so.</summary>
    public void Leave(TNode node)
    {
        if (!_nodes.Remove(node, out var place)) return;
        _places.Leave(node);
        _doors.Remove(place.Door);
        if (--_keys[place.Key] == 0) _keys.Remove(place.Key);
    }

    /// <summary>Somebody calls at a door: answers whom to tell, and the ticket for that; or why not.</summary>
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

    /// <summary>The node answers a call, and counts as connected until <see cref="Hung"/>; null if nobody waits with that ticket.</summary>
    public object? Answer(string ticket)
    {
        if (!GiveUp(ticket, out var place)) return null;
        place.Passed++;
        _passed++;
        return place;
    }

    /// <summary>The caller waits no more.</summary>
    public void GiveUp(string ticket) => GiveUp(ticket, out _);

    /// <summary>A connection is over.</summary>
    /// <param name="answered">What <see cref="Answer"/> gave.</param>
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

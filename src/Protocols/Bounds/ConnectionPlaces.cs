namespace Hhs.Protocols;

/// <summary>Limits the connections to a tracker (a server for finding peers), and chooses a connection to evict when the limit is reached.</summary>
/// <remarks>
/// An attacker could fill all slots cheaply with connections that never send a request. So only such idle connections are evicted.
/// A new connection evicts the oldest idle connection of the network that has the most idle connections.
/// An honest client sends its request before an attacker can cycle through all slots, however many addresses the attacker uses.
/// </remarks>
/// <typeparam name="T">The type of a connection.</typeparam>
/// <param name="max">The maximum number of connections.</param>
/// <param name="perHostMax">The maximum number of connections from one host.</param>
internal sealed class ConnectionPlaces<T>(int max, int perHostMax) where T : class
{
    private readonly Dictionary<T, Slot> _all = [];
    private readonly Dictionary<string, int> _hosts = new(StringComparer.Ordinal);
    // The connections that have not sent their request yet, grouped by source network, oldest first.
    private readonly Dictionary<string, LinkedList<T>> _unfinished = new(StringComparer.Ordinal);
    private long _serial;

    /// <summary>The number of connections that have a slot.</summary>
    public int Count => _all.Count;

    /// <summary>Returns the reason why the host cannot open another connection, or null if it can.</summary>
    public string? RefusalFor(string host) =>
        _hosts.GetValueOrDefault(host) >= perHostMax ? "too many connections of one address"
        : _all.Count >= max && _unfinished.Count == 0 ? "too many connections"
        : null;

    /// <summary>Gives a slot to a connection. Returns the evicted connection, which the caller must close, or null if none was evicted.</summary>
    /// <param name="connection">The new connection.</param>
    /// <param name="host">The remote host. Check it with <see cref="RefusalFor"/> first.</param>
    /// <param name="network">The network that the host belongs to.</param>
    /// <exception cref="InvalidOperationException">No slot is available for the host.</exception>
    public T? Enter(T connection, string host, string network)
    {
        if (RefusalFor(host) is { } why) throw new InvalidOperationException(why);
        var evicted = _all.Count >= max ? ChooseEvicted() : null;
        if (evicted is not null) Leave(evicted);
        if (!_unfinished.TryGetValue(network, out var waiting)) _unfinished.Add(network, waiting = new());
        _all.Add(connection, new(host, network, ++_serial, waiting.AddLast(connection)));
        _hosts[host] = _hosts.GetValueOrDefault(host) + 1;
        return evicted;
    }

    /// <summary>Records that the connection has sent its request. The connection can no longer be evicted.</summary>
    public void Finished(T connection)
    {
        if (!_all.TryGetValue(connection, out var slot) || slot.Unfinished is null) return;
        RemoveUnfinished(slot);
        _all[connection] = slot with { Unfinished = null };
    }

    /// <summary>Frees the slot of a closed connection. Does nothing if the connection was already evicted.</summary>
    public void Leave(T connection)
    {
        if (!_all.Remove(connection, out var slot)) return;
        if (slot.Unfinished is not null) RemoveUnfinished(slot);
        if (_hosts[slot.Host] == 1) _hosts.Remove(slot.Host);
        else _hosts[slot.Host]--;
    }

    // Chooses among the connections that have not sent a request yet.
    // It finds the network that has the most of them, and returns that network's oldest one. If networks tie, the oldest connection wins.
    private T ChooseEvicted()
    {
        var networks = _unfinished.Values.OrderByDescending(waiting => waiting.Count).ThenBy(waiting => _all[waiting.First!.Value].Serial);
        return networks.First().First!.Value;
    }

    private void RemoveUnfinished(Slot slot)
    {
        var waiting = _unfinished[slot.Network];
        waiting.Remove(slot.Unfinished!);
        if (waiting.Count == 0) _unfinished.Remove(slot.Network);
    }

    private sealed record Slot(string Host, string Network, long Serial, LinkedListNode<T>? Unfinished);
}

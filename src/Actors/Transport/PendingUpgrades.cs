using Hhs.Actors.Transport;
using Microsoft.AspNetCore.Connections;

namespace Hhs.Actors;

/// <summary>Queue of connections that have not been upgraded to a WebSocket yet. When the queue is full, the oldest connection is aborted.</summary>
/// <remarks>
/// These connections are limited separately from established WebSockets.
/// So an attacker who opens many idle connections cannot use up the limit for real peers, and newer connections soon push the idle ones out
/// of the queue. This class is thread-safe.
/// </remarks>
/// <param name="max">The maximum number of waiting connections.</param>
internal sealed class PendingUpgrades(int max)
{
    private readonly LinkedList<ConnectionContext> _waiting = new();   // The oldest connection is first.
    private readonly Lock _lock = new();

    /// <summary>
    /// Returns the queue size for a listener. The size is at least the listener's connection limit, because all clients may connect at once.
    /// </summary>
    public static int MaxFor(ConnectionLimits limits) => Math.Max(16, limits.InboundMax);

    /// <summary>Adds a new connection. Call <see cref="Leave"/> with the result later.</summary>
    public LinkedListNode<ConnectionContext> Enter(ConnectionContext connection)
    {
        ConnectionContext? oldest = null;
        LinkedListNode<ConnectionContext> node;
        lock (_lock)
        {
            if (_waiting.Count >= max)
            {
                oldest = _waiting.First!.Value;
                _waiting.RemoveFirst();
            }
            node = _waiting.AddLast(connection);
        }
        oldest?.Abort();
        return node;
    }

    /// <summary>Removes a connection that was upgraded or has ended. May be called more than once.</summary>
    public void Leave(LinkedListNode<ConnectionContext> node)
    {
        lock (_lock) if (node.List is not null) _waiting.Remove(node);
    }
}

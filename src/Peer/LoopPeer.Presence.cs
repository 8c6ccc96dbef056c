using Hhs.Actors.Node;
using Hhs.Protocols.Presence;

namespace Hhs.Peer;

internal sealed partial class LoopPeer
{
    private readonly CancellationTokenSource _closed = new();

    /// <summary>Cancelled when the disposal begins.</summary>
    public CancellationToken Closing => _closed.Token;

    /// <summary>The presence of each page that listens to it, by the page's first session. On the event loop.</summary>
    public Dictionary<string, ObjectPresence> PresenceOfPages => field ??= new(StringComparer.Ordinal);

    // Each page says its own.
    string? IPresenceHost.OwnName => null;

    CancellationToken[] IPresenceHost.PresenceEnds => [_closed.Token];

    void IPresenceHost.RequirePresence()
    {
        if (_closed.IsCancellationRequested) throw ClosedError();
    }

    void IPresenceHost.Tell(PresenceRequest request) => Loop.Post(() => _connections.UsePresence().Asked(request));
}

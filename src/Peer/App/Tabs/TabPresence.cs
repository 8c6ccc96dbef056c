using Hhs.Protocols;
using Hhs.Replicas;
using static Hhs.Protocols.PresenceRequest;

namespace Hhs.Peer;

/// <summary>Remembers the app's presence and its watchers, and passes them to the peer of each turn. A paused tab is not present, and sees nobody.</summary>
internal sealed class TabPresence
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(ContentHash Object, IPresenceWatcher), Watch> _watches = [];
    private readonly Dictionary<(ContentHash Object, PresenceSession), Publish> _values = [];
    private IPresenceHost? _peer;

    public void Post(PresenceRequest request)
    {
        lock (_lock)
        {
            Remember(request);
            _peer?.Post(request);
        }
    }

    public void OnTurnStarted(TabTurn turn)
    {
        lock (_lock)
        {
            _peer = turn.Peer;
            foreach (var watch in _watches.Values) _peer.Post(watch);
            foreach (var value in _values.Values) _peer.Post(value);
        }
        turn.Peer.Ended.Register(OnTurnEnded);
    }

    private void OnTurnEnded()
    {
        lock (_lock)
        {
            _peer = null;
            foreach (var watch in _watches.Values) watch.Watcher.Show([]);
        }
    }

    private void Remember(PresenceRequest request)
    {
        switch (request)
        {
            case Watch watch: _watches[(watch.Object, watch.Watcher)] = watch; break;
            case Unwatch end: _watches.Remove((end.Object, end.Watcher)); break;
            case Publish value: _values[(value.Object, value.Speaker)] = value; break;
            case Leave end: _values.Remove((end.Object, end.Speaker)); break;
            case Rekey(var id, var keys):
                foreach (var key in _watches.Keys.Where(key => key.Object == id).ToArray()) _watches[key] = _watches[key] with { Keys = keys };
                foreach (var key in _values.Keys.Where(key => key.Object == id).ToArray()) _values[key] = _values[key] with { Keys = keys };
                break;
        }
    }
}

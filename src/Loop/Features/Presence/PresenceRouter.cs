using Hhs.Protocols;
using static Hhs.Protocols.PresenceRequest;

namespace Hhs.Loop;

/// <summary>Keeps presence working when the app's server replaces a collection's object, while the app's handles keep the old id.</summary>
/// <param name="resolve">Returns the id of the object that has taken the place of an object, or else the same id.</param>
/// <param name="send">Passes a request to the presence machine.</param>
internal sealed class PresenceRouter(Func<ContentHash, ContentHash> resolve, Action<PresenceRequest> send)
{
    // The requests in effect, as they were sent. The keys have the ids that the app uses.
    private readonly Dictionary<(ContentHash, IPresenceWatcher), Watch> _watches = [];
    private readonly Dictionary<(ContentHash, PresenceSession), Publish> _values = [];

    public void Route(PresenceRequest request) => send(request switch
    {
        Watch watch => _watches[(watch.Object, watch.Watcher)] = watch with { Object = resolve(watch.Object) },
        Publish value => _values[(value.Object, value.Speaker)] = value with { Object = resolve(value.Object) },
        Unwatch end when _watches.Remove((end.Object, end.Watcher), out var sent) => end with { Object = sent.Object },
        Leave end when _values.Remove((end.Object, end.Speaker), out var sent) => end with { Object = sent.Object },
        _ => request,
    });

    /// <summary>Moves the watchers and the published values of replaced objects to their successors.</summary>
    public void FollowMoves()
    {
        foreach (var ((id, watcher), sent) in _watches.ToList())
        {
            if (resolve(id) == sent.Object) continue;
            Route(new Unwatch(id, watcher));
            Route(sent with { Object = id });
        }
        foreach (var ((id, speaker), sent) in _values.ToList())
        {
            if (resolve(id) == sent.Object) continue;
            Route(new Leave(id, speaker));
            Route(sent with { Object = id });
        }
    }
}

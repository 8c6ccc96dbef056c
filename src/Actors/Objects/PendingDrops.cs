using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Tracks the objects that are being deleted, with the callers that wait for each deletion and the messages that are held until it ends.</summary>
internal sealed class PendingDrops
{
    private readonly Dictionary<ContentHash, (List<IActorRef> Askers, List<(object Message, IActorRef Sender)> Held)> _all = [];

    public bool Contains(ContentHash id) => _all.ContainsKey(id);

    /// <summary>Adds a waiting caller. Returns true if the deletion must be started, or false if it is already in progress.</summary>
    public bool Begin(ContentHash id, IActorRef caller)
    {
        bool isFirst = !_all.TryGetValue(id, out var dropping);
        if (isFirst) _all.Add(id, dropping = ([], []));
        dropping.Askers.Add(caller);
        return isFirst;
    }

    /// <summary>
    /// If the object is being deleted, keeps the message until the deletion ends and returns true. Otherwise returns false.
    /// Use it for messages that would activate the object.
    /// </summary>
    public bool TryHold(ContentHash id, object message, IActorRef sender)
    {
        if (!_all.TryGetValue(id, out var dropping)) return false;
        dropping.Held.Add((message, sender));
        return true;
    }

    public (IReadOnlyList<IActorRef> Askers, IReadOnlyList<(object Message, IActorRef Sender)> Held) End(ContentHash id) =>
        _all.Remove(id, out var dropping) ? dropping : ([], []);
}

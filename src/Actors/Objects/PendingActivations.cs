namespace Hhs.Actors;

/// <summary>The objects that peers need, and that wait because too many objects are active. An object counts once, however many peers need it.</summary>
internal sealed class PendingActivations
{
    private readonly Queue<ContentHash> _requested = new(), _others = new();
    private readonly Dictionary<ContentHash, bool> _isRequested = [];

    public int Count => _isRequested.Count;

    public void Add(ContentHash id, WakeCause cause)
    {
        bool isRequest = cause == WakeCause.Asked;
        if (_isRequested.TryGetValue(id, out bool wasRequest) && (wasRequest || !isRequest)) return;
        _isRequested[id] = isRequest;
        (isRequest ? _requested : _others).Enqueue(id);
    }

    /// <summary>Removes the next object. It takes one that a peer has requested, unless there is room for any.</summary>
    public bool TryTake(bool hasRoomForAny, out ContentHash id)
    {
        // An object is in both queues if a request has followed an announcement.
        while ((hasRoomForAny && _others.TryDequeue(out id)) || _requested.TryDequeue(out id))
        {
            if (_isRequested.Remove(id)) return true;
        }
        return false;
    }
}

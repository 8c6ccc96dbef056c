using Hhs.Actors.Mesh;

namespace Hhs.Actors;

/// <summary>The objects whose summaries the passivation actor needs from the store, with the peers that have joined them meanwhile.</summary>
/// <remarks>One read runs at a time. The objects that are added during a read form the next batch.</remarks>
internal sealed class SummaryReads
{
    private Dictionary<ContentHash, List<MeshProtocol.PeerJoined>> _next = [];
    private Dictionary<ContentHash, List<MeshProtocol.PeerJoined>>? _running;

    /// <summary>Asks for an object's summary, and returns the list of the peers that wait for it.</summary>
    public List<MeshProtocol.PeerJoined> Add(ContentHash id) =>
        _running?.GetValueOrDefault(id) ?? _next.GetValueOrDefault(id) ?? (_next[id] = []);

    /// <summary>Discards the read of an object that has been activated or dropped, because the result may be outdated.</summary>
    public void Cancel(ContentHash id)
    {
        _running?.Remove(id);
        _next.Remove(id);
    }

    /// <summary>Returns the objects to read now. Returns null if there are none, or a read is running.</summary>
    public ContentHash[]? TryStart()
    {
        if (_running is not null || _next.Count == 0) return null;
        (_running, _next) = (_next, []);
        return [.. _running.Keys];
    }

    /// <summary>Ends the running read, and returns its objects that were not cancelled.</summary>
    public Dictionary<ContentHash, List<MeshProtocol.PeerJoined>> Complete()
    {
        var completed = _running!;
        _running = null;
        return completed;
    }

    /// <summary>Moves the objects of a failed read into the next batch.</summary>
    public void Retry()
    {
        foreach (var (id, peers) in Complete()) _next.Add(id, peers);
    }
}

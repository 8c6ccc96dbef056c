using Akka.Actor;

namespace Hhs.Actors;

/// <summary>The requests that wait for a query of the members, so that a join or removal counts as soon as it is stored.</summary>
/// <remarks>In a busy group, some query is always running. So a request waits for only two results, of which the first may be outdated.</remarks>
internal sealed class HeldRequests
{
    private HashSet<(RelayDeskProtocol.Asked Request, IActorRef Desk)> _older = [], _newer = [];

    /// <summary>Returns false if too many requests are waiting.</summary>
    public bool TryAdd(RelayDeskProtocol.Asked request, IActorRef desk)
    {
        if (_older.Count + _newer.Count >= CountMax) return false;
        _newer.Add((request, desk));
        return true;
    }

    /// <summary>Removes and returns the requests that have waited long enough. Call it after each result.</summary>
    public IEnumerable<(RelayDeskProtocol.Asked Request, IActorRef Desk)> Take(bool all)
    {
        var due = _older;
        if (all) due.UnionWith(_newer);
        (_older, _newer) = (all ? [] : _newer, []);
        return due;
    }

    private const int CountMax = 4_096;
}

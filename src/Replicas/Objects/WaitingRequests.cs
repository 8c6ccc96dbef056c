using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Requests that wait for missing data: the object itself, or another object that it depends on.</summary>
/// <param name="respond">Sends a response to a caller.</param>
/// <param name="hasStoppedWaiting">Returns true if a caller has stopped waiting. With null, only a request's deadline ends its wait.</param>
internal sealed class WaitingRequests(Action<object, object> respond, Predicate<object>? hasStoppedWaiting)
{
    private readonly List<(object Question, object Asker)> _requests = [];

    public int Count => _requests.Count;

    /// <summary>Queues a request, or sends the given refusal if too many requests are waiting.</summary>
    public void Add(object request, object caller, ObjectProtocol.Refused refusal)
    {
        // Remove abandoned requests first, so that a caller's retries do not fill the list.
        _requests.RemoveAll(waiting => waiting.Question is ObjectProtocol.Awaited { IsLate: true } || hasStoppedWaiting?.Invoke(waiting.Asker) == true);
        if (_requests.Count < CountMax) _requests.Add((request, caller));
        else respond(caller, refusal);
    }

    /// <summary>Removes the requests of one caller.</summary>
    public void Remove(object caller) => _requests.RemoveAll(waiting => waiting.Asker.Equals(caller));

    /// <summary>Removes and returns all requests, so that they can be retried.</summary>
    public IReadOnlyList<(object Question, object Asker)> TakeAll()
    {
        (object, object)[] taken = [.. _requests];
        _requests.Clear();
        return taken;
    }

    /// <summary>Refuses the requests that match the predicate, or all of them if it is null.</summary>
    public void Refuse(ObjectProtocol.Refused why, Predicate<object>? filter = null)
    {
        foreach (var waiting in TakeAll())
        {
            if (filter?.Invoke(waiting.Question) == false) _requests.Add(waiting);
            else respond(waiting.Asker, why);
        }
    }

    private const int CountMax = 1024;
}

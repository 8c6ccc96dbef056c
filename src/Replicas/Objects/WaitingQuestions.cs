namespace Hhs.Actors.Objects;

/// <summary>Requests that wait for missing data: the object itself, or another object that it depends on.</summary>
/// <param name="answer">Sends a response to a caller.</param>
/// <param name="hasLeft">Returns true if a caller has stopped waiting. With null, only a request's deadline ends its wait.</param>
internal sealed class WaitingQuestions(Action<object, object> answer, Predicate<object>? hasLeft)
{
    private readonly List<(object Question, object Asker)> _all = [];

    public int Count => _all.Count;

    /// <summary>Queues a request, or sends the given refusal if too many requests are waiting.</summary>
    public void Add(object question, object asker, ObjectProtocol.Refused refusal)
    {
        // Remove abandoned requests first, so that a caller's retries do not fill the list.
        _all.RemoveAll(one => one.Question is ObjectProtocol.Awaited { IsLate: true } || hasLeft?.Invoke(one.Asker) == true);
        if (_all.Count < CountMax) _all.Add((question, asker));
        else answer(asker, refusal);
    }

    /// <summary>Removes the requests of one caller.</summary>
    public void Remove(object asker) => _all.RemoveAll(one => one.Asker.Equals(asker));

    /// <summary>Removes and returns all requests, so that they can be retried.</summary>
    public IReadOnlyList<(object Question, object Asker)> Take()
    {
        (object, object)[] them = [.. _all];
        _all.Clear();
        return them;
    }

    /// <summary>Refuses the requests that match the predicate, or all of them if it is null.</summary>
    public void Refuse(ObjectProtocol.Refused why, Predicate<object>? which = null)
    {
        foreach (var one in Take())
        {
            if (which?.Invoke(one.Question) == false) _all.Add(one);
            else answer(one.Asker, why);
        }
    }

    private const int CountMax = 1024;
}

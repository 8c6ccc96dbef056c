namespace Hhs.Actors.Objects;

/// <summary>Questions that wait until what their answers need is here: the object itself, or another one that it is judged by.</summary>
/// <param name="answer">Answers somebody who waits.</param>
/// <param name="hasLeft">Whether somebody waits no more; null where the time of the question says so alone.</param>
internal sealed class WaitingQuestions(Action<object, object> answer, Predicate<object>? hasLeft)
{
    private readonly List<(object Question, object Asker)> _all = [];

    public int Count => _all.Count;

    /// <summary>Keeps a question, or refuses it where too many wait.</summary>
    public void Add(object question, object asker, ObjectProtocol.Refused refusal)
    {
        // A question that is asked again and again counts once.
        _all.RemoveAll(one => one.Question is ObjectProtocol.Awaited { IsLate: true } || hasLeft?.Invoke(one.Asker) == true);
        if (_all.Count < CountMax) _all.Add((question, asker));
        else answer(asker, refusal);
    }

    /// <summary>Forgets the questions of one asker.</summary>
    public void Remove(object asker) => _all.RemoveAll(one => one.Asker.Equals(asker));

    /// <summary>Takes all of them, to be asked again.</summary>
    public IReadOnlyList<(object Question, object Asker)> Take()
    {
        (object, object)[] them = [.. _all];
        _all.Clear();
        return them;
    }

    /// <summary>Refuses all of them, or some.</summary>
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

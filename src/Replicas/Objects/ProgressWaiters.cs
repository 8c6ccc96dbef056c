using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Long polls for an object's sync progress. Each poll is answered when its goal is met, or after at most a quarter of a second.</summary>
/// <param name="progressWith">Returns the progress with the peers that have the given key ids, or with all peers for null.</param>
/// <param name="answer">Sends the response to a caller.</param>
/// <param name="armTimer">Starts a timer that calls <see cref="Answer"/> with true after the given delay.</param>
internal sealed class ProgressWaiters(Func<ContentHash[]?, SyncProgress> progressWith, Action<object, SyncProgress> answer, Action<TimeSpan> armTimer)
{
    private List<(ObjectProtocol.AwaitProgress Question, object Asker)> _all = [];

    public bool IsEmpty => _all.Count == 0;

    public void Add(ObjectProtocol.AwaitProgress question, object asker)
    {
        bool isFirst = IsEmpty;
        if (!TryAnswer(question, asker, isTimeUp: false) && isFirst) armTimer(HeldFor);
    }

    /// <summary>Answers the polls whose goal is met, or all polls if <paramref name="isTimeUp"/> is true.</summary>
    public void Answer(bool isTimeUp)
    {
        if (IsEmpty) return;
        (var waiting, _all) = (_all, []);
        foreach (var (question, asker) in waiting) TryAnswer(question, asker, isTimeUp);
    }

    private bool TryAnswer(ObjectProtocol.AwaitProgress question, object asker, bool isTimeUp)
    {
        var progress = progressWith(question.Keys);
        bool isDue = isTimeUp || question.IsMetBy(progress);
        if (isDue) answer(asker, progress);
        else _all.Add((question, asker));
        return isDue;
    }

    // The wait is short, because progress also changes without an event, and callers must check deadlines and update their displays.
    private static readonly TimeSpan HeldFor = TimeSpan.FromMilliseconds(250);
}

using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Long polls for an object's progress. Each is answered by the event that meets its goal, or else after a quarter of a second.</summary>
/// <param name="progressWith">The progress with the peers that have these key ids; null for all peers.</param>
/// <param name="answer">Answers an asker.</param>
/// <param name="armTimer">Has <see cref="Answer"/> called for all of them after a while.</param>
internal sealed class ProgressWaiters(Func<ContentHash[]?, SyncProgress> progressWith, Action<object, SyncProgress> answer, Action<TimeSpan> armTimer)
{
    private List<(ObjectProtocol.AwaitProgress Question, object Asker)> _all = [];

    public bool IsEmpty => _all.Count == 0;

    public void Add(ObjectProtocol.AwaitProgress question, object asker)
    {
        bool isFirst = IsEmpty;
        if (!TryAnswer(question, asker, isTimeUp: false) && isFirst) armTimer(HeldFor);
    }

    /// <summary>Answers those whose goal is met, or all when the time is up.</summary>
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

    // Progress also changes by time alone, and askers have deadlines and progress lines to look after.
    private static readonly TimeSpan HeldFor = TimeSpan.FromMilliseconds(250);
}

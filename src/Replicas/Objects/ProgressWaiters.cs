using Hhs.Actors.Objects;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>Long polls for an object's sync progress. Each poll is answered when its goal is met, or after at most a quarter of a second.</summary>
/// <param name="progressWith">Returns the progress with the peers that have the given key ids, or with all peers for null.</param>
/// <param name="respond">Sends the response to a caller.</param>
/// <param name="armTimer">Starts a timer that calls <see cref="Answer"/> with true after the given delay.</param>
internal sealed class ProgressWaiters(Func<ContentHash[]?, SyncProgress> progressWith, Action<object, SyncProgress> respond, Action<TimeSpan> armTimer)
{
    private List<(ObjectProtocol.AwaitProgress Question, object Asker)> _waiters = [];

    public bool IsEmpty => _waiters.Count == 0;

    public void Add(ObjectProtocol.AwaitProgress request, object caller)
    {
        bool isFirst = IsEmpty;
        if (!TryAnswer(request, caller, isTimeUp: false) && isFirst) armTimer(PollTimeout);
    }

    /// <summary>Answers the polls whose goal is met, or all polls if <paramref name="isTimeUp"/> is true.</summary>
    public void Answer(bool isTimeUp)
    {
        if (IsEmpty) return;
        (var waiting, _waiters) = (_waiters, []);
        foreach (var (request, caller) in waiting) TryAnswer(request, caller, isTimeUp);
    }

    private bool TryAnswer(ObjectProtocol.AwaitProgress request, object caller, bool isTimeUp)
    {
        var progress = progressWith(request.Keys);
        bool isDue = isTimeUp || request.IsMetBy(progress);
        if (isDue) respond(caller, progress);
        else _waiters.Add((request, caller));
        return isDue;
    }

    // The longest wait before a poll is answered anyway.
    // It is short, because progress can change without an event that would trigger an answer.
    // Callers also need to check their deadlines and update their displays regularly.
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(250);
}

using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Back-pressure for one stream of changes: it counts the unread changes, and pauses the subscription while there are too many.</summary>
/// <remarks>
/// The object remembers the last version that it sent. When the reader has caught up, everything since then comes as one change.
/// All members are thread-safe.
/// </remarks>
/// <param name="delta">The form of the changes, which decides whether they may be merged.</param>
/// <param name="signal">Makes the subscriber's actor or event loop read <see cref="Request"/>, and pass it to the object.</param>
internal sealed class ChangeBacklog(IObjectDelta delta, Action signal)
{
    private readonly Lock _lock = new();
    private readonly bool _mayMerge = MayMerge(delta);
    private int _unread;
    private volatile bool _isPaused;

    /// <summary>The request that the object should follow now.</summary>
    public string Request => _isPaused ? Pause : Resume;

    /// <summary>Counts an item. Call it before the reader can see the item.</summary>
    /// <param name="mayPause">False until the initial query is answered, because a merged change would repeat a part of that answer.</param>
    public void OnAdded(bool mayPause)
    {
        lock (_lock)
        {
            _unread++;
            if (_unread < UnreadMax || !mayPause || !_mayMerge) return;
            // Each further change repeats the request, because an object that was loaded again has forgotten it.
            _isPaused = true;
        }
        signal();
    }

    public void OnRead()
    {
        lock (_lock)
        {
            _unread--;
            if (_unread > 0 || !_isPaused) return;
            _isPaused = false;
        }
        signal();
    }

    private static bool MayMerge(IObjectDelta delta) => delta is IMergeableDelta { Inner: var inner } && (inner is null || MayMerge(inner));

    /// <summary>The number of unread changes at which a subscription pauses. Changes that are already on their way still arrive.</summary>
    public const int UnreadMax = 1024;

    /// <summary>Requests to an object, which have no response.</summary>
    public const string Pause = "hhs-pause-changes-1", Resume = "hhs-resume-changes-1";
}

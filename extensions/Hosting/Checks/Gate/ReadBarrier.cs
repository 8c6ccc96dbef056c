using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Holds back the reads that arrive during a check, until the entries that were admitted before them are stored.</summary>
/// <remarks>
/// Queries see only stored entries, but a check that reads its own collection must see all accepted writes.
/// Waiting for the store before each check would cost a flush for each write. This way, only a check that reads pays for one.
/// Writes queue behind held reads, so that a caller's requests keep their order. A request waits for at most two commits.
/// </remarks>
/// <param name="local">The object.</param>
internal sealed class ReadBarrier<TRequest>(LocalObject local)
{
    private readonly Queue<(TRequest Request, int EntriesNeeded)> _held = [];
    private bool _isReleasing;

    /// <summary>Holds a request if it must wait, and returns true then. The caller must have the admitted entries stored.</summary>
    public bool TryHold(TRequest request, object message, bool isChecking)
    {
        bool isRead = message is ObjectProtocol.Ask or ObjectProtocol.GetStatus or ObjectProtocol.GetLog;
        bool isWrite = message is ObjectProtocol.Apply or ObjectProtocol.ApplyAll;
        int entriesNeeded = isRead && isChecking ? local.Replica.Log.Count : 0;
        bool mustWait = local.Count < entriesNeeded || (_held.Count > 0 && (isRead || isWrite));
        if (mustWait) _held.Enqueue((request, entriesNeeded));
        return mustWait;
    }

    /// <summary>Passes on the requests whose entries are stored now.</summary>
    public void Release(Func<TRequest, bool> handle)
    {
        if (_isReleasing) return;   // A released write can be stored at once, which leads back here.
        _isReleasing = true;
        while (_held.TryPeek(out var next) && next.EntriesNeeded <= local.Count) handle(_held.Dequeue().Request);
        _isReleasing = false;
    }

    /// <summary>Removes and returns all held requests.</summary>
    public IEnumerable<TRequest> TakeAll()
    {
        while (_held.TryDequeue(out var next)) yield return next.Request;
    }
}

namespace Hhs.Model;

/// <summary>Asks whether an identity holds a capability at a version, while it is still undecided which grants and revokes take effect.</summary>
/// <remarks>
/// The query is evaluated again after each decision. Decisions never change, so each evaluation resumes where the previous one stopped.
/// Starting over would take cubic time: each of N decisions could make N queries scan N operations again.
/// </remarks>
/// <param name="scope">The scope of the capability object.</param>
/// <param name="pair">The identity and the capability.</param>
/// <param name="at">The version.</param>
/// <param name="judged">The operation whose validity depends on the answer, or null. The query ignores that operation.</param>
internal sealed class SlotQuery(ObjectScope scope, SlotPair pair, DagVersion at, SlotOperation? judged)
{
    private readonly DagLog _log = scope.Log;
    private bool? _answer, _isGranted;
    // The positions in `Pair.LiveRevokes` and `Pair.Revokes` at which the search for a concurrent revoke resumes.
    // The revokes before them are not concurrent with the queried version, or are already decided.
    private int _liveRevokeCursor, _concurrentRevokeCursor;
    // The positions in `Pair.LiveGrants` and `Pair.Grants` at which the search for a grant resumes.
    // The grants before them are outside the queried version, or have no effect.
    private int _liveGrantCursor, _possibleGrantCursor;
    // `_mergedGrantCursor` is the position of the next grant in `Pair.LiveGrants` to merge into `_grantHistory`.
    // `_coveredRevokeCursor` is the position of the first revoke in `Pair.Revokes` that may still matter.
    // Each earlier revoke is overridden by a later grant, has no effect, or is outside the queried version.
    private int _mergedGrantCursor, _coveredRevokeCursor;
    // The combined history of the effective grants that were processed so far. A revoke within this history is overridden by a later grant.
    private HistoryClock _grantHistory = HistoryClock.Empty;
    private (int VoidGrants, int LiveRevokes) _lastCheckedCounts = (-1, -1);

    public SlotPair Pair { get; } = pair;

    /// <summary>Returns the answer if no undecided operation can change it, and null otherwise.</summary>
    public bool? Answer()
    {
        _answer ??= Evaluate();
        // There is a query for each of many operations, and a clock can be large.
        if (_answer is not null) _grantHistory = HistoryClock.Empty;
        return _answer;
    }

    /// <summary>Returns the undecided operations that the answer still depends on.</summary>
    public IEnumerable<SlotOperation> Dependencies()
    {
        if (Answer() is not null) yield break;
        for (int i = _concurrentRevokeCursor; i < Pair.Revokes.Count; i++)
        {
            if (IsUndecidedAndConcurrent(Pair.Revokes[i])) yield return Pair.Revokes[i];
        }
        if (IsGranted() is not null) yield break;
        // Collect the history of the grants and revokes that are known to take effect.
        // An undecided operation in that history is overridden by a later one, so the answer does not depend on it.
        var superseded = HistoryClock.Empty;
        foreach (var live in Pair.LiveGrants.Concat(Pair.LiveRevokes).Where(IsInVersion)) superseded = _log.UnionClock(superseded, live.Entry);
        foreach (var undecided in Pair.Grants.Concat(Pair.Revokes))
        {
            if (undecided.IsLive is null && IsInVersion(undecided) && !_log.Includes(superseded, undecided.Entry)) yield return undecided;
        }
    }

    private bool? Evaluate()
    {
        bool? isRevoked = IsRevokedConcurrently();
        if (isRevoked == true) return false;
        bool? isGranted = IsGranted();
        if (isGranted == false) return false;
        return isRevoked is null ? null : isGranted;
    }

    private bool? IsRevokedConcurrently()
    {
        for (; _liveRevokeCursor < Pair.LiveRevokes.Count; _liveRevokeCursor++)
        {
            if (IsConcurrent(Pair.LiveRevokes[_liveRevokeCursor])) return true;
        }
        while (_concurrentRevokeCursor < Pair.Revokes.Count && !IsUndecidedAndConcurrent(Pair.Revokes[_concurrentRevokeCursor])) _concurrentRevokeCursor++;
        return _concurrentRevokeCursor < Pair.Revokes.Count ? null : false;
    }

    // Returns true if the version has an effective grant, and no revoke can still cancel the right.
    // Each revoke must be known to have no effect, or be followed by an effective grant.
    // Returns null while the answer depends on undecided operations.
    private bool? IsGranted()
    {
        if (_isGranted is not null) return _isGranted;
        while (_liveGrantCursor < Pair.LiveGrants.Count && !IsInVersion(Pair.LiveGrants[_liveGrantCursor])) _liveGrantCursor++;
        while (_possibleGrantCursor < Pair.Grants.Count && !IsPossible(Pair.Grants[_possibleGrantCursor])) _possibleGrantCursor++;
        if (_possibleGrantCursor == Pair.Grants.Count) return _isGranted = false;
        while (_coveredRevokeCursor < Pair.Revokes.Count && !(IsPossible(Pair.Revokes[_coveredRevokeCursor]) && !IsCovered(Pair.Revokes[_coveredRevokeCursor])))
            _coveredRevokeCursor++;
        if (_liveGrantCursor < Pair.LiveGrants.Count && _coveredRevokeCursor == Pair.Revokes.Count) return _isGranted = true;
        if (IsRevokedPermanently()) return _isGranted = false;
        return null;
    }

    // Returns true if a revoke takes effect and no later grant can still override it.
    // The answer can become true only when a grant is found to be ignored, or a revoke is found to take effect.
    // If neither has happened since the last call, the search is skipped.
    private bool IsRevokedPermanently()
    {
        if (_lastCheckedCounts == (Pair.VoidGrants, Pair.LiveRevokes.Count)) return false;
        _lastCheckedCounts = (Pair.VoidGrants, Pair.LiveRevokes.Count);
        var revokes = Pair.LiveRevokes.FindAll(revoke => IsInVersion(revoke) && !IsCovered(revoke));
        if (revokes.Count == 0) return false;
        var history = _grantHistory;
        foreach (var grant in Pair.Grants)
        {
            if (grant.IsLive is null && IsInVersion(grant)) history = _log.UnionClock(history, grant.Entry);
        }
        return revokes.Exists(revoke => !_log.Includes(history, revoke.Entry));
    }

    private bool IsCovered(SlotOperation revoke)
    {
        while (!_log.Includes(_grantHistory, revoke.Entry))
        {
            if (_mergedGrantCursor == Pair.LiveGrants.Count) return false;
            var grant = Pair.LiveGrants[_mergedGrantCursor++];
            if (IsInVersion(grant)) _grantHistory = _log.UnionClock(_grantHistory, grant.Entry);
        }
        return true;
    }

    private bool IsPossible(SlotOperation operation) => operation.IsLive != false && IsInVersion(operation);

    private bool IsInVersion(SlotOperation operation) => operation != judged && _log.Includes(at, operation.Entry);

    private bool IsUndecidedAndConcurrent(SlotOperation revoke) => revoke.IsLive is null && revoke != judged && IsConcurrent(revoke);

    private bool IsConcurrent(SlotOperation revoke) => judged is null
        ? scope.IsConcurrent(at, revoke.Entry) : !_log.Precedes(judged.Entry, revoke.Entry) && !_log.Precedes(revoke.Entry, judged.Entry);
}

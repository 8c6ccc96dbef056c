namespace Hhs.Model.Types.Capabilities;

/// <summary>An incremental query of whether an identity holds a capability at a version, while some grants and revokes are still undecided.</summary>
/// <remarks>
/// Verdicts never change, so each evaluation resumes where the previous one stopped. Otherwise managers could write a few hundred operations
/// that are decided one by one, where each verdict makes hundreds of operations scan hundreds of others again.
/// </remarks>
/// <param name="scope">The scope of the capability object.</param>
/// <param name="pair">The identity and the capability.</param>
/// <param name="at">The version.</param>
/// <param name="judged">The operation whose verdict depends on the answer, or null. The query ignores that operation.</param>
internal sealed class SlotQuestion(ObjectScope scope, SlotPair pair, DagVersion at, SlotOperation? judged)
{
    private readonly DagLog _log = scope.Log;
    private bool? _answer, _isGranted;
    // Cursors into the live revokes and all revokes. Earlier revokes are not concurrent with the version, or are already decided.
    private int _live, _beside;
    private int _granted, _possible;     // Cursors into the live grants and all grants. Earlier grants are outside the version, or void.
    // Cursors: earlier live grants are merged into the clock, and earlier revokes precede such a grant, are void, or are outside the version.
    private int _joined, _covered;
    private HistoryClock _under = HistoryClock.Empty;   // The live grants in the version that are merged so far, with their histories.
    private (int VoidGrants, int LiveRevokes) _checked = (-1, -1);

    public SlotPair Pair { get; } = pair;

    /// <summary>Returns the answer if no undecided operation can change it, and null otherwise.</summary>
    public bool? Answer() => _answer ??= Find();

    /// <summary>Returns the undecided operations that the answer still depends on.</summary>
    public IEnumerable<SlotOperation> RestsOn()
    {
        if (Answer() is not null) yield break;
        for (int i = _beside; i < Pair.Revokes.Count; i++)
        {
            if (IsOpenBeside(Pair.Revokes[i])) yield return Pair.Revokes[i];
        }
        if (IsGranted() is not null) yield break;
        // An operation in the history of a live operation is superseded, so it does not matter.
        var hidden = HistoryClock.Empty;
        foreach (var live in Pair.LiveGrants.Concat(Pair.LiveRevokes).Where(IsBelow)) hidden = _log.Joined(hidden, live.Entry);
        foreach (var open in Pair.Grants.Concat(Pair.Revokes))
        {
            if (open.IsLive is null && IsBelow(open) && !_log.Includes(hidden, open.Entry)) yield return open;
        }
    }

    private bool? Find()
    {
        bool? isRevoked = IsRevokedBeside();
        if (isRevoked == true) return false;
        bool? isGranted = IsGranted();
        if (isGranted == false) return false;
        return isRevoked is null ? null : isGranted;
    }

    private bool? IsRevokedBeside()
    {
        for (; _live < Pair.LiveRevokes.Count; _live++)
        {
            if (IsBeside(Pair.LiveRevokes[_live])) return true;
        }
        while (_beside < Pair.Revokes.Count && !IsOpenBeside(Pair.Revokes[_beside])) _beside++;
        return _beside < Pair.Revokes.Count ? null : false;
    }

    // Returns true if there is a live grant and a live grant follows each revoke. Returns null while that is undecided.
    private bool? IsGranted()
    {
        if (_isGranted is not null) return _isGranted;
        while (_granted < Pair.LiveGrants.Count && !IsBelow(Pair.LiveGrants[_granted])) _granted++;
        while (_possible < Pair.Grants.Count && !IsPossible(Pair.Grants[_possible])) _possible++;
        if (_possible == Pair.Grants.Count) return _isGranted = false;
        while (_covered < Pair.Revokes.Count && !(IsPossible(Pair.Revokes[_covered]) && !IsCovered(Pair.Revokes[_covered]))) _covered++;
        if (_granted < Pair.LiveGrants.Count && _covered == Pair.Revokes.Count) return _isGranted = true;
        if (IsRevokedForGood()) return _isGranted = false;
        return null;
    }

    // Returns true if a live revoke has no later grant that may still be live. The answer changes only when one of the two counts below changes.
    private bool IsRevokedForGood()
    {
        if (_checked == (Pair.VoidGrants, Pair.LiveRevokes.Count)) return false;
        _checked = (Pair.VoidGrants, Pair.LiveRevokes.Count);
        var revokes = Pair.LiveRevokes.FindAll(revoke => IsBelow(revoke) && !IsCovered(revoke));
        if (revokes.Count == 0) return false;
        var under = _under;
        foreach (var grant in Pair.Grants)
        {
            if (grant.IsLive is null && IsBelow(grant)) under = _log.Joined(under, grant.Entry);
        }
        return revokes.Exists(revoke => !_log.Includes(under, revoke.Entry));
    }

    private bool IsCovered(SlotOperation revoke)
    {
        while (!_log.Includes(_under, revoke.Entry))
        {
            if (_joined == Pair.LiveGrants.Count) return false;
            var grant = Pair.LiveGrants[_joined++];
            if (IsBelow(grant)) _under = _log.Joined(_under, grant.Entry);
        }
        return true;
    }

    private bool IsPossible(SlotOperation operation) => operation.IsLive != false && IsBelow(operation);

    private bool IsBelow(SlotOperation operation) => operation != judged && _log.Includes(at, operation.Entry);

    private bool IsOpenBeside(SlotOperation revoke) => revoke.IsLive is null && revoke != judged && IsBeside(revoke);

    private bool IsBeside(SlotOperation revoke) => judged is null
        ? scope.IsConcurrent(at, revoke.Entry) : !_log.Precedes(judged.Entry, revoke.Entry) && !_log.Precedes(revoke.Entry, judged.Entry);
}

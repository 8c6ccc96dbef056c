namespace Hhs.Model.Types.Capabilities;

/// <summary>Question whether somebody holds a capability at a version, while some of the grants and revokes have no verdict yet.</summary>
/// <remarks>
/// Verdicts are for good, so each time it goes on from where it stopped. Otherwise managers could write a few hundred operations that are decided one
/// by one, each of which has hundreds of others look at hundreds again.
/// </remarks>
/// <param name="scope">The capability object.</param>
/// <param name="pair">Who, and which capability.</param>
/// <param name="at">The version.</param>
/// <param name="judged">The operation that the answer decides about: it does not count for itself. Null for none.</param>
internal sealed class SlotQuestion(ObjectScope scope, SlotPair pair, DagVersion at, SlotOperation? judged)
{
    private readonly DagLog _log = scope.Log;
    private bool? _answer, _isGranted;
    private int _live, _beside;          // revokes up to there are not concurrent with the version, or void
    private int _granted, _possible;     // grants up to there are not below the version, or void
    private int _joined, _covered;       // grants up to there are in the clock, revokes up to there below one of these, or void
    private HistoryClock _under = HistoryClock.Empty;   // live grants below the version, and all below them
    private (int VoidGrants, int LiveRevokes) _checked = (-1, -1);

    public SlotPair Pair { get; } = pair;

    /// <summary>Yes or no, if that is so whatever comes of the operations without a verdict; else null.</summary>
    public bool? Answer() => _answer ??= Find();

    /// <summary>The operations without a verdict that keep the answer open.</summary>
    public IEnumerable<SlotOperation> RestsOn()
    {
        if (Answer() is not null) yield break;
        for (int i = _beside; i < Pair.Revokes.Count; i++)
        {
            if (IsOpenBeside(Pair.Revokes[i])) yield return Pair.Revokes[i];
        }
        if (IsGranted() is not null) yield break;
        // What is below a live one says nothing.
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

    // There is a grant, and each revoke has a grant above it.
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

    // Whether a live revoke has nothing above it that may be a live grant. That changes only with these numbers.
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

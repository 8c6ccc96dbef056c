namespace Hhs.Model.Types.Sealed;

/// <summary>Finds the people who may read only because a removal failed to take effect. They are shut out: they get no new keys.</summary>
/// <remarks>
/// <para>For example, the manager Ann removes Eve, while an owner concurrently demotes Ann. Ann's entry is void, so Eve may read again.
/// But nobody has decided so, and the log does not show whether Ann was right. Eve could also come back under a new name:
/// by her invitation, which is open again, or by her own grant if she was a manager. The thief of a manager's device can do the same.</para>
/// <para>A dispute ends when a manager adds the person again, or an owner undoes the removal. Such a grant also overrides concurrent removals.
/// Otherwise Ann could exclude a member again and again, by basing new removals on an old version.</para>
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class DisputedMembers(SealedObject obj, RightsJudge judge)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly DagVersion _at = judge.From;
    private readonly Dictionary<string, bool> _isShutOut = [];
    private readonly Dictionary<int, bool> _isTrusted = [], _isLate = [];
    private readonly Dictionary<string, int[]> _voidRemovalsByLink = [];

    /// <summary>Returns true if the person gets no new keys, even with the right to read.</summary>
    public bool IsShutOut(string person)
    {
        if (!judge.HasRevocations || obj.Owners.ContainsKey(person)) return false;
        if (_isShutOut.TryGetValue(person, out bool known)) return known;
        int[] grants = GrantsTo(person, Right.Read);
        bool lacksTrustedGrant = grants.Length > 0 && !grants.Any(IsTrustedGrant);
        return _isShutOut[person] = lacksTrustedGrant || IsRemoved(person);
    }

    /// <summary>Returns true if a manager's valid entry is beyond dispute, so that the people and links which it admits may get keys.</summary>
    public bool IsTrustedDecision(int entry)
    {
        if (!judge.HasRevocations) return true;
        if (_isTrusted.TryGetValue(entry, out bool known)) return known;
        return _isTrusted[entry] = IsUnchallenged(entry) && (judge.IsByOwner(entry) || IsByTrustedManager(entry));
    }

    /// <summary>Returns the entries with a tag, void or not, except those that an owner has undone beyond dispute.</summary>
    public IEnumerable<int> NotUndone(string tag, string value) =>
        obj.EntriesTagged(_at, tag, value).Where(entry => !judge.UndoEntriesOf(entry).Any(undo => judge.IsByOwner(undo) && !IsLate(undo)));

    private bool IsRemoved(string person)
    {
        int[] removals = [.. RemovalsOf(person)];
        if (removals.Length == 0) return false;
        int[] grants = GrantsTo(person, Right.Read);
        return removals.Any(removal => !IsOverridden(removal, grants));
    }

    // A join does not override the removal of a member, because she can write one herself on an old version.
    private bool IsOverridden(int removal, int[] grants)
    {
        int[] others = [.. grants.Where(grant => !_log.Precedes(grant, removal))];
        bool wasMember = others.Length < grants.Length;
        if (!wasMember) return others.Length > 0;
        return others.Any(grant => obj.Claims.JoinIn(grant) is null && IsTrustedDecision(grant));
    }

    private bool IsTrustedGrant(int grant)
    {
        if (obj.Claims.JoinIn(grant) is not { Link: { } link }) return IsTrustedDecision(grant);
        if (judge.UndoEntriesOf(grant).Count > 0) return false;
        int opening = judge.OpeningOf(link, _log.VersionOf(grant))!.Value;
        return IsTrustedDecision(opening) && VoidRemovalsOfHolders(link).All(removal => _log.Precedes(grant, removal));
    }

    // These removals would have closed the link. A guest who joined beside or after one may be the removed person.
    private int[] VoidRemovalsOfHolders(string id)
    {
        if (_voidRemovalsByLink.TryGetValue(id, out int[]? known)) return known;
        var roster = new MemberRoster(obj, _at);
        var removals = roster.HoldersOf(roster.LinkOf(id)!).Where(IsRemoved).SelectMany(RemovalsOf);
        return _voidRemovalsByLink[id] = [.. removals.Where(removal => !judge.Counts(removal))];
    }

    // Only owners' entries count here, so that two removed managers cannot vouch for each other.
    private bool IsByTrustedManager(int entry)
    {
        string manager = obj.PersonOf(entry);
        if (!OwnersGrants(Right.Manage).Any()) return false;
        var removals = RemovalsOf(manager).Where(removal => !_log.Precedes(entry, removal));
        return removals.All(removal => OwnersGrants(Right.Read).Any(grant => !_log.Precedes(grant, removal)));

        IEnumerable<int> OwnersGrants(Right right) => GrantsTo(manager, right).Where(grant => judge.IsByOwner(grant) && IsUnchallenged(grant));
    }

    // A void undo is like a void removal.
    private bool IsUnchallenged(int entry) => judge.UndoEntriesOf(entry).Count == 0 && !IsLate(entry);

    // Returns true if a revoked device's entry appeared after the revocation. Such an entry is valid if the revocation was copied from another object.
    private bool IsLate(int entry) => _isLate.TryGetValue(entry, out bool known) ? known : _isLate[entry] = DecideLate(entry);

    private bool DecideLate(int entry)
    {
        string revoked = SealedTags.RevokedDeviceValue(obj.AuthorOf(entry), obj.PersonOf(entry));
        var strikes = obj.EntriesTagged(_at, SealedTags.RevokedDevice, revoked);
        var version = _log.VersionOf(entry);
        if (strikes.Count == 0 || strikes.Any(strike => judge.IsStrikeUndoneFor(strike, version))) return false;
        if (!strikes.Any(strike => _log.Precedes(entry, strike))) return true;
        // Any reader can copy the revocation to any version. So look for a manager who had the revocation, but not the entry.
        return _log.ConcurrentCover(_at, version, obj.PlainEntries, IsWitness).Count > 0;

        bool IsWitness(int other) => strikes.Any(strike => _log.Precedes(strike, other)) && judge.Of(obj.AuthorOf(other), _at) >= Right.Manage;
    }

    private IEnumerable<int> RemovalsOf(string person) => NotUndone(SealedTags.TakenOf(Right.Read), person);

    private int[] GrantsTo(string person, Right right) => [.. obj.GrantsTo(person, right, _at).Where(judge.Counts)];
}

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
    private readonly Dictionary<string, bool> _isShutOut = [], _isRemoved = [];
    private readonly Dictionary<int, bool> _isTrusted = [], _isLate = [];
    private readonly Dictionary<string, int[]> _removalsByLink = [], _strikesByLink = [];
    private readonly Dictionary<(string Person, Right Right), int[]> _grants = [];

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

    /// <summary>Returns true if an owner has made the person a manager beyond dispute.</summary>
    public bool IsAppointed(string person)
    {
        return GrantsTo(person, Right.Manage).Any(appointment => judge.IsByOwner(appointment) && !IsLate(appointment) && IsAdmitted(appointment));

        // A void undo of the appointment matters only if it would have removed the person altogether.
        bool IsAdmitted(int appointment) =>
            GrantsTo(person, Right.Read).Any(grant => IsUnchallenged(grant) && (judge.IsByOwner(grant) || _log.Precedes(grant, appointment)));
    }

    /// <summary>Returns the entries with a tag, void or not, except those that an owner has undone beyond dispute.</summary>
    public IEnumerable<int> NotUndone(string tag, string value) =>
        obj.EntriesTagged(_at, tag, value).Where(entry => !judge.UndoEntriesOf(entry).Any(undo => judge.IsByOwner(undo) && !IsLate(undo)));

    private bool IsRemoved(string person)
    {
        if (_isRemoved.TryGetValue(person, out bool known)) return known;
        return _isRemoved[person] = RemovalsOf(person).Any(removal => !IsOverridden(removal, person));
    }

    // A join does not override the removal of a member, because she can write one herself on an old version.
    private bool IsOverridden(int removal, string person)
    {
        var grants = obj.GrantsTo(person, Right.Read, _at).ToLookup(grant => _log.Precedes(grant, removal));
        var others = grants[false].Where(judge.Counts);
        bool wasMember = grants[true].Any();
        if (!wasMember) return others.Any();
        return others.Any(grant => obj.Claims.JoinIn(grant) is null && IsTrustedDecision(grant));
    }

    private bool IsTrustedGrant(int grant)
    {
        if (obj.Claims.JoinIn(grant) is not { Link: { } link }) return IsTrustedDecision(grant);
        if (judge.UndoEntriesOf(grant).Count > 0) return false;
        if (StrikesOfHolders(link).Any(strike => _log.Precedes(strike, grant))) return false;
        int opening = judge.OpeningOf(link, _log.VersionOf(grant))!.Value;
        return IsTrustedDecision(opening) && RemovalsOfHolders(link).All(removal => _log.Precedes(grant, removal));
    }

    // A guest who joined beside or after one of these removals may be the removed person. That is possible if the link's closing is void or missing.
    private int[] RemovalsOfHolders(string id)
    {
        if (_removalsByLink.TryGetValue(id, out int[]? known)) return known;
        var removedHolders = UsesOf(id).GroupBy(obj.PersonOf).Where(holder => IsRemoved(holder.Key));
        return _removalsByLink[id] = [.. removedHolders.SelectMany(holder => RemovalsAfter([.. holder], holder.Key))];
    }

    // A thief may have the link, which stays open until a manager is online. Only joins after the revocation are disputed.
    // If concurrent ones were, any guest could shut out the others, by revoking her own device on an old version.
    private int[] StrikesOfHolders(string id) =>
        _strikesByLink.TryGetValue(id, out int[]? known) ? known : _strikesByLink[id] = [.. UsesOf(id).SelectMany(LaterStrikesOfAuthor).Distinct()];

    private IEnumerable<int> LaterStrikesOfAuthor(int entry) => StrikesOfAuthor(entry).Where(strike => _log.Precedes(entry, strike));

    private IReadOnlyList<int> StrikesOfAuthor(int entry) =>
        obj.EntriesTagged(_at, SealedTags.RevokedDevice, SealedTags.RevokedDeviceValue(obj.AuthorOf(entry), obj.PersonOf(entry)));

    private IEnumerable<int> UsesOf(string link) =>
        new MemberRoster(obj, _at).LinkOf(link)!.Entries.Concat(obj.EntriesTagged(_at, SealedTags.Link, link).Where(judge.Counts));

    // A void removal that appears beside a valid one adds nothing. A former manager could otherwise use it to shut out all later guests.
    private IEnumerable<int> RemovalsAfter(int[] uses, string person)
    {
        var removals = RemovalsOf(person).Where(removal => uses.Any(use => _log.Precedes(use, removal))).ToLookup(judge.Counts);
        var valid = removals[true];
        return valid.Concat(removals[false].Where(removal => valid.All(other => _log.Precedes(removal, other))));
    }

    // Only owners' entries count here, so that two removed managers cannot vouch for each other.
    private bool IsByTrustedManager(int entry)
    {
        string manager = obj.PersonOf(entry);
        if (!IsAppointed(manager)) return false;
        var confirmations = GrantsTo(manager, Right.Read).Where(grant => judge.IsByOwner(grant) && IsUnchallenged(grant));
        var removals = RemovalsOf(manager).Where(removal => !_log.Precedes(entry, removal));
        return removals.All(removal => confirmations.Any(grant => !_log.Precedes(grant, removal)));
    }

    // A void undo is like a void removal.
    private bool IsUnchallenged(int entry) => judge.UndoEntriesOf(entry).Count == 0 && !IsLate(entry);

    // Returns true if a revoked device's entry appeared after the revocation. Such an entry is valid if the revocation was copied from another object.
    private bool IsLate(int entry) => _isLate.TryGetValue(entry, out bool known) ? known : _isLate[entry] = DecideLate(entry);

    private bool DecideLate(int entry)
    {
        var strikes = StrikesOfAuthor(entry);
        var version = _log.VersionOf(entry);
        if (strikes.Count == 0 || strikes.Any(strike => judge.IsStrikeUndoneFor(strike, version))) return false;
        if (!strikes.Any(strike => _log.Precedes(entry, strike))) return true;
        // Any reader can copy the revocation to any version. So look for a manager who had the revocation, but not the entry.
        return _log.ConcurrentCover(_at, version, obj.PlainEntries, IsWitness).Count > 0;

        bool IsWitness(int other) => strikes.Any(strike => _log.Precedes(strike, other)) && judge.Of(obj.AuthorOf(other), _at) >= Right.Manage;
    }

    private IEnumerable<int> RemovalsOf(string person) => NotUndone(SealedTags.TakenOf(Right.Read), person);

    private int[] GrantsTo(string person, Right right)
    {
        if (_grants.TryGetValue((person, right), out int[]? known)) return known;
        return _grants[(person, right)] = [.. obj.GrantsTo(person, right, _at).Where(judge.Counts)];
    }
}

namespace Hhs.Model.Types.Sealed;

/// <summary>Finds the valid entries of managers and owners that may come from a thief or a removed manager. They admit nobody to new keys.</summary>
/// <remarks>
/// Such an entry is valid if its author's removal is void, or if a device, instead of the recovery phrase, brought the revocation of its author.
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class DisputedDecisions(SealedObject obj, RightsJudge judge)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly DagVersion _at = judge.From;
    private readonly Dictionary<int, bool> _isTrusted = [], _isLate = [];
    private readonly Dictionary<string, bool> _isAppointed = [];
    private readonly Dictionary<string, int[]> _unresolvedRemovals = [];

    /// <summary>Returns true if a manager's valid entry is beyond dispute, so that the people and links which it admits may get keys.</summary>
    public bool IsTrusted(int entry)
    {
        if (!judge.HasRevocations) return true;
        if (_isTrusted.TryGetValue(entry, out bool known)) return known;
        return _isTrusted[entry] = IsUnchallenged(entry) && (judge.IsByOwner(entry) || IsByTrustedManager(entry));
    }

    /// <summary>Returns true if an owner has made the person a manager beyond dispute.</summary>
    public bool IsAppointed(string person)
    {
        if (_isAppointed.TryGetValue(person, out bool known)) return known;
        int[] admissions = [.. GrantsTo(person, Right.Read).Where(IsUnchallenged)];
        return _isAppointed[person] = GrantsTo(person, Right.Manage).Where(IsByTrueOwner).Any(IsOfMember);

        // A void undo of the appointment matters only if it would have removed the person altogether.
        bool IsOfMember(int appointment) => admissions.Any(grant => judge.IsByOwner(grant) || _log.Precedes(grant, appointment));
    }

    /// <summary>Returns the entries with a tag, void or not, except those that an owner has undone beyond dispute.</summary>
    public IEnumerable<int> NotUndone(string tag, string value) =>
        obj.EntriesTagged(_at, tag, value).Where(entry => !judge.UndoEntriesOf(entry).Any(IsByTrueOwner));

    /// <summary>Returns the removals of a person, in the sense of <see cref="NotUndone"/>.</summary>
    public IEnumerable<int> RemovalsOf(string person) => NotUndone(SealedTags.TakenOf(Right.Read), person);

    /// <summary>Returns the entries that revoke the device which wrote an entry.</summary>
    public IReadOnlyList<int> StrikesOfAuthor(int entry) =>
        obj.EntriesTagged(_at, SealedTags.RevokedDevice, SealedTags.RevokedDeviceValue(obj.AuthorOf(entry), obj.PersonOf(entry)));

    private bool IsByTrustedManager(int entry)
    {
        string manager = obj.PersonOf(entry);
        return IsAppointed(manager) && UnresolvedRemovalsOf(manager).All(removal => _log.Precedes(entry, removal));
    }

    // Only an owner's grant resolves the removal of a manager, so that two removed managers cannot vouch for each other.
    private int[] UnresolvedRemovalsOf(string manager)
    {
        if (_unresolvedRemovals.TryGetValue(manager, out int[]? known)) return known;
        int[] grants = [.. GrantsTo(manager, Right.Read).Where(grant => judge.IsByOwner(grant) && IsUnchallenged(grant))];
        return _unresolvedRemovals[manager] = [.. RemovalsOf(manager).Where(removal => grants.All(grant => _log.Precedes(grant, removal)))];
    }

    private bool IsByTrueOwner(int entry) => judge.IsByOwner(entry) && !IsLate(entry);

    // A void undo is like a void removal.
    private bool IsUnchallenged(int entry) => judge.UndoEntriesOf(entry).Count == 0 && !IsLate(entry);

    // Returns true if a revoked device's entry appeared after the revocation.
    private bool IsLate(int entry) => _isLate.TryGetValue(entry, out bool known) ? known : _isLate[entry] = DecideLate(entry);

    private bool DecideLate(int entry)
    {
        var strikes = StrikesOfAuthor(entry);
        var version = _log.VersionOf(entry);
        if (strikes.Count == 0 || strikes.Any(strike => judge.IsStrikeUndoneFor(strike, version))) return false;
        // A removed member could otherwise end the dispute, by another revocation on a version that has the entry.
        if (strikes.Where(IsByMember).ToArray() is [_, ..] byMembers) strikes = byMembers;
        // The recovery phrase decides, because a device that was behind can have copied its revocation to an older version.
        string person = obj.PersonOf(entry);
        if (strikes.Any(strike => obj.AuthorOf(strike) == person && _log.Precedes(entry, strike))) return false;
        if (!strikes.Any(strike => _log.Precedes(entry, strike))) return true;
        // Any reader can copy the revocation to any version. So look for a manager who had the revocation, but not the entry.
        return _log.ConcurrentCover(_at, version, obj.PlainEntries, IsWitness).Count > 0;

        bool IsWitness(int other) => judge.IsByManager(other) && strikes.Any(strike => _log.Precedes(strike, other));
    }

    // Returns false if the entry's author was removed concurrently.
    private bool IsByMember(int entry) => obj.EntriesTagged(_at, SealedTags.TakenOf(Right.Read), obj.PersonOf(entry))
        .Where(judge.Counts).All(removal => _log.Precedes(entry, removal) || _log.Precedes(removal, entry));

    private IEnumerable<int> GrantsTo(string person, Right right) => obj.GrantsTo(person, right, _at).Where(judge.Counts);
}

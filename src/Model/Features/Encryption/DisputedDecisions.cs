namespace Hhs.Model;

/// <summary>Finds the valid entries of managers and owners that may come from a thief or a removed manager. They admit nobody to new keys.</summary>
/// <remarks>
/// Such an entry is valid if its author's removal is void, or if a device, instead of the recovery phrase, brought the revocation of its author.
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class DisputedDecisions(PrivateObject obj, RightsJudge judge)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly DagVersion _at = judge.From;
    private readonly Dictionary<int, bool> _isTrusted = [], _isLate = [];
    private readonly Dictionary<string, bool> _isAppointed = [];
    private readonly Dictionary<string, int[]> _unresolvedRemovals = [];
    private readonly Dictionary<(string Device, string Person), DagVersion[]> _firstSeenStrikes = [];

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

    /// <summary>Returns true if an owner wrote the entry, and not the thief of an owner's device.</summary>
    public bool IsByTrueOwner(int entry) => judge.IsByOwner(entry) && !IsLate(entry);

    /// <summary>Returns the entries with a tag, void or not, except those that an owner has undone beyond dispute.</summary>
    public IEnumerable<int> NotUndone(string tag, string value) =>
        obj.EntriesTagged(_at, tag, value).Where(entry => !judge.UndoEntriesOf(entry).Any(IsByTrueOwner));

    /// <summary>Returns the removals of a person, in the sense of <see cref="NotUndone"/>.</summary>
    public IEnumerable<int> RemovalsOf(string person) => NotUndone(PrivateTags.TakenOf(Right.Read), person);

    /// <summary>Returns the entries that end a link without closing it, by taking its right to read. Void ones are included.</summary>
    /// <remarks>A former manager can name any link on an old version, so an ending must follow a valid opening.</remarks>
    public IEnumerable<int> EndingsOf(string link) =>
        RemovalsOf(link).Where(ending => AnyPrecedes(obj.EntriesTagged(_at, PrivateTags.Link, link).Where(judge.Counts), ending));

    /// <summary>Returns the entries that revoke the device which wrote an entry.</summary>
    public IReadOnlyList<int> StrikesOfAuthor(int entry) =>
        obj.EntriesTagged(_at, PrivateTags.RevokedDevice, PrivateTags.RevokedDeviceValue(obj.AuthorOf(entry), obj.PersonOf(entry)));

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

    // A void undo is like a void removal.
    private bool IsUnchallenged(int entry) => judge.UndoEntriesOf(entry).Count == 0 && !IsLate(entry);

    // Returns true if a revoked device's entry appeared after the revocation.
    private bool IsLate(int entry) => _isLate.TryGetValue(entry, out bool known) ? known : _isLate[entry] = DecideLate(entry);

    private bool DecideLate(int entry)
    {
        var strikes = StrikesOfAuthor(entry);
        var version = _log.VersionOf(entry);
        if (strikes.Count == 0 || strikes.Any(strike => judge.IsStrikeUndoneFor(strike, version))) return false;
        int[] later = [.. strikes.Where(strike => _log.Precedes(entry, strike))];
        if (later.Length == 0) return true;
        // The recovery phrase decides, because a device that was behind can have copied its revocation to an older version.
        string person = obj.PersonOf(entry);
        if (later.Length == strikes.Count || later.Any(strike => IsByManagingPhrase(strike, person))) return false;
        // Any reader can copy the revocation to any version, even after her removal. So the copies that managers had first decide.
        return FirstSeenStrikes(entry).Any(seen => !_log.Includes(seen, entry));
    }

    // A former manager's phrase must not end a dispute, because that would give somebody a key.
    private bool IsByManagingPhrase(int strike, string person) =>
        obj.AuthorOf(strike) == person && judge.OfPerson(person, _log.VersionOf(strike)) >= Right.Manage;

    // Finds the earliest entries of managers that have a revocation of an entry's author. For each, it returns the version of those revocations.
    private DagVersion[] FirstSeenStrikes(int entry)
    {
        var device = (obj.AuthorOf(entry), obj.PersonOf(entry));
        if (_firstSeenStrikes.TryGetValue(device, out var known)) return known;
        var strikes = StrikesOfAuthor(entry);
        List<int> witnesses = [];
        foreach (int other in _log.EntriesBetween(DagVersion.Empty, _at, obj.PlainEntries))
        {
            if (!AnyPrecedes(witnesses, other) && AnyPrecedes(strikes, other) && judge.IsByManager(other)) witnesses.Add(other);
        }
        return _firstSeenStrikes[device] = [.. witnesses.Select(witness => _log.VersionOf([.. strikes.Where(strike => _log.Precedes(strike, witness))]))];
    }

    private bool AnyPrecedes(IEnumerable<int> entries, int later) => entries.Any(entry => _log.Precedes(entry, later));

    private IEnumerable<int> GrantsTo(string person, Right right) => obj.GrantsTo(person, right, _at).Where(judge.Counts);
}

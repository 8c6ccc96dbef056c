namespace Hhs.Model;

/// <summary>Finds the people who may read only because a removal failed to take effect. They are shut out: they get no new keys.</summary>
/// <remarks>
/// <para>For example, the manager Ann removes Eve, while an owner concurrently demotes Ann. Ann's entry is void, so Eve may read again.
/// But nobody has decided so, and the log does not show whether Ann was right. Eve could also come back under a new name:
/// by her invitation, which is open again, or by her own grant if she was a manager. The thief of a manager's device can do the same.</para>
/// <para>A dispute ends when a manager adds the person again, or an owner undoes the removal. Such a grant also overrides concurrent removals.
/// Otherwise Ann could exclude a member again and again, by basing new removals on an old version.</para>
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class DisputedMembers(PrivateObject obj, RightsJudge judge, DisputedDecisions decisions)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly DagVersion _at = judge.From;
    private readonly Dictionary<string, bool> _isShutOut = [], _isRemoved = [];
    private readonly Dictionary<string, int[]> _removalsByLink = [], _strikesByLink = [];
    private readonly Dictionary<string, DagVersion[]> _sparedByLink = [];
    private readonly Dictionary<string, Ending[]> _endingsByLink = [];

    /// <summary>Returns true if the person gets no new keys, even with the right to read.</summary>
    public bool IsShutOut(string person)
    {
        if (!judge.HasRevocations || obj.Owners.ContainsKey(person)) return false;
        if (_isShutOut.TryGetValue(person, out bool known)) return known;
        int[] grants = [.. obj.GrantsTo(person, Right.Read, _at).Where(judge.Counts)];
        bool lacksTrustedGrant = grants.Length > 0 && !grants.Any(IsTrustedGrant);
        return _isShutOut[person] = lacksTrustedGrant || IsRemoved(person);
    }

    private bool IsRemoved(string person)
    {
        if (_isRemoved.TryGetValue(person, out bool known)) return known;
        return _isRemoved[person] = decisions.RemovalsOf(person).Any(removal => !IsOverridden(removal, person));
    }

    // A join does not override the removal of a member, because she can write one herself on an old version.
    private bool IsOverridden(int removal, string person)
    {
        var grants = obj.GrantsTo(person, Right.Read, _at).ToLookup(grant => _log.Precedes(grant, removal));
        var others = grants[false].Where(judge.Counts);
        // A void grant alone proves nothing, because a former manager can write one for anybody.
        bool wasMember = grants[true].Any(judge.Counts) || HasWritten(person, _log.VersionOf(removal));
        if (!wasMember) return others.Any();
        return others.Any(grant => obj.Claims.JoinIn(grant) is null && decisions.IsTrusted(grant));
    }

    private bool HasWritten(string person, DagVersion at) =>
        obj.EntriesTagged(at, PrivateTags.Person, person).Any(entry => obj.Claims.JoinIn(entry) is not null)
        || obj.Claims.DevicesAddedFor(person, at).Distinct().Any(device => obj.EntriesTagged(at, PrivateTags.Author, device).Count > 0);

    private bool IsTrustedGrant(int grant)
    {
        if (obj.Claims.JoinIn(grant) is not { Link: { } link }) return decisions.IsTrusted(grant);
        if (judge.UndoEntriesOf(grant).Count > 0) return false;
        if (StrikesOfHolders(link).Any(strike => _log.Precedes(strike, grant))) return false;
        int opening = judge.OpeningOf(link, _log.VersionOf(grant))!.Value;
        if (!decisions.IsTrusted(opening) || SparedByClosingsOf(link).Any(spared => !_log.Includes(spared, grant))) return false;
        var endings = EndingsOf(link);
        if (!endings.All(ending => _log.Includes(ending.Spared, grant) || IsInTime(grant, ending))) return false;
        // A guest who joined beside or after the removal of a holder may be the removed person.
        return RemovalsOfHolders(link).All(removal =>
            _log.Precedes(grant, removal) || endings.Any(ending => ending.Entry == removal && IsInTime(grant, ending)));
    }

    // Returns true if a join claims to be older than an ending whose author had not received it.
    private bool IsInTime(int join, Ending ending) =>
        ending.Deadline > 0 && !_log.Precedes(ending.Entry, join) && EntryTime.In(obj.EntryAt(join).Salt) <= ending.Deadline;

    private Ending[] EndingsOf(string link) => _endingsByLink.TryGetValue(link, out var known) ? known
        : _endingsByLink[link] = [.. decisions.EndingsOf(link).Select(entry => new Ending(entry, SparedBy(entry), DeadlineOf(entry, link)))];

    // A guest can claim any time. So times count only once a closing has voided all joins that arrive later.
    private long DeadlineOf(int ending, string link)
    {
        var closings = obj.EntriesTagged(_at, PrivateTags.Closed, link).Where(closing => _log.Precedes(ending, closing));
        return IsUndisputed(ending) && closings.Any(IsUndisputed) ? EntryTime.In(obj.EntryAt(ending).Salt) : 0;

        bool IsUndisputed(int entry) => judge.Counts(entry) && decisions.IsTrusted(entry);
    }

    // A void closing may have been right, for example because the link had leaked. So it disputes the joins that it would have voided.
    // Returns, for each closing, the version whose joins it spares.
    private DagVersion[] SparedByClosingsOf(string id)
    {
        if (_sparedByLink.TryGetValue(id, out var known)) return known;
        int[] openings = [.. obj.EntriesTagged(_at, PrivateTags.Link, id).Where(judge.Counts)];
        var closings = decisions.NotUndone(PrivateTags.Closed, id).Where(closing => judge.IsUndone(closing) || FollowsOpening(closing));
        return _sparedByLink[id] = [.. closings.Select(SparedBy)];

        // A former manager can copy any opening to an old version, and close it there.
        bool FollowsOpening(int closing) => openings.Any(opening => _log.Precedes(opening, closing));
    }

    // A removed manager's closing also spares the guests whom an owner already had when she removed that manager.
    private DagVersion SparedBy(int closing)
    {
        var removals = decisions.RemovalsOf(obj.PersonOf(closing)).Where(decisions.IsByTrueOwner);
        return _log.VersionOf([closing, .. removals.Where(removal => !_log.Precedes(closing, removal) && !_log.Precedes(removal, closing))]);
    }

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

    private IEnumerable<int> LaterStrikesOfAuthor(int entry) => decisions.StrikesOfAuthor(entry).Where(strike => _log.Precedes(entry, strike));

    private IEnumerable<int> UsesOf(string link) =>
        new MemberRoster(obj, _at).LinkOf(link)!.Entries.Concat(obj.EntriesTagged(_at, PrivateTags.Link, link).Where(judge.Counts));

    // A void removal that appears beside a valid one adds nothing. A former manager could otherwise use it to shut out all later guests.
    private IEnumerable<int> RemovalsAfter(int[] uses, string person)
    {
        var removals = decisions.RemovalsOf(person).Where(removal => uses.Any(use => _log.Precedes(use, removal))).ToLookup(judge.Counts);
        var valid = removals[true];
        return valid.Concat(removals[false].Where(removal => valid.All(other => _log.Precedes(removal, other))));
    }

    // An entry that ends a link. It spares the joins in a version, and the others up to the deadline, unless that is 0.
    private sealed record Ending(int Entry, DagVersion Spared, long Deadline);
}

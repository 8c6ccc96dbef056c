using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Tracks a device's access to a private object as the log grows. After a removal, it also finds the last version in which the device was a member.
/// </summary>
/// <remarks>
/// The log holds its entries in arrival order. The last version consists of all entries that arrived before the entry that ended the access,
/// which is exactly the state that the device showed at that time. So no data vanishes from its screen, and nothing extra must be stored.
/// Source: docs/protocol/private.md#rights.
/// </remarks>
/// <param name="obj">The private object.</param>
internal sealed class AccessTracker(PrivateObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private (int Entries, AccessState Standing) _cached = (0, AccessState.NeverMember);
    // The log heads from which the cached state was computed.
    // _rights holds the heads of the unencrypted entries, which determine permissions. _own holds the heads of the entries that this device wrote.
    private DagVersion _rights = DagVersion.Empty, _own = DagVersion.Empty;

    /// <summary>A device's access state.</summary>
    /// <param name="Access">The device's access level.</param>
    /// <param name="End">How the access ended, or null if it has not ended.</param>
    /// <param name="Last">The last version in which the device was a member, plus all its own writes. Null if the access has not ended.</param>
    public sealed record AccessState(MemberAccess Access, AccessEnd? End = null, DagVersion? Last = null)
    {
        /// <summary>The state of a device that has never been a member.</summary>
        public static readonly AccessState NeverMember = new(MemberAccess.None);
    }

    /// <summary>Returns the device's access state at a version.</summary>
    /// <param name="frontier">The heads of the log, now or at an earlier time.</param>
    /// <param name="keys">The ids of the device's member keys.</param>
    public AccessState At(DagVersion frontier, IEnumerable<string> keys)
    {
        int entries = frontier.Tips.Length == 0 ? 0 : frontier.Tips[^1] + 1;
        if (entries == _cached.Entries) return _cached.Standing;
        // Most entries are encrypted edits, which change no permissions. If only those were added, the previous call's result can usually be reused.
        var rights = obj.JudgeFrom(frontier).From;
        bool hasSameRights = rights.Tips.SequenceEqual(_rights.Tips);
        var state = hasSameRights && _cached.Standing.End is null
            ? _cached.Standing
            : Compute(frontier, entries, [.. keys.Where(obj.HasDevice)], hasSameRights);
        (_cached, _rights) = ((entries, state), rights);
        return state;
    }

    private AccessState Compute(DagVersion frontier, int entries, string[] keys, bool hasSameRights)
    {
        if (keys.Length == 0) return AccessState.NeverMember;
        if (RightAt(frontier, keys) is > Right.None and var right) return new((MemberAccess)right);
        // A removed device keeps showing its last version as a member, and that version must include the device's own writes.
        // So find those writes. They normally precede the removal in the local log, but they can follow it if the object was downloaded again.
        var own = _log.MinimalVersionOf(keys.SelectMany(key => _log.Cover(frontier, Tagged(PrivateTags.Author, key), entry => !obj.IsRevocation(entry))));
        // If the previous call also found no access, and the device has written nothing since, only the entries added since that call need checking.
        bool isIncremental = entries > _cached.Entries && _cached.Standing.Access <= MemberAccess.None && own.Tips.SequenceEqual(_own.Tips);
        if (isIncremental && hasSameRights) return _cached.Standing;
        _own = own;
        foreach (int entry in AccessChanges(frontier).TakeWhile(entry => !isIncremental || entry >= _cached.Entries))
        {
            if (RightAt(Before(entry, Tagged(PrivateTags.Plain.Key, PrivateTags.Plain.Value)), keys) == Right.None) continue;
            var last = Before(entry, TagFilter.Any);
            return new(MemberAccess.Ended, DescribeEnd(entry, last, keys) with { OnlyHere = CountIgnoredChanges(last, frontier, keys) }, last);
        }
        if (!isIncremental || _cached.Standing is not (_, { } end, { } before)) return AccessState.NeverMember;
        // Recount this device's changes that other members ignore because of its removal. An owner may have restored some of them since the last call.
        return _cached.Standing with { End = end with { OnlyHere = CountIgnoredChanges(before, frontier, keys) } };

        DagVersion Before(int entry, TagFilter filter) => _log.MinimalVersionOf([.. _log.Cover(frontier, filter, other => other < entry), .. own.Tips]);
    }

    // Returns the entries that can end a member's access, the latest first.
    private IEnumerable<int> AccessChanges(DagVersion frontier) => AccessTags
        .SelectMany(key => _log.EntriesBetween(DagVersion.Empty, frontier, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key))).Distinct().OrderDescending();

    private AccessEnd DescribeEnd(int entry, DagVersion last, string[] keys)
    {
        var judge = obj.JudgeFrom(last);
        string[] persons = [.. keys.Select(key => judge.DeviceOf(key, last)?.Person).OfType<string>()];
        string[] links = [.. keys.SelectMany(key => obj.EntriesTagged(last, PrivateTags.Guest, key)).Select(join => obj.JoinIn(join)!.Link)];
        var changes = obj.EntryAt(entry).Changes;
        if (changes.OfType<AccessChange.Strikes>().FirstOrDefault(change => keys.Contains(change.Strike.Device)) is { } revocation)
            return new(AccessEnd.Causes.DeviceRemoved, revocation.Strike.Person.KeyId, 0);
        var cause = changes switch
        {
            _ when changes.Any(change => change is AccessChange.Takes(var person, _) && persons.Contains(person)) => AccessEnd.Causes.PersonRemoved,
            _ when changes.Any(change => change is AccessChange.Closes(var link) && links.Contains(link)) => AccessEnd.Causes.InvitationClosed,
            _ => AccessEnd.Causes.EntranceVoid,
        };
        return new(cause, KeyId.Parse(obj.PersonOf(entry)), 0);
    }

    private int CountIgnoredChanges(DagVersion last, DagVersion frontier, string[] keys)
    {
        var (then, now) = (obj.JudgeFrom(last), obj.JudgeFrom(frontier));
        return keys.Sum(key => obj.EntriesTagged(last, PrivateTags.Author, key).Count(entry => entry > 0 && IsIgnored(key, entry) && then.Counts(entry)));

        // Test the key's write right before testing Content, because loading the entry may access the store.
        bool IsIgnored(string key, int entry) => now.Of(key, _log.VersionOf(entry)) < Right.Write && obj.EntryAt(entry).Content is not null;
    }

    private Right RightAt(DagVersion version, string[] keys) =>
        version.Tips.Length == 0 ? Right.None : keys.Max(key => obj.JudgeFrom(version).Of(key, version));

    private TagFilter Tagged(string key, string value) => TagFilter.Of(obj.Scope.Tag(key, value));

    // The index tags of all entries that can end a device's access.
    // Removals do that directly, and two other kinds of entry do it indirectly.
    // Creating an invitation a second time closes that invitation.
    // And if a second user certifies a device's key, the key then belongs to neither user.
    private static readonly string[] AccessTags = [.. RightsJudge.RevocationTags, PrivateTags.Link, PrivateTags.Device, PrivateTags.Guest];
}

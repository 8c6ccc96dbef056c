using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>Access of a device to a private object, as its log grows. After a removal also the last version in which the device was a member.</summary>
/// <remarks>
/// The log has its entries in the order in which they came. The last version is all that came before the entry that ended the access: just what the
/// device showed then. So nothing vanishes from its screen, and nothing is stored for it. Source: docs/protocol/private.md#rights.
/// </remarks>
/// <param name="obj">The object.</param>
internal sealed class AccessWatch(SealedObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private (int Entries, Standing Standing) _known = (0, Standing.Stranger);
    private DagVersion _rights = DagVersion.Empty, _own = DagVersion.Empty;   // the plain entries that it was judged by, and the device's own ones

    /// <summary>How a device stands.</summary>
    /// <param name="Access">What it may do.</param>
    /// <param name="End">How that ended; null where it has not.</param>
    /// <param name="Last">The last version in which it was a member, with all that it has written; null where its access has not ended.</param>
    public sealed record Standing(MemberAccess Access, AccessEnd? End = null, DagVersion? Last = null)
    {
        /// <summary>That of a device that has never been a member.</summary>
        public static readonly Standing Stranger = new(MemberAccess.None);
    }

    /// <summary>How a device stands.</summary>
    /// <param name="frontier">The frontier of the log, now or earlier.</param>
    /// <param name="keys">The ids of the device's member keys.</param>
    public Standing At(DagVersion frontier, IEnumerable<string> keys)
    {
        int entries = frontier.Tips.Length == 0 ? 0 : frontier.Tips[^1] + 1;
        if (entries == _known.Entries) return _known.Standing;
        // Most entries are contents, which change nobody's rights.
        var rights = obj.JudgeFrom(frontier).From;
        bool hasSameRights = rights.Tips.SequenceEqual(_rights.Tips);
        var standing = hasSameRights && _known.Standing.End is null ? _known.Standing : Judge(frontier, entries, [.. keys.Where(obj.Knows)], hasSameRights);
        (_known, _rights) = ((entries, standing), rights);
        return standing;
    }

    private Standing Judge(DagVersion frontier, int entries, string[] keys, bool hasSameRights)
    {
        if (keys.Length == 0) return Standing.Stranger;
        if (RightAt(frontier, keys) is > Right.None and var right) return new((MemberAccess)right);
        // An object that was fetched anew can have the device's own late entries behind the removal.
        var own = _log.MinimalVersionOf(keys.SelectMany(key => _log.Cover(frontier, Tagged(SealedTags.Author, key), entry => !IsTaking(entry))));
        // Entries that were looked at while the device was out need no second look.
        bool goesOn = entries > _known.Entries && _known.Standing.Access <= MemberAccess.None && own.Tips.SequenceEqual(_own.Tips);
        if (goesOn && hasSameRights) return _known.Standing;
        _own = own;
        foreach (int entry in Deciding(frontier).TakeWhile(entry => !goesOn || entry >= _known.Entries))
        {
            if (RightAt(Before(entry, Tagged(SealedTags.Plain.Key, SealedTags.Plain.Value)), keys) == Right.None) continue;
            var last = Before(entry, TagFilter.Any);
            return new(MemberAccess.Ended, EndBy(entry, last, keys) with { OnlyHere = OnlyHere(last, frontier, keys) }, last);
        }
        if (!goesOn || _known.Standing is not (_, { } end, { } before)) return Standing.Stranger;
        return _known.Standing with { End = end with { OnlyHere = OnlyHere(before, frontier, keys) } };   // an owner can have brought texts back

        DagVersion Before(int entry, TagFilter filter) => _log.MinimalVersionOf([.. _log.Cover(frontier, filter, other => other < entry), .. own.Tips]);
    }

    // The entries that can end somebody's access, the latest first.
    private IEnumerable<int> Deciding(DagVersion frontier) => Decisions
        .SelectMany(key => _log.EntriesBetween(DagVersion.Empty, frontier, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key))).Distinct().OrderDescending();

    private AccessEnd EndBy(int entry, DagVersion last, string[] keys)
    {
        var judge = obj.JudgeFrom(last);
        string[] persons = [.. keys.Select(key => judge.DeviceOf(key, last)?.Person).OfType<string>()];
        string[] links = [.. keys.SelectMany(key => obj.Within(last, SealedTags.Guest, key)).Select(join => obj.JoinIn(join)!.Link)];
        var changes = obj.EntryAt(entry).Changes;
        if (changes.OfType<Change.Strikes>().FirstOrDefault(change => keys.Contains(change.Strike.Device)) is { } struck)
            return new(AccessEnd.Causes.DeviceRemoved, struck.Strike.Person.KeyId, 0);
        var cause = changes switch
        {
            _ when changes.Any(change => change is Change.Takes(var person, _) && persons.Contains(person)) => AccessEnd.Causes.PersonRemoved,
            _ when changes.Any(change => change is Change.Closes(var link) && links.Contains(link)) => AccessEnd.Causes.InvitationClosed,
            _ => AccessEnd.Causes.EntranceVoid,
        };
        string author = obj.AuthorOf(entry);
        return new(cause, obj.CardOf(author, _log.VersionOf(entry))?.Person.KeyId ?? KeyId.Parse(author), 0);
    }

    private int OnlyHere(DagVersion last, DagVersion frontier, string[] keys)
    {
        var (then, now) = (obj.JudgeFrom(last), obj.JudgeFrom(frontier));
        return keys.Sum(key => obj.Within(last, SealedTags.Author, key).Count(entry => entry > 0 && IsVoid(key, entry) && then.Counts(entry)));

        // The right first: payloads are read from the store.
        bool IsVoid(string key, int entry) => now.Of(key, _log.VersionOf(entry)) < Right.Write && obj.EntryAt(entry).Content is not null;
    }

    private Right RightAt(DagVersion version, string[] keys) =>
        version.Tips.Length == 0 ? Right.None : keys.Max(key => obj.JudgeFrom(version).Of(key, version));

    private bool IsTaking(int entry) => RightsJudge.Takings.Any(key => obj.Scope.TagsOf(entry, key).Any());

    private TagFilter Tagged(string key, string value) => TagFilter.Of(obj.Scope.Tag(key, value));

    // A second opening closes a link, and a device with the cards of two people is nobody's.
    private static readonly string[] Decisions = [.. RightsJudge.Takings, SealedTags.Link, SealedTags.Device, SealedTags.Guest];
}

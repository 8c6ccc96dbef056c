using Hhs.Model;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>An invitation that the honest manager has closed admits no further guest, even if that closing becomes void.</summary>
internal static class ClosingLaw
{
    /// <summary>Returns true if a person has a right only by such joins.</summary>
    public static bool IsUninvited(PrivateHistory history, string person)
    {
        var (obj, at) = (history.Outer, history.Log.FrontierVersion);
        int[] grants = [.. obj.GrantsTo(person, Right.Read, at).Where(obj.JudgeFrom(at).Counts)];
        return grants.Length > 0 && grants.All(grant => IsByClosedLink(history, grant));
    }

    private static bool IsByClosedLink(PrivateHistory history, int grant)
    {
        var (obj, log, at) = (history.Outer, history.Log, history.Log.FrontierVersion);
        if (obj.JoinIn(grant) is not { } join) return false;
        int opening = obj.JudgeFrom(at).OpeningOf(join.Link, log.VersionOf(grant))!.Value;
        return obj.EntriesTagged(at, PrivateTags.Closed, join.Link)
            .Where(closing => obj.AuthorOf(closing) == Cast.Bob.Device.Id && log.Precedes(opening, closing))
            .Any(closing => !log.Precedes(grant, closing) && !IsOverruled(history, closing, grant));
    }

    // An owner can undo the closing, or remove Bob on a version that has the guest. So can the tablet, until Ann revokes it.
    private static bool IsOverruled(PrivateHistory history, int closing, int join)
    {
        var (obj, log, at) = (history.Outer, history.Log, history.Log.FrontierVersion);
        var removals = obj.EntriesTagged(at, PrivateTags.TakenOf(Right.Read), Cast.Bob.Person.Id)
            .Where(removal => log.Precedes(join, removal) && !log.Precedes(closing, removal));
        return removals.Concat(obj.JudgeFrom(at).UndoEntriesOf(closing)).Any(obj.JudgeFrom(at).IsByOwner);
    }
}

using Hhs.Model;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Checks who can change the access of the honest members.</summary>
internal static class AccessLaw
{
    /// <summary>Plays a forged step. A user who has never managed can take a member's keys only by a revocation that is new in the history.</summary>
    public static void CheckForgery(PrivateHistory history, MemberSecret forger, Action play)
    {
        var before = HasManaged(history, forger.Id) ? [] : HonestRecipients(history);
        int strikes = CountStrikes(history);
        play();
        if (before.Length == 0 || CountStrikes(history) > strikes) return;
        if (before.Except(HonestRecipients(history)).FirstOrDefault() is { } user) throw new Violation(Law.Access, $"a reader shuts a member out: {user}");
    }

    /// <summary>Runs an upkeep in mid-download. It must void no entry, such as a join that its device has yet to receive.</summary>
    public static void CheckUpkeep(PrivateHistory history, Action run)
    {
        int[] before = ValidEntries(history);
        run();
        int lost = before.Except(ValidEntries(history)).Count();
        Violation.Require(lost == 0, Law.Access, $"an upkeep in mid-download voids entries: {lost}");
    }

    public static Cast.User[] HonestRecipients(PrivateHistory history) =>
        [.. Honest.Where(user => history.Outer.KeyPolicyAt(history.Log.FrontierVersion).RecipientOf(user.Device.Id) is not null)];

    private static bool HasManaged(PrivateHistory history, string key)
    {
        var (obj, at) = (history.Outer, history.Log.FrontierVersion);
        var persons = obj.Claims.Of(key, at).Select(claim => claim.Person).Append(key);
        return persons.Any(person => obj.Owners.ContainsKey(person) || obj.GrantsTo(person, Right.Manage, at).Any());
    }

    private static int CountStrikes(PrivateHistory history) => history.Outer.Scope.TagsWithKey(PrivateTags.RevokedDevice).Distinct().Count();

    private static int[] ValidEntries(PrivateHistory history) =>
        [.. Enumerable.Range(0, history.Log.Count).Where(history.Outer.JudgeFrom(history.Log.FrontierVersion).Counts)];

    private static readonly Cast.User[] Honest = [Cast.Bob, Cast.Carl];
}

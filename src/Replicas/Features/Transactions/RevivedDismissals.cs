using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Finds the transactions that count although the user has dismissed them. The log tells that on each of her devices.</summary>
internal static class RevivedDismissals
{
    /// <summary>Returns the latest such transactions.</summary>
    public static IEnumerable<ContentHash> In(Settlement now)
    {
        if (now.State.Others.IsEmpty) return [];
        var space = now.Space;
        string? own = space.Scope.Reader?.ToString();
        return now.State.Others.OrderDescending()
            .Where(entry => space.Format.AuthorOf(entry) == own && now.Find(entry)!.Verdict.Reason is SettledReason.Revived or SettledReason.Resolved)
            .Select(entry => (SpaceEntry.Resolve)space.Format.EntryAt(entry))
            .Where(resolve => !resolve.IsRetried)
            .Select(dismissal => dismissal.Transaction)
            .Distinct()
            .Take(ListedCount)
            .Where(new Attempts(now).AnyCounts)
            .Select(space.Scope.Log.HashOf);
    }

    public static string NoticeOf(ContentHash transaction) =>
        $"transaction {transaction} was rolled back, but counts again. If you have repeated it, check whether it counts twice";

    private const int ListedCount = 100;
}

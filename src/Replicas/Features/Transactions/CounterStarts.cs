using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;

namespace Hhs.Replicas;

/// <summary>Gives a missing number of a group its first value, in a transaction of its own before the first increment.</summary>
/// <remarks>
/// The format cannot add to a missing number. Of several concurrent starts only the first counts, and then all the increments add up.
/// Source: docs/protocol/groups.md#added-conditions.
/// </remarks>
internal static class CounterStarts
{
    public static Literal.Map PayloadOf(string map, Literal isMissing, Literal.Map update) =>
        SpacePayloads.Transact([isMissing], [(map, update)], isReviewed: false).With(GuardedObject.Nonce, GroupSpace.StartTag.Key);

    /// <summary>Returns the starts that are rolled back. That loses nothing, so no review shows them.</summary>
    public static IEnumerable<int> RolledBackIn(Settlement settled)
    {
        var log = settled.Space.Scope.Log;
        if (settled.OpenCount == 0 || !settled.Space.Create.HasRules || !log.TagValues(GroupSpace.StartTag.Key).Any()) return [];
        return settled.State.Open.Keys.Where(entry => log.TagsOf(entry).Contains(GroupSpace.StartTag));
    }

    /// <summary>Returns the starts to write before a transaction. There are none if the rules would refuse one of them, or the transaction.</summary>
    /// <param name="now">The latest version.</param>
    /// <param name="draftAt">Builds the transaction on a state, or returns null if it writes nothing.</param>
    public static IEnumerable<IObjectCommand> Before(Settlement now, Func<Settlement, TransactionDraft?> draftAt)
    {
        if (draftAt(now)?.Starts is not [_, ..] starts) return [];
        foreach (var start in starts)
        {
            if (After(start, now) is not { } started) return [];
            now = started;
        }
        bool isAllowed = draftAt(now) is { } draft && After(draft.ToPayload(), now) is not null;
        return isAllowed ? starts.Select(start => new SpaceMessages.Write(start)) : [];
    }

    private static Settlement? After(Literal.Map payload, Settlement before)
    {
        var format = before.Space.Format;
        if (format.Read(payload, before.Version, out _) is not { } entry) return null;
        var (verdict, after) = format.Preview(entry, default, before.Version, before.State);
        return verdict.Reason is null ? before.With(after) : null;
    }
}

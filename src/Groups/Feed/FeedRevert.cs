using Hhs.Actors.Objects;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>A command that takes changes back with an ordinary transaction. It writes nothing if nothing of them is left.</summary>
/// <remarks>A small write can remove more than one transaction can put back. The items are then halved, until each part is within the limits.</remarks>
/// <param name="Changes">The changes, the newest first.</param>
internal sealed record FeedRevert(FeedChange[] Changes) : GroupMessages.Command, IConcurrentCommand
{
    /// <summary>True if this device takes back its own writes, which no other does at the same time.</summary>
    public bool IsUndo { get; init; }

    /// <inheritdoc/>
    public Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseenEntries)
    {
        if (GroupSpace.Of(target) is not { TextIds: { } ids } group) return GroupMessages.NoGroup;
        return PlanPart([.. Changes.Where(change => change.HasEffect).GroupBy(change => new FeedItem(change.Map, change.Key))]);

        Reject? PlanPart(IGrouping<FeedItem, FeedChange>[] items)
        {
            var draft = new RevertDraft(new(group.Space.Settle(now), [], isReviewed: true), ids, IsUndo);
            foreach (var change in items.SelectMany(changes => changes))
            {
                if (!draft.TryAdd(change)) return ChangedSince(change);
            }
            if (draft.ToPayload() is not { } payload) return null;
            var unfit = TransactionLimits.Check(payload, group.RulesAt(now));
            if (items.Length > 1 && (unfit is not null || group.Space.Foresee(payload, now) is SettledReason.RuleFails { Reason: RuleJudge.TooManySteps }))
                return PlanPart(items[..(items.Length / 2)]) ?? PlanPart(items[(items.Length / 2)..]);
            operations.Add(new SpaceMessages.Write(payload));
            return unfit;
        }
    }

    private static Reject ChangedSince(FeedChange change) =>
        new(RejectCode.InvalidOperation, $"the write cannot be taken back, because {change.Map}/{Reject.Excerpt(change.Key)} has been changed since");
}

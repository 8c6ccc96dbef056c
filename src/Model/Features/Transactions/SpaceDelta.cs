using Hhs.Model.Settling;

namespace Hhs.Model.Types.Space;

/// <summary>The difference between two versions of a space.</summary>
/// <param name="Fates">
/// The entries whose verdicts differ, in the settled order of the end version, followed by the entries that the end version lacks.
/// </param>
/// <param name="Members">The ids of the members whose states differ.</param>
/// <param name="IsSealed">True if the seals differ, which changes the set of final entries.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record SpaceDelta(IReadOnlyList<ChangedFate> Fates, IReadOnlyList<ContentHash> Members, bool IsSealed, DagVersion RevisionBound)
    : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Fates.Count + Members.Count == 0 && !IsSealed;

    /// <summary>
    /// The contradicting seals of the end version, see <see cref="ReplicatedSpace.ContradictingSeals"/>. Empty if the two versions have the same seals.
    /// </summary>
    public IReadOnlyList<ContentHash> ContradictingSeals { get; init; } = [];

    // The two orders share their nodes up to the point where they diverge, so only the nodes after that point are compared.
    internal static SpaceDelta Between(Settlement start, Settlement end, ReplicatedSpace space, DagVersion bound)
    {
        var log = space.Scope.Log;
        var (before, after) = (new Dictionary<int, SettledVerdict>(), new List<Settled<SpaceState>>());
        var (old, now) = (start.Last, end.Last);
        while (old != now)
        {
            if (now is not null && now.Place >= (old?.Place ?? -1))
            {
                after.Add(now);
                if (now.Place == (old?.Place ?? -1))
                {
                    before.Add(old!.Entry, old.Verdict);
                    old = old.Before;
                }
                now = now.Before;
            }
            else
            {
                before.Add(old!.Entry, old.Verdict);
                old = old.Before;
            }
        }
        var fates = new List<ChangedFate>();
        foreach (var node in Enumerable.Reverse(after))
        {
            before.Remove(node.Entry, out var was);
            if (was != node.Verdict) fates.Add(new(log.HashOf(node.Entry), was, node.Verdict));
        }
        fates.AddRange(before.OrderBy(gone => gone.Key).Select(gone => new ChangedFate(log.HashOf(gone.Key), gone.Value, null)));
        var members = start.State.Members.Keys.Union(end.State.Members.Keys)
            .Where(member => !ReferenceEquals(start.State.Members.GetValueOrDefault(member), end.State.Members.GetValueOrDefault(member)));
        bool isSealed = DiffersInSeals(start.Last?.Seal, end.Last?.Seal);
        return new(fates, [.. members.Order().Select(log.HashOf)], isSealed, bound)
        {
            ContradictingSeals = isSealed ? space.ContradictingSeals(end.Version) : [],
        };
    }

    // Compare all seals, because a new seal that contradicts the last seal can be ordered before it.
    private static bool DiffersInSeals(Settled<SpaceState>? one, Settled<SpaceState>? other)
    {
        for (; one != other; (one, other) = (one?.Before?.Seal, other?.Before?.Seal))
        {
            if (one?.Entry != other?.Entry) return true;
        }
        return false;
    }
}

/// <summary>An entry whose verdict differs between two versions.</summary>
/// <param name="Entry">The entry's hash.</param>
/// <param name="Before">The verdict at the start version, or null if that version lacks the entry.</param>
/// <param name="After">The verdict at the end version, or null if that version lacks the entry.</param>
public sealed record ChangedFate(ContentHash Entry, SettledVerdict? Before, SettledVerdict? After);

using Hhs.Model.Settling;

namespace Hhs.Model.Types.Space;

/// <summary>The difference between two versions of a space.</summary>
/// <param name="Fates">
/// The entries whose outcome (applied or rolled back) differs, in the order of the end version. The entries that the end version lacks come last.
/// </param>
/// <param name="Members">The ids of the objects whose states differ.</param>
/// <param name="IsSealed">True if the versions have different seals, the entries that make earlier transactions final.</param>
/// <param name="RevisionBound">A version up to which nothing differs.</param>
public sealed record SpaceDelta(IReadOnlyList<ChangedFate> Fates, IReadOnlyList<ContentHash> Members, bool IsSealed, DagVersion RevisionBound)
    : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Fates.Count + Members.Count == 0 && !IsSealed;

    /// <summary>
    /// The concurrent seals (entries that make their history final) in the end version: see
    /// <see cref="ReplicatedSpace.ContradictingSeals"/>. Empty if the two versions have the same seals.
    /// </summary>
    public IReadOnlyList<ContentHash> ContradictingSeals { get; init; } = [];

    // Computes the difference between two versions.
    // Their ordered entries are linked lists that share the nodes of their common prefix, so only the nodes after that prefix are compared.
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
        return new(fates, members.Order().Select(member => space.Format.MemberAt(member).Id).ToArray(), isSealed, bound)
        {
            ContradictingSeals = isSealed ? space.ContradictingSeals(end.Version) : [],
        };
    }

    // Returns true if two orders contain different seals (entries that make their history final).
    // Comparing only the last seal is not enough, because a new seal that is concurrent with it can be ordered before it.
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

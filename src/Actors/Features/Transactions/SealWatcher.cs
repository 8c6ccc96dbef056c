using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Detects when the stored seals of a space begin to contradict each other. For other types of object it finds nothing.</summary>
/// <remarks>
/// A seal makes the order of a space's transactions final. Contradictions that are already stored when the watcher is created do not count as new,
/// because they were reported when they were stored.
/// </remarks>
internal sealed class SealWatcher(LocalObject local)
{
    private IReadOnlyList<ContentHash> _known = ContradictingSealsOf(local);

    /// <summary>Returns true if seals contradict each other, and they are not the same seals as at the previous check.</summary>
    /// <param name="authority">The space's seal authority, which signed the seals.</param>
    /// <param name="seals">The seals that contradict each other.</param>
    public bool TryFindNewContradiction([NotNullWhen(true)] out string? authority, out IReadOnlyList<ContentHash> seals)
    {
        seals = ContradictingSealsOf(local);
        bool isNew = seals.Count > 0 && !seals.SequenceEqual(_known);
        _known = seals;
        authority = isNew ? ((ReplicatedSpace)local.Replica.Object!).Create.SealAuthority! : null;
        return isNew;
    }

    private static IReadOnlyList<ContentHash> ContradictingSealsOf(LocalObject local) =>
        (local.Replica.Object as ReplicatedSpace)?.ContradictingSeals(local.Durable.Version) ?? [];
}

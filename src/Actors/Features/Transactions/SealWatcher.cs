using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>
/// Detects when a space (a transactional group of objects) gets seals that contradict each other.
/// A seal is a signed entry that makes the order of earlier transactions final.
/// </summary>
/// <remarks>
/// Contradictions that exist when the watcher is created are not new, because they were reported when they were stored.
/// For an object that is not a space, the watcher finds nothing.
/// </remarks>
internal sealed class SealWatcher(LocalObject local)
{
    private IReadOnlyList<ContentHash> _known = ContradictingSealsOf(local);

    /// <summary>
    /// Returns true if the space has seals (entries that make the transaction order final) that contradict each other, and this set of
    /// seals has changed since the previous call.
    /// </summary>
    /// <param name="authority">The key that is entitled to sign the space's seals, and that signed these.</param>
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

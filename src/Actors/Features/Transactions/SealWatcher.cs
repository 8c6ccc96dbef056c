using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Detects when a space gets seals that contradict each other.
/// A seal is a signed entry that makes the order of earlier transactions final.
/// </summary>
/// <remarks>
/// Contradictions that exist when the watcher is created are not new, because they were reported when they were stored.
/// For an object that is not a space, the watcher finds nothing.
/// </remarks>
internal sealed class SealWatcher(ObjectMachine machine)
{
    private IReadOnlyList<ContentHash> _known = ContradictingSealsOf(machine);

    /// <summary>
    /// Returns true if the space's seals contradict each other in a new way. A seal is an entry that makes the order of transactions final.
    /// </summary>
    /// <param name="authority">The key that signed the seals. It is the key that is entitled to seal this space.</param>
    /// <param name="seals">The seals that contradict each other. They count as new if the previous call found a different list.</param>
    public bool TryFindNewContradiction([NotNullWhen(true)] out string? authority, out IReadOnlyList<ContentHash> seals)
    {
        seals = ContradictingSealsOf(machine);
        bool isNew = seals.Count > 0 && !seals.SequenceEqual(_known);
        _known = seals;
        authority = isNew ? SpaceOf(machine)!.Create.SealAuthority! : null;
        return isNew;
    }

    private static IReadOnlyList<ContentHash> ContradictingSealsOf(ObjectMachine machine) =>
        SpaceOf(machine)?.ContradictingSeals(machine.Local.Durable.Version) ?? [];

    private static ReplicatedSpace? SpaceOf(ObjectMachine machine) => machine.Local.Replica.Object as ReplicatedSpace;
}

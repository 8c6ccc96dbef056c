using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>
/// Decides which identity holds which capability, taking into account all entries of one version.
/// The rules changed between releases of the TypeScript implementation, so this interface has more than one implementation.
/// </summary>
internal interface ICapabilityJudge
{
    /// <summary>
    /// The version that this instance knows. A query may ask about an earlier version, but concurrent revokes in this version still apply to that query.
    /// </summary>
    DagVersion From { get; }

    /// <summary>Returns true if the identity holds the capability at a version.</summary>
    bool Has(string keyId, string cap, DagVersion at);

    /// <summary>
    /// Returns a capability's definition at a version: the entries that created it and are not cancelled by a deletion, and the capabilities that manage it.
    /// </summary>
    CapabilityRule RuleOf(string cap, DagVersion at);

    /// <summary>
    /// A new revoke can change the effect of old grants and revokes that are concurrent with it.
    /// This method returns the pairs of capability and identity that may have been affected in this way between <paramref name="before"/>
    /// and <see cref="From"/>.
    /// </summary>
    IReadOnlyCollection<string> RevisedSince(DagVersion before);

    /// <summary>
    /// Returns an earlier version whose answers are the same at <paramref name="before"/> and at <see cref="From"/>.
    /// Answers about later entries may differ, for example because of a new concurrent revoke.
    /// </summary>
    DagVersion BoundOf(DagVersion before);

    /// <summary>Creates the implementation for the object's rule set.</summary>
    public static ICapabilityJudge Of(ReplicatedCapabilities caps, DagVersion from) =>
        caps.Scope.Rules.HasCapabilitySlots ? new SlotJudge(caps, from) : new CapabilityJudge(caps, from);
}

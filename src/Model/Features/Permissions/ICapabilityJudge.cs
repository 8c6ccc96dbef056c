namespace Hhs.Model.Types.Capabilities;

/// <summary>
/// Decides which identity holds which capability, taking into account all entries of one version.
/// The rules changed between releases of the TypeScript implementation, so this interface has more than one implementation.
/// </summary>
internal interface ICapabilityJudge
{
    /// <summary>The version whose entries are taken into account. Its revokes also cancel concurrent operations when an earlier version is queried.</summary>
    DagVersion From { get; }

    /// <summary>Returns true if the identity holds the capability at a version.</summary>
    bool Has(string keyId, string cap, DagVersion at);

    /// <summary>
    /// Returns a capability's definition at a version: the entries that created it and are not cancelled by a deletion, and the capabilities that manage it.
    /// </summary>
    CapabilityRule RuleOf(string cap, DagVersion at);

    /// <summary>
    /// Returns the pairs of capability and identity whose existing grants and revokes may have a different effect at <see cref="From"/>
    /// than they had at <paramref name="before"/>. A newly arrived concurrent revoke can cause that.
    /// </summary>
    IReadOnlyCollection<string> RevisedSince(DagVersion before);

    /// <summary>
    /// Returns a version up to which this evaluator, which knows the entries of <see cref="From"/>, gives the same answers as one that
    /// knows the entries of <paramref name="before"/>.
    /// </summary>
    DagVersion BoundOf(DagVersion before);

    /// <summary>Creates the implementation for the object's rule set.</summary>
    public static ICapabilityJudge Of(ReplicatedCapabilities caps, DagVersion from) =>
        caps.Scope.Rules.HasCapabilitySlots ? new SlotJudge(caps, from) : new CapabilityJudge(caps, from);
}

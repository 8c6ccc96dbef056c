namespace Hhs.Model.Types.Capabilities;

/// <summary>Decides which identity holds which capability, as judged from one version. Each implementation serves different rule sets.</summary>
internal interface ICapabilityJudge
{
    /// <summary>The version from which capabilities are judged.</summary>
    DagVersion From { get; }

    /// <summary>Returns true if the identity holds the capability at a version.</summary>
    bool Has(string keyId, string cap, DagVersion at);

    /// <summary>Returns the surviving origins and the managers of a capability at a version.</summary>
    CapabilityRule RuleOf(string cap, DagVersion at);

    /// <summary>
    /// Returns the pairs of capability and identity whose old grants and revokes may count differently from another version than from <see cref="From"/>.
    /// </summary>
    IReadOnlyCollection<string> RevisedSince(DagVersion before);

    /// <summary>Returns a version at and below which all answers are the same, whether judged from the given version or from <see cref="From"/>.</summary>
    DagVersion BoundOf(DagVersion before);

    /// <summary>Creates the implementation for the object's rule set.</summary>
    public static ICapabilityJudge Of(ReplicatedCapabilities caps, DagVersion from) =>
        caps.Scope.Rules.HasCapabilitySlots ? new SlotJudge(caps, from) : new CapabilityJudge(caps, from);
}

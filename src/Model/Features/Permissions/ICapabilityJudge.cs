namespace Hhs.Model.Types.Capabilities;

/// <summary>Judge of who holds which capability, from the point of view of one version; each has the rules of some rule sets.</summary>
internal interface ICapabilityJudge
{
    /// <summary>The version that is judged from.</summary>
    DagVersion From { get; }

    /// <summary>Whether an identity holds a capability at a version.</summary>
    bool Has(string who, string cap, DagVersion at);

    /// <summary>The surviving origins and the managers of a capability at a version.</summary>
    CapabilityRule RuleOf(string cap, DagVersion at);

    /// <summary>Pairs of identity and capability about which grants and revokes that both versions have may count differently.</summary>
    IReadOnlyCollection<string> RevisedSince(DagVersion before);

    /// <summary>A version at and below which all is the same as judged from another one.</summary>
    DagVersion BoundOf(DagVersion before);

    /// <summary>The judge by the rules that an object follows.</summary>
    public static ICapabilityJudge Of(ReplicatedCapabilities caps, DagVersion from) =>
        caps.Scope.Rules.HasCapabilitySlots ? new SlotJudge(caps, from) : new CapabilityJudge(caps, from);
}

namespace Hhs.Model;

/// <summary>The protocol rules of an object: how its entries are hashed and signed, which entries are valid, and which take effect.</summary>
/// <remarks>
/// This library's own data types all share one rule set. Each release of the TypeScript implementation that changed the rules has another.
/// An object gets its rule set with its first entry. That never changes, because replicas would otherwise disagree. Source: docs/protocol/rule-sets.md.
/// </remarks>
internal sealed record RuleSet(string Name)
{
    /// <summary>The form of canonical JSON that is used for payload hashes, signatures and element ids.</summary>
    public Spelling Spelling { get; init; }

    /// <summary>The maximum nesting depth of a payload.</summary>
    public int DepthMax { get; init; } = Limits.JsonDepthMax;

    /// <summary>True if a payload is refused when one of its keys has a lone surrogate.</summary>
    public bool RefusesLoneSurrogates { get; init; }

    /// <summary>True if a signature also covers the entry's predecessors and the path to the nested object.</summary>
    public bool BindsSignatures { get; init; }

    /// <summary>
    /// True if Ed25519 keys of small order and non-canonical point encodings are refused. The default validation rules (ZIP-215) accept them.
    /// </summary>
    public bool RefusesWeakSignatures { get; init; }

    /// <summary>
    /// Selects when an entry counts as concurrent with a version.
    /// Suppose that a version has the heads A and B, and a later entry descends only from A.
    /// If true, that entry is concurrent with the version. If false, an entry is concurrent only if it descends from neither head.
    /// </summary>
    public bool IsBesideVersionIfBesideATip { get; init; }

    /// <summary>
    /// Selects how far a barrier (remove-wins) delete reaches in a set. If false, the delete cancels only concurrent adds.
    /// If true, the element is hidden in every version that is concurrent with the delete.
    /// </summary>
    /// <remarks>If true, a set with support for barrier deletes also refuses ordinary deletes.</remarks>
    public bool JudgesBarrierDeletesByVersion { get; init; }

    /// <summary>True if a permission that is deleted and created again is the same permission. False if each creation is a new permission.</summary>
    /// <remarks>If true, grants from before the deletion apply again once the permission is recreated.</remarks>
    public bool HasCapabilitySlots { get; init; }

    /// <summary>
    /// A ref-advance operation switches an object to a newer version of its permissions. Its author may later turn out to lack permission.
    /// If this property is true, the operation is then ignored.
    /// </summary>
    public bool JudgesRefAdvances { get; init; }

    /// <summary>The protocol rules of this library's own data types, which the TypeScript implementation does not have.</summary>
    public static readonly RuleSet Native = new("hhs-actors");

    /// <summary>
    /// The protocol rules of the TypeScript implementation at commit d3c0937.
    /// They also apply to all objects of the <c>hhs/*</c> types that earlier releases of this library stored.
    /// </summary>
    public static readonly RuleSet D3c0937 = new("d3c0937") { Spelling = Spelling.D3c0937 };

    /// <summary>The protocol rules of the TypeScript implementation's release v0.1.0, the only one that is supported as a peer.</summary>
    public static readonly RuleSet Newest = new("v0.1.0")
    {
        Spelling = Spelling.Rfc8785, DepthMax = Limits.TypeScriptDepthMax, RefusesLoneSurrogates = true,
        BindsSignatures = true, RefusesWeakSignatures = true, IsBesideVersionIfBesideATip = true,
        JudgesBarrierDeletesByVersion = true, HasCapabilitySlots = true, JudgesRefAdvances = true,
    };

    /// <summary>The rule sets that an <c>hhs/*</c> object can follow, oldest first.</summary>
    public static readonly IReadOnlyList<RuleSet> TypeScriptVersions = [D3c0937, Newest];

    /// <summary>Returns the TypeScript rule set with the given name, or null if it is not supported.</summary>
    public static RuleSet? Find(string name) => name == FormerName ? Newest : TypeScriptVersions.FirstOrDefault(rules => rules.Name == name);

    /// <summary>Returns true if the type id starts with <c>hhs/</c>, which marks the types that the TypeScript implementation defines.</summary>
    public static bool IsTypeScriptType(string typeId) => typeId.StartsWith("hhs/", StringComparison.Ordinal);

    /// <summary>The name of <see cref="Newest"/> in stores and archives of earlier releases.</summary>
    public const string FormerName = "662b96b";
}

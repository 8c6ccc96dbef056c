namespace Hhs.Model.Types;

/// <summary>The protocol rules of an object: how its entries are hashed and signed, which entries are valid, and which take effect.</summary>
/// <remarks>
/// An object never changes its decided rule set, because its replicas would disagree. All native types share one rule set. Each TypeScript release
/// that changed the rules has its own. <see cref="RuleSetResolver"/> finds out which rule set an object follows.
/// Source: docs/protocol/rule-sets.md.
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

    /// <summary>True if keys of small order and non-canonical point encodings are refused, although ZIP-215 accepts them.</summary>
    public bool RefusesWeakSignatures { get; init; }

    /// <summary>True if an entry is concurrent with a version when its history lacks any of the version's heads. False if it must lack all of them.</summary>
    public bool IsBesideVersionIfBesideATip { get; init; }

    /// <summary>
    /// True if a set applies barrier (remove-wins) deletes that are concurrent with the version being read. False if it compares them with each add.
    /// </summary>
    /// <remarks>If true, a set that supports barrier deletes accepts no other deletes.</remarks>
    public bool JudgesBarrierDeletesByVersion { get; init; }

    /// <summary>True if a permission that is deleted and created again is the same permission. False if each creation is a new permission.</summary>
    /// <remarks>If true, grants from before the deletion apply again once the permission is recreated.</remarks>
    public bool HasCapabilitySlots { get; init; }

    /// <summary>
    /// True if a ref-advance, which applies a newer version of the permissions object, can be ignored for lack of permission like any other operation.
    /// </summary>
    public bool JudgesRefAdvances { get; init; }

    /// <summary>The rule set of the native types.</summary>
    public static readonly RuleSet Native = new("hhs-actors");

    /// <summary>The rule set of the TypeScript version at commit d3c0937. It also applies to all <c>hhs/*</c> objects that earlier releases stored.</summary>
    public static readonly RuleSet D3c0937 = new("d3c0937") { Spelling = Spelling.D3c0937 };

    /// <summary>The rule set of the TypeScript version since autumn 2026, as of commit 662b96b.</summary>
    public static readonly RuleSet Of662b96b = new("662b96b")
    {
        Spelling = Spelling.Rfc8785, DepthMax = Limits.TypeScriptDepthMax, RefusesLoneSurrogates = true,
        BindsSignatures = true, RefusesWeakSignatures = true, IsBesideVersionIfBesideATip = true,
        JudgesBarrierDeletesByVersion = true, HasCapabilitySlots = true, JudgesRefAdvances = true,
    };

    /// <summary>The rule set of the newest supported TypeScript release.</summary>
    public static RuleSet Newest => Of662b96b;

    /// <summary>The rule sets of all supported TypeScript releases, oldest first.</summary>
    public static readonly IReadOnlyList<RuleSet> TypeScriptVersions = [D3c0937, Of662b96b];

    /// <summary>Returns the TypeScript rule set with the given name, or null if it is not supported.</summary>
    public static RuleSet? Find(string name) => TypeScriptVersions.FirstOrDefault(rules => rules.Name == name);

    /// <summary>Returns true for the <c>hhs/*</c> types, which the TypeScript version defines.</summary>
    public static bool IsTypeScriptType(string typeId) => typeId.StartsWith("hhs/", StringComparison.Ordinal);
}

namespace Hhs.Model.Types;

/// <summary>Rule set of an object: how its entries are spelled and signed, which are admitted, and which count.</summary>
/// <remarks>
/// An object keeps the one that its log follows, whatever else changes, or its replicas would disagree. Types of ours have one. Each version of the
/// original that judges otherwise than the one before has its own here; see <see cref="Replica"/> for how an object's is found.
/// Source: docs/protocol/rule-sets.md.
/// </remarks>
internal sealed record RuleSet(string Name)
{
    /// <summary>Spelling of canonical text, for payload hashes, signatures, and ids of elements.</summary>
    public Spelling Spelling { get; init; }

    /// <summary>Deepest nesting of a payload.</summary>
    public int DepthMax { get; init; } = Limits.JsonDepthMax;

    /// <summary>Whether a payload is refused that has half a surrogate pair in a key.</summary>
    public bool RefusesLoneSurrogates { get; init; }

    /// <summary>Whether a signature names the entry's predecessors, and the nested object that it is for.</summary>
    public bool BindsSignatures { get; init; }

    /// <summary>Whether signatures are refused that ZIP-215 lets pass: by keys of small order, and with points in another spelling.</summary>
    public bool RefusesWeakSignatures { get; init; }

    /// <summary>Whether an entry is concurrent with a version as soon as it lacks one of the tips; otherwise only if it lacks all.</summary>
    public bool IsBesideVersionIfBesideATip { get; init; }

    /// <summary>Whether sets judge barrier deletes by the version that is asked about; otherwise by each add.</summary>
    /// <remarks>Sets that have them then take no other deletes.</remarks>
    public bool JudgesBarrierDeletesByVersion { get; init; }

    /// <summary>Whether a capability is one slot that goes on and off; otherwise each creation is its own.</summary>
    /// <remarks>Grants from before a deletion then count again once the capability is made again.</remarks>
    public bool HasCapabilitySlots { get; init; }

    /// <summary>Whether ref-advances are judged like other operations, and looked through where they are void.</summary>
    public bool JudgesRefAdvances { get; init; }

    /// <summary>Of our own types.</summary>
    public static readonly RuleSet Ours = new("hhs-actors");

    /// <summary>Of the original at commit d3c0937, and of its objects in stores of earlier releases.</summary>
    public static readonly RuleSet D3c0937 = new("d3c0937") { Spelling = Spelling.D3c0937 };

    /// <summary>Of the original since autumn 2026, as at commit 662b96b.</summary>
    public static readonly RuleSet Of662b96b = new("662b96b")
    {
        Spelling = Spelling.Rfc8785, DepthMax = Limits.OriginalDepthMax, RefusesLoneSurrogates = true,
        BindsSignatures = true, RefusesWeakSignatures = true, IsBesideVersionIfBesideATip = true,
        JudgesBarrierDeletesByVersion = true, HasCapabilitySlots = true, JudgesRefAdvances = true,
    };

    /// <summary>Of the newest original that is known here.</summary>
    public static RuleSet Newest => Of662b96b;

    /// <summary>Those of the original, the oldest first.</summary>
    public static readonly IReadOnlyList<RuleSet> OfOriginals = [D3c0937, Of662b96b];

    /// <summary>The one of the original with a name; null if it is not known here.</summary>
    public static RuleSet? Find(string name) => OfOriginals.FirstOrDefault(rules => rules.Name == name);

    /// <summary>Whether a type is one of the original's.</summary>
    public static bool IsOfOriginal(string typeId) => typeId.StartsWith("hhs/", StringComparison.Ordinal);
}

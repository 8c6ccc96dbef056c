using Hhs.Model.Parts;
using Hhs.Model.States;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Types;

/// <summary>Finds out which rule set a replica's object follows.</summary>
/// <remarks>
/// The <c>hhs/*</c> types are shared with the TypeScript version, whose releases hash, sign and validate differently.
/// The create payload does not name the release. So a replica assumes a rule set until an entry fits only one of them.
/// That entry gets a tag with the rule set's name, from which the decision is restored when the object is loaded again.
/// Source: docs/protocol/rule-sets.md#which-one-an-object-follows.
/// </remarks>
internal sealed class RuleSetResolver(Replica replica, ObjectScope scope, TypeRegistry types)
{
    private RuleSet? _assumed;   // Replaces the type registry's default assumption.
    private bool _isExplicit;   // True if an invitation or the local user has named the assumed rule set.

    /// <summary>The rule set that the caller has chosen for a new object. It has no effect on native types, or after the create entry.</summary>
    public RuleSet? Chosen { get; set; }

    /// <summary>The name of the current rule set, followed by "?" while the rule set is only assumed.</summary>
    public string StoredName => scope.IsRuleSetDecided ? scope.Rules.Name : scope.Rules.Name + AssumedSuffix;

    /// <summary>Returns true if this release has the rule set with the given <see cref="StoredName"/>.</summary>
    public static bool IsSupported(string storedName) => RuleSet.Find(storedName.TrimEnd(AssumedSuffix[0])) is not null;

    /// <summary>Returns the <see cref="StoredName"/> that an object's tags record, or null if they record none. The tags must be in log order.</summary>
    public static string? FindInTags(IEnumerable<Tag> tags)
    {
        string? found = null;
        foreach (var tag in tags)
        {
            if (tag.Key == TagKey && (found is null || IsAssumed(found))) found = tag.Value;
        }
        return found;
    }

    /// <summary>Starts an empty replica with the rule set that another copy has recorded as its <see cref="StoredName"/>. Null is ignored.</summary>
    /// <exception cref="InvalidDataException">This release does not have the rule set.</exception>
    public void Import(string? storedName)
    {
        if (storedName is null) return;
        _assumed = RuleSet.Find(storedName.TrimEnd(AssumedSuffix[0])) ?? throw Unsupported(storedName);
        if (!IsAssumed(storedName)) Chosen = _assumed;
    }

    /// <summary>Assumes another rule set, unless the object's rule set is already decided.</summary>
    /// <param name="rules">The rule set to assume.</param>
    /// <param name="isExplicit">
    /// True if an invitation or the user has named the rule set. Then only an entry signed by a creator of the object can select another rule set.
    /// </param>
    public void Assume(RuleSet rules, bool isExplicit)
    {
        _isExplicit |= isExplicit;
        if (replica.Object is null) _assumed = rules;
        else if (!scope.IsRuleSetDecided && rules != scope.Rules) replica.SwitchRules(rules);
    }

    /// <summary>Sets the first rule set from the create entry, the caller's choice and the assumption.</summary>
    public void Initialize(Entry create, bool isDecided)
    {
        scope.Rules = types.RulesRevealedBy(create, Chosen ?? _assumed);
        scope.IsRuleSetDecided = isDecided || Chosen is not null;
    }

    /// <summary>Restores the rule set of a stored <c>hhs/*</c> object from the tags in its log.</summary>
    /// <exception cref="InvalidDataException">This release does not have the rule set.</exception>
    public void RestoreFromLog(bool isTypeKnown)
    {
        if (!isTypeKnown)
        {
            scope.Rules = RuleSet.Newest;
            return;
        }
        string first = FindInTags(scope.Log.TagsOf(0)) ?? RuleSet.D3c0937.Name;
        // Search for each rule set's tag separately, because a query by tag key would build the whole tag index.
        var decided = IsAssumed(first)
            ? RuleSet.TypeScriptVersions.FirstOrDefault(rules => scope.Log.EntriesWith(new(TagKey, rules.Name)).Count > 0)
            : null;
        string name = decided?.Name ?? first.TrimEnd(AssumedSuffix[0]);
        scope.IsRuleSetDecided = decided is not null || name == first;
        scope.Rules = RuleSet.Find(name) ?? throw Unsupported(name);
    }

    /// <summary>Returns true if the entry decides a rule set that was only assumed, and switches the replica to that rule set.</summary>
    /// <remarks>Switching is safe, because all earlier entries of the log are valid under both rule sets.</remarks>
    public bool TryDecide(Entry entry)
    {
        if (scope.IsRuleSetDecided || entry.Payload is not Literal.Map payload) return false;
        var difference = entry.SpellingDifference;
        // Anybody can write such an unsigned operation. An attacker could use it to split the replicas, so it never overrides a named rule set.
        bool isByAnybody = replica.Object!.IsVersionSpecific(payload);
        var decided = isByAnybody && _isExplicit ? null : replica.Object.RulesRevealedBy(payload, entry.Header.PrevEntryHashes);
        // Elements are indexed by the hash of their canonical JSON, so the object must follow the form that the element's writer used.
        if (difference.HasFlag(TextDifference.Escapes) && isByAnybody && !_isExplicit) decided ??= RulesByHash(entry);
        if (decided is not null && decided != scope.Rules) replica.SwitchRules(decided);
        // An array of over ten items makes the assumption final, because the same hash would mean a different payload under the other rules.
        return decided is not null || difference == TextDifference.Order;
    }

    /// <summary>Returns true if the elements in a partial copy's snapshot show that the assumed form of canonical JSON is wrong.</summary>
    /// <remarks>The key of a set element is the hash of its canonical JSON, so the keys reveal which form the object uses.</remarks>
    public bool SnapshotUsesOtherSpelling(PartialCopyExtent held)
    {
        if (scope.IsRuleSetDecided || replica.Object is not ReplicatedSet { Create.ContentType: null } set) return false;
        return held.Ranges
            .Where(range => range.Collection == StateNames.Elements)
            .SelectMany(range => range.Items)
            .Any(item => !set.PossibleHashesOf(SnapshotRange.ValueOf(item)).Any(name => name.ToBytes().AsSpan().SequenceEqual(item.Key.Span)));
    }

    private static RuleSet RulesByHash(Entry entry) =>
        CanonicalJson.Hash(entry.Payload, Spelling.D3c0937) == entry.Header.PayloadHash ? RuleSet.D3c0937 : RuleSet.Newest;

    private static bool IsAssumed(string storedName) => storedName.EndsWith(AssumedSuffix, StringComparison.Ordinal);

    private static InvalidDataException Unsupported(string rules) =>
        new($"the object follows the rules of TypeScript version {Reject.Excerpt(rules)}, which this release does not support: install a newer release");

    /// <summary>The key of the tag that records the rule set, on the create entry and on the deciding entry.</summary>
    public const string TagKey = "rules";

    // Follows the name of a rule set that no entry has decided yet.
    private const string AssumedSuffix = "?";
}

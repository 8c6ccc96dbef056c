namespace Hhs.Model;

/// <summary>
/// Determines which rule set an object follows. A rule set is the way one release of the protocol's TypeScript implementation hashes, signs
/// and validates entries.
/// </summary>
/// <remarks>
/// This matters for the data types <c>hhs/*</c>, which are shared with that implementation. An object's first entry does not say which release created it.
/// So a replica assumes a rule set until it sees an entry that fits only one rule set.
/// That entry is indexed with a tag that names the rule set, so the decision can be restored when the object is loaded again.
/// Source: docs/protocol/rule-sets.md#which-one-an-object-follows.
/// </remarks>
internal sealed class RuleSetResolver(Replica replica, ObjectScope scope, TypeRegistry types)
{
    private RuleSet? _assumed;   // The validation rules to assume until an entry reveals the real ones. Null to use the type registry's default.
    private bool _isExplicit;   // True if the assumed validation rules were named by an invitation or by the local user, instead of being a guess.

    /// <summary>
    /// The hashing and validation rules that the caller has chosen for a new object. Set them before the first entry is added.
    /// They affect only the data types that are shared with the TypeScript implementation.
    /// </summary>
    public RuleSet? Chosen { get; set; }

    /// <summary>The name of the object's current hashing and validation rules. A trailing "?" means that the rules are only assumed so far.</summary>
    public string StoredName => scope.IsRuleSetDecided ? scope.Rules.Name : scope.Rules.Name + AssumedSuffix;

    /// <summary>
    /// Returns true if this release implements the hashing and validation rules with the given name. The name has the format of <see cref="StoredName"/>.
    /// </summary>
    public static bool IsSupported(string storedName) => RuleSet.Find(storedName.TrimEnd(AssumedSuffix[0])) is not null;

    /// <summary>
    /// Searches an object's index tags for the name of its validation rules. The tags must be in log order.
    /// Returns the name in the format of <see cref="StoredName"/>, or null if no tag names the rules.
    /// </summary>
    public static string? FindInTags(IEnumerable<Tag> tags)
    {
        string? found = null;
        foreach (var tag in tags)
        {
            if (tag.Key == TagKey && (found is null || IsAssumed(found))) found = tag.Value;
        }
        return found;
    }

    /// <summary>
    /// Makes an empty replica use the same hashing and validation rules as another copy of the object.
    /// Pass that copy's <see cref="StoredName"/>. Null is ignored.
    /// </summary>
    /// <exception cref="InvalidDataException">This release does not implement those rules.</exception>
    public void Import(string? storedName)
    {
        if (storedName is null) return;
        _assumed = RuleSet.Find(storedName.TrimEnd(AssumedSuffix[0])) ?? throw Unsupported(storedName);
        if (!IsAssumed(storedName)) Chosen = _assumed;
    }

    /// <summary>Assumes that the object follows the given hashing and validation rules. It does not change rules that are already certain.</summary>
    /// <param name="rules">The rules to assume.</param>
    /// <param name="isExplicit">
    /// True if an invitation or the user has named the rules. Then only an entry signed by a creator of the object can select other rules.
    /// </param>
    public void Assume(RuleSet rules, bool isExplicit)
    {
        _isExplicit |= isExplicit;
        if (replica.Object is null) _assumed = rules;
        else if (!scope.IsRuleSetDecided && rules != scope.Rules) replica.SwitchRules(rules);
    }

    /// <summary>
    /// Sets the object's initial hashing and validation rules.
    /// They are the rules that its first entry reveals, or else those that the caller has chosen, or else the assumed rules.
    /// </summary>
    public void Initialize(Entry create, bool isDecided)
    {
        scope.Rules = types.RulesRevealedBy(create, Chosen ?? _assumed);
        scope.IsRuleSetDecided = isDecided || Chosen is not null;
    }

    /// <summary>
    /// Restores the hashing and validation rules of a stored object from the index tags in its log.
    /// It is used for the data types that are shared with the TypeScript implementation.
    /// </summary>
    /// <exception cref="InvalidDataException">This release does not implement those rules.</exception>
    public void RestoreFromLog(bool isTypeKnown)
    {
        if (!isTypeKnown)
        {
            scope.Rules = RuleSet.Newest;
            return;
        }
        string first = FindInTags(scope.Log.TagsOf(0)) ?? RuleSet.D3c0937.Name;
        // If the first entry only assumed the rules, a later entry may have settled them. That entry has an index tag with their name.
        // Look up each possible name separately, because a search by tag key would make the log build its whole index.
        var decided = IsAssumed(first)
            ? RuleSet.TypeScriptVersions.FirstOrDefault(rules => scope.Log.EntriesWith(new(TagKey, rules.Name)).Count > 0)
            : null;
        string name = decided?.Name ?? first.TrimEnd(AssumedSuffix[0]);
        scope.IsRuleSetDecided = decided is not null || name == first;
        scope.Rules = RuleSet.Find(name) ?? throw Unsupported(name);
    }

    /// <summary>
    /// Tries to learn the object's validation rules from an entry, and switches the replica to them if necessary.
    /// Returns true if the entry settles the rules. Returns false if it does not, or if they were already settled.
    /// </summary>
    /// <remarks>Switching is safe, because all earlier entries of the log are valid under both the old and the new rules.</remarks>
    public bool TryDecide(Entry entry)
    {
        if (scope.IsRuleSetDecided || entry.Payload is not Literal.Map payload) return false;
        var difference = entry.SpellingDifference;
        // Some unsigned operations reveal which validation rules their writer used.
        // Anybody can write one, so an attacker could use it to make replicas choose different rules.
        // So ignore this evidence if an invitation or the user has named the rules.
        bool isByAnybody = replica.Object!.IsVersionSpecific(payload);
        var decided = isByAnybody && _isExplicit ? null : replica.Object.RulesRevealedBy(payload, entry.Header.PrevEntryHashes);
        // The two forms of canonical JSON escape control characters differently, so the hash of this payload reveals the writer's form.
        // Adopt that form. A set identifies its elements by hash, so all replicas must hash them alike.
        if (difference.HasFlag(TextDifference.Escapes) && isByAnybody && !_isExplicit) decided ??= RulesByHash(entry);
        if (decided is not null && decided != scope.Rules) replica.SwitchRules(decided);
        // An array of over ten items also settles the rules: the assumed rules can no longer change.
        // The two forms of canonical JSON order such an array differently. After a switch, the entry's hash would stand for a different payload.
        return decided is not null || difference == TextDifference.Order;
    }

    /// <summary>Returns true if a set's snapshot shows that this replica has assumed the wrong form of canonical JSON.</summary>
    /// <remarks>A snapshot stores each element under the hash of its canonical JSON, so these hashes reveal which form the set uses.</remarks>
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

    /// <summary>
    /// The key of the index tag that records which validation rules an object follows.
    /// The tag is on the object's first entry, and on the later entry, if any, that made the rules certain.
    /// </summary>
    public const string TagKey = "rules";

    // Appended to the stored name of an object's validation rules while those rules are only assumed.
    private const string AssumedSuffix = "?";
}

using Hhs.Model.Parts;
using Hhs.Model.States;
using Hhs.Model.Types.Opaque;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Types;

/// <summary>Rule set of the object: how it is found, and kept in tags.</summary>
/// <remarks>Source: docs/protocol/rule-sets.md#which-one-an-object-follows.</remarks>
public sealed partial class Replica
{
    private readonly List<int> _respelled = [];
    private RuleSet? _assumed;   // in the place of that of the registry
    private bool _isSaid;   // by an invitation, or whoever has the object here

    /// <summary>Rule set that the object follows.</summary>
    internal RuleSet Rules => _scope.Rules;

    /// <summary>Whether the log has told the rule set, or somebody has chosen it; until then it is assumed.</summary>
    internal bool AreRulesFound => _scope.AreRulesFound;

    /// <summary>Has the object follow a rule set from its create entry on; of types of ours, and of an object that is here, nothing changes.</summary>
    internal RuleSet? Chosen { get; set; }

    /// <summary>Name of the rule set, with a mark if no entry has told it yet, to be kept beside the object; null for types of ours.</summary>
    internal string? KnownRules => Object is not null && RuleSet.IsOfOriginal(Object.TypeId) ? MarkedRulesName : null;

    private string MarkedRulesName => _scope.AreRulesFound ? Rules.Name : Rules.Name + Assumed;

    /// <summary>Has the object begin with what was known of its rule set elsewhere.</summary>
    /// <exception cref="InvalidDataException">These rules are not known here.</exception>
    internal void TakeRules(string? known)
    {
        if (known is null) return;
        _assumed = RuleSet.Find(known.TrimEnd(Assumed[0])) ?? throw Unknown(known);
        if (!known.EndsWith(Assumed, StringComparison.Ordinal)) Chosen = _assumed;
    }

    /// <summary>Whether <see cref="TakeRules"/> would do.</summary>
    internal static bool KnowsRules(string known) => RuleSet.Find(known.TrimEnd(Assumed[0])) is not null;

    /// <summary>What the tags of an object's entries, in their order, say of its rule set: as <see cref="KnownRules"/>.</summary>
    internal static string? RulesIn(IEnumerable<Tag> tags)
    {
        string? found = null;
        foreach (var tag in tags) if (tag.Key == RulesKey && found?.EndsWith(Assumed, StringComparison.Ordinal) != false) found = tag.Value;
        return found;
    }

    /// <summary>How payloads are spelled that the object takes; null where it cannot read them, and takes either.</summary>
    internal Spelling? Spelling => Object is OpaqueObject && RuleSet.IsOfOriginal(Object.TypeId) ? null : Rules.Spelling;

    /// <summary>Numbers of the entries whose payloads are hashed as RFC 8785 spells them, and not in the former spelling, too. Ascending.</summary>
    internal IReadOnlyList<int> Respelled => _respelled;

    private void ReadRules(bool isRead)
    {
        _respelled.AddRange(EntriesWith(Respelling));
        if (!isRead)
        {
            _scope.Rules = RuleSet.Newest;
            return;
        }
        string first = RulesIn(Log.TagsOf(0)) ?? RuleSet.D3c0937.Name;
        // Searched for one by one: whoever asks for a key has all tags read.
        var told = first.EndsWith(Assumed, StringComparison.Ordinal)
            ? RuleSet.OfOriginals.FirstOrDefault(rules => EntriesWith(new(RulesKey, rules.Name)).Count > 0) : null;
        string name = told?.Name ?? first.TrimEnd(Assumed[0]);
        _scope.AreRulesFound = told is not null || name == first;
        _scope.Rules = RuleSet.Find(name) ?? throw Unknown(name);
    }

    private void BeginRules(Entry create, bool isFound) =>
        (_scope.Rules, _scope.AreRulesFound) = (_types.RulesToldBy(create, Chosen ?? _assumed), isFound || Chosen is not null);

    // The elements that a part begins with are named by the hashes of their texts, and so tell how the object spells them.
    private bool HasOtherSpelling(HeldPart held) => !AreRulesFound && Object is ReplicatedSet { Create.ContentType: null } set
        && held.Ranges.Where(range => range.Collection == StateNames.Elements).SelectMany(range => range.Items)
            .Any(item => !set.NamesOf(HeldRange.ValueOf(item)).Any(name => name.ToBytes().AsSpan().SequenceEqual(item.Key.Span)));

    private IReadOnlyList<int> EntriesWith(Tag tag) => Log.EntriesBetween(DagVersion.Empty, Log.FrontierVersion, TagFilter.Of(tag));

    // All that is in the log so far fits the assumed rule set and the one that is told alike.
    private bool TryFindRules(Entry entry)
    {
        if (_scope.AreRulesFound || entry.Payload is not Literal.Map payload) return false;
        var difference = entry.Difference;
        bool isByAnybody = Object!.IsOfOneVersion(payload);   // who could part those that share the object with it
        var told = isByAnybody && _isSaid ? null : Object.RulesToldBy(payload, entry.Header.PrevEntryHashes);
        // The index has elements by the hash of their text: it would be wrong by the rules of who spells it otherwise.
        if (difference.HasFlag(TextDifference.Escapes) && isByAnybody && !_isSaid)
            told ??= CanonicalJson.Hash(payload, Json.Spelling.D3c0937) == entry.Header.PayloadHash ? RuleSet.D3c0937 : RuleSet.Newest;
        if (told is not null && told != Rules) Follow(told);
        // By other rules the payload of a long array would be another one, so there is no way back.
        return told is not null || difference == TextDifference.Order;
    }

    /// <summary>Assumes another rule set, as long as the log does not tell.</summary>
    /// <param name="rules">The rule set.</param>
    /// <param name="isSaid">Whether somebody has said so who shares the object: then only what its creators have signed tells otherwise.</param>
    internal void Assume(RuleSet rules, bool isSaid = false)
    {
        _isSaid |= isSaid;
        if (Object is null) _assumed = rules;
        else if (!AreRulesFound && rules != Rules) Follow(rules);
    }

    /// <summary>Assumes the rule set of the capability object that the object observes: who writes first signs in its way.</summary>
    internal void AssumeObserved()
    {
        if (Object?.ObservedRules is { } rules) Assume(rules);
    }

    private void Follow(RuleSet rules)
    {
        _scope.Rules = rules;
        if (_types.TryGet(Object!.TypeId, out var type)) Object = type.Open(_scope, _scope.PayloadOf(0));
    }

    private static InvalidDataException Unknown(string rules) =>
        new($"the object follows the rules of the original at {Reject.Excerpt(rules)}, which are not known here: install a newer release");

    private Reject? WhyOutOfBounds(Entry entry) => PayloadBounds.Check(entry.Payload, Rules.DepthMax, Rules.RefusesLoneSurrogates);

    // Behind the name of a rule set that no entry has told yet.
    private const string Assumed = "?";

    /// <summary>Tag key of the rule set that an entry tells.</summary>
    internal const string RulesKey = "rules";

    /// <summary>On entries whose payloads earlier releases cannot check.</summary>
    private static readonly Tag Respelling = new("text", "rfc8785");
}

using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Types;

/// <summary>The types that a node can interpret, by type id.</summary>
public sealed partial class TypeRegistry
{
    private readonly Dictionary<string, IReplicatedType> _types = new(StringComparer.Ordinal);

    /// <summary>A registry of the types given.</summary>
    /// <exception cref="ArgumentException">Two types have one id.</exception>
    public TypeRegistry(params ReadOnlySpan<IReplicatedType> types)
    {
        foreach (var type in types) _types.Add(type.TypeId, type);
    }

    /// <summary>These types and more.</summary>
    /// <exception cref="ArgumentException">Two types have one id.</exception>
    public TypeRegistry With(params ReadOnlySpan<IReplicatedType> types) =>
        new([.. _types.Values, .. types]) { RelaysUnknown = RelaysUnknown, OriginalRules = OriginalRules };

    /// <summary>These types, with another <see cref="OriginalRules"/>.</summary>
    internal TypeRegistry Assuming(RuleSet rules) => new([.. _types.Values]) { RelaysUnknown = RelaysUnknown, OriginalRules = rules };

    /// <summary>Whether objects of unknown types are kept and relayed unread (default), rather than refused.</summary>
    /// <remarks>Source: docs/protocol/types.md.</remarks>
    public bool RelaysUnknown { get; init; } = true;

    /// <summary>Rule set that is assumed of objects of the original's types whose log has not told theirs yet.</summary>
    internal RuleSet OriginalRules { get; init; } = RuleSet.Newest;

    /// <summary>Rule set that a new object follows.</summary>
    /// <param name="create">Its create payload.</param>
    /// <param name="chosen">What it is to follow if it is of one of the original's types; null for <see cref="OriginalRules"/>.</param>
    internal RuleSet RulesOf(Literal.Map create, RuleSet? chosen = null) =>
        RuleSet.IsOfOriginal(create.Text("type") ?? "") ? chosen ?? OriginalRules : RuleSet.Ours;

    /// <summary>The same where objects are here already.</summary>
    /// <remarks>A program finds its own object by equal options, also one that an earlier version spelled otherwise.</remarks>
    internal RuleSet RulesOf(Literal.Map create, RuleSet? chosen, Func<ContentHash, bool> isHere)
    {
        var rules = RulesOf(create, chosen);
        if (chosen is not null || rules == RuleSet.Ours || TwoTexts.Of(create) == TextDifference.None || isHere(CreateEntry(create, rules).Hash)) return rules;
        return RuleSet.OfOriginals.FirstOrDefault(other => isHere(CreateEntry(create, other).Hash)) ?? rules;
    }

    /// <summary>The create entry of a new object, whose hash is the object's id: it depends on the rule set.</summary>
    internal Entry CreateEntry(Literal.Map create, RuleSet? chosen = null) => Entry.Make(create, Position.Empty, RulesOf(create, chosen).Spelling);

    /// <summary>Rule set that an object follows as far as its create entry tells.</summary>
    /// <remarks>
    /// A control character tells, since no text with one can be of both spellings. A long array does not, as peers could show one text as two payloads; of
    /// these either is taken, for in create payloads the order says nothing.
    /// </remarks>
    internal RuleSet RulesToldBy(Entry create, RuleSet? chosen = null)
    {
        string typeId = (create.Payload as Literal.Map)?.Text("type") ?? "";
        if (!RuleSet.IsOfOriginal(typeId)) return RuleSet.Ours;
        if (!TryGet(typeId, out _)) return RuleSet.Newest;   // relayed unread
        var assumed = chosen ?? OriginalRules;
        if (!TwoTexts.Of(create.Payload).HasFlag(TextDifference.Escapes)) return assumed;
        return CanonicalJson.Hash(create.Payload, assumed.Spelling) == create.Header.PayloadHash
            ? assumed : RuleSet.OfOriginals.Last(rules => rules.Spelling != assumed.Spelling);
    }

    /// <summary>The type with an id, if it is known.</summary>
    public bool TryGet(string typeId, [NotNullWhen(true)] out IReplicatedType? type) => _types.TryGetValue(typeId, out type);

    /// <summary>The description of the type with an id; null if it has none, or is not known.</summary>
    public TypeDescription? Describe(string typeId) => TryGet(typeId, out var type) ? type.Description : null;

    /// <summary>The descriptions of all types, in the order of their names.</summary>
    public IReadOnlyList<TypeDescription> Descriptions =>
        field ??= [.. _types.Values
            .Select(type => type.Description)
            .OfType<TypeDescription>()
            .DistinctBy(type => type.Name)
            .OrderBy(type => type.Name, StringComparer.Ordinal)];

    /// <summary>The descriptions of the types whose objects can be in others.</summary>
    public IReadOnlyList<TypeDescription> Nestable =>
        field ??= [.. Descriptions.Where(one => _types.Values.Any(type => type.CanBeNested && type.Description?.Name == one.Name))];
}

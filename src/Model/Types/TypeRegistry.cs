using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Types;

/// <summary>The data types that a node can interpret, indexed by type id.</summary>
public sealed partial class TypeRegistry
{
    private readonly Dictionary<string, IReplicatedType> _types = new(StringComparer.Ordinal);

    /// <summary>Creates a registry of the given types.</summary>
    /// <exception cref="ArgumentException">Two types have the same id.</exception>
    public TypeRegistry(params ReadOnlySpan<IReplicatedType> types)
    {
        foreach (var type in types) _types.Add(type.TypeId, type);
    }

    /// <summary>Returns a new registry with this registry's types and the given types.</summary>
    /// <exception cref="ArgumentException">Two types have the same id.</exception>
    public TypeRegistry With(params ReadOnlySpan<IReplicatedType> types) =>
        new([.. _types.Values, .. types]) { RelaysUnknown = RelaysUnknown, AssumedRules = AssumedRules, Retired = Retired };

    /// <summary>Returns a copy of this registry with a different <see cref="AssumedRules"/>.</summary>
    internal TypeRegistry WithAssumedRules(RuleSet rules) => new([.. _types.Values]) { RelaysUnknown = RelaysUnknown, AssumedRules = rules, Retired = Retired };

    /// <summary>Returns a copy of this registry with a <see cref="Retired"/> type.</summary>
    internal TypeRegistry WithRetired(IReplicatedType type) =>
        new([.. _types.Values]) { RelaysUnknown = RelaysUnknown, AssumedRules = AssumedRules, Retired = type };

    /// <summary>A type that stored private objects may contain, but no new one. Null if those cannot be read.</summary>
    internal IReplicatedType? Retired { get; private init; }

    /// <summary>True (the default) if objects of unknown types are stored and relayed without being interpreted. False if they are refused.</summary>
    /// <remarks>Source: docs/protocol/types.md.</remarks>
    public bool RelaysUnknown { get; init; } = true;

    /// <summary>The rule set of a new or downloaded <c>hhs/*</c> object, unless the user names another.</summary>
    internal RuleSet AssumedRules { get; init; } = RuleSet.Newest;

    /// <summary>Returns the version of the protocol rules that a new object will follow.</summary>
    /// <param name="create">The object's create payload.</param>
    /// <param name="chosen">The rule set to use for an <c>hhs/*</c> type, or null for <see cref="AssumedRules"/>.</param>
    internal RuleSet RulesOf(Literal.Map create, RuleSet? chosen = null) =>
        RuleSet.IsTypeScriptType(create.Text("type") ?? "") ? chosen ?? AssumedRules : RuleSet.Native;

    /// <summary>
    /// Returns the version of the protocol rules for an object that is being created.
    /// If the object already exists locally under other rules, returns those rules.
    /// </summary>
    /// <remarks>
    /// An app reopens its object by creating it again with equal options, which must give the same id.
    /// But the id is a hash that depends on the rules, and an earlier release may have used other rules.
    /// So the method also looks for the ids that other rules would give.
    /// </remarks>
    internal RuleSet RulesOf(Literal.Map create, RuleSet? chosen, Func<ContentHash, bool> existsLocally)
    {
        var rules = RulesOf(create, chosen);
        if (chosen is not null || rules == RuleSet.Native || SpellingDifferences.Of(create) == TextDifference.None
            || existsLocally(CreateEntry(create, rules).Hash)) return rules;
        return RuleSet.TypeScriptVersions.FirstOrDefault(other => existsLocally(CreateEntry(create, other).Hash)) ?? rules;
    }

    /// <summary>
    /// Returns a new object's create entry, whose hash is the object's id.
    /// The hash can depend on the chosen protocol rules, because they select the form of canonical JSON.
    /// </summary>
    internal Entry CreateEntry(Literal.Map create, RuleSet? chosen = null) => Entry.Make(create, Position.Empty, RulesOf(create, chosen).Spelling);

    /// <summary>
    /// Detects from a create entry's hash which protocol rules the object follows. Returns the assumed rules if the hash does not show that.
    /// </summary>
    /// <remarks>
    /// Different rules use different forms of canonical JSON.
    /// Only a control character in the payload reveals the form, because the forms escape it differently.
    /// The forms also order long arrays differently, but that proves nothing: a reordered array has the same hash in the other form.
    /// Array order has no meaning in a create payload, so both orders are accepted.
    /// </remarks>
    internal RuleSet RulesRevealedBy(Entry create, RuleSet? chosen = null)
    {
        string typeId = (create.Payload as Literal.Map)?.Text("type") ?? "";
        if (!RuleSet.IsTypeScriptType(typeId)) return RuleSet.Native;
        // An object of an unknown type is only passed on to peers and never interpreted, so its rules need not be detected.
        if (!TryGet(typeId, out _)) return RuleSet.Newest;
        var assumed = chosen ?? AssumedRules;
        if (!SpellingDifferences.Of(create.Payload).HasFlag(TextDifference.Escapes)) return assumed;
        return CanonicalJson.Hash(create.Payload, assumed.Spelling) == create.Header.PayloadHash
            ? assumed : RuleSet.TypeScriptVersions.Last(rules => rules.Spelling != assumed.Spelling);
    }

    /// <summary>Finds the type with the given id. Returns false if the type is not registered.</summary>
    public bool TryGet(string typeId, [NotNullWhen(true)] out IReplicatedType? type) => _types.TryGetValue(typeId, out type);

    /// <summary>The registered types.</summary>
    internal IEnumerable<IReplicatedType> All => _types.Values;

    /// <summary>Returns the description of a type, or null if the type is not registered or has no description.</summary>
    public TypeDescription? Describe(string typeId) => TryGet(typeId, out var type) ? type.Description : null;

    /// <summary>The descriptions of all types, sorted by name.</summary>
    public IReadOnlyList<TypeDescription> Descriptions =>
        field ??= [.. _types.Values
            .Select(type => type.Description)
            .OfType<TypeDescription>()
            .DistinctBy(type => type.Name)
            .OrderBy(type => type.Name, StringComparer.Ordinal)];

    /// <summary>The descriptions of the types whose objects can be nested in other objects.</summary>
    public IReadOnlyList<TypeDescription> Nestable =>
        field ??= [.. Descriptions.Where(one => _types.Values.Any(type => type.CanBeNested && type.Description?.Name == one.Name))];
}

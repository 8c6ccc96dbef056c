using System.Collections.Immutable;

namespace Hhs.Model.Types.Authority;

/// <summary>Access rules in an object's create payload: the capability object that says who holds what, and the capability that each operation needs.</summary>
/// <remarks>Which entries count by them, <see cref="ObjectAuthority"/> decides.</remarks>
/// <param name="CapabilityRef">Id of the capability object, as the create payload spells it.</param>
/// <param name="Requirements">Operation name, or <see cref="All"/>, to capability name. Any other operation is open to every enrolled identity.</param>
/// <param name="RefAdvance">Capabilities whose holders may say which version of the capability object counts.</param>
/// <param name="RefAdvanceCreators">Whether the capability object's creators may say so.</param>
public sealed record AuthorityRules(
    string CapabilityRef, IReadOnlyDictionary<string, string> Requirements, IReadOnlyList<string> RefAdvance, bool RefAdvanceCreators)
{
    /// <summary>The four optional fields that give an object of ours an authority; to be listed in its create format.</summary>
    /// <remarks>
    /// <c>capabilityRef</c> and <c>capRequirements</c> go together; <c>refAdvance</c> (default none) and <c>refAdvanceCreators</c> (default
    /// true) need them.
    /// </remarks>
    internal static readonly ImmutableArray<(string Name, bool Required, Func<Literal, bool> Check)> CreateFields =
    [
        (CapabilityRefField, false, PayloadFormat.Hash),
        (RequirementsField, false, PayloadFormat.MapOf(PayloadFormat.Text(CapNameUnitsMax), RequirementsMax)),
        (RefAdvanceField, false, PayloadFormat.ArrayOf(PayloadFormat.Text(CapNameUnitsMax), RefAdvanceMax)),
        (RefAdvanceCreatorsField, false, PayloadFormat.IsBoolean),
    ];

    /// <summary>Whether the four fields of a create payload that passed its format go together.</summary>
    /// <param name="create">The create payload.</param>
    /// <param name="operations">The names of the type's operations.</param>
    internal static Reject? Check(Literal.Map create, params IReadOnlyList<string> operations)
    {
        bool has = create.Has(CapabilityRefField);
        if (!has && (create.Has(RequirementsField) || create.Has(RefAdvanceField) || create.Has(RefAdvanceCreatorsField)))
            return new(RejectCode.InvalidOperation, "capRequirements, refAdvance and refAdvanceCreators need capabilityRef");
        if (!has) return null;
        if (create[RequirementsField] is not Literal.Map requirements) return new(RejectCode.InvalidOperation, "capabilityRef needs capRequirements");
        return CheckNames(RequirementsField, requirements.Entries.ToArray().Select(each => each.Key), operations);
    }

    /// <summary>Whether each name in a field of requirements is one of the operations.</summary>
    internal static Reject? CheckNames(string field, IEnumerable<string> names, IReadOnlyList<string> operations)
    {
        if (names.FirstOrDefault(name => !operations.Contains(name)) is not { } unknown) return null;
        return new(RejectCode.InvalidOperation,
            $"{field} names an operation that the type does not have: '{Reject.Excerpt(unknown)}'. Its operations are {string.Join(", ", operations)}");
    }

    /// <summary>Requirements with the operations in the place of <see cref="All"/>. Only those are stored, so every release judges the object alike.</summary>
    /// <remarks>Where the operations are not known (null), <see cref="All"/> stays, and the object is refused.</remarks>
    internal static IReadOnlyDictionary<string, string> SpelledOut(IReadOnlyDictionary<string, string> requirements, IReadOnlyList<string>? operations) =>
        operations is null || operations.Contains(All) || !requirements.TryGetValue(All, out string? others) ? requirements
            : requirements.Keys.Union(operations).Except([All]).ToDictionary(name => name, name => requirements.GetValueOrDefault(name, others));

    /// <summary>The rules in a create payload that passed <see cref="Check"/>; null where anybody may do anything.</summary>
    internal static AuthorityRules? Read(Literal.Map create)
    {
        if (create.Text(CapabilityRefField) is not { } reference) return null;
        var requirements = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (operation, capability) in ((Literal.Map)create[RequirementsField]!).Entries)
            requirements.Add(operation, ((Literal.String)capability).Value);
        return new(reference, requirements, PayloadFormat.Texts(create[RefAdvanceField]), create[RefAdvanceCreatorsField] != Literal.Boolean.False);
    }

    /// <summary>The create payload with these rules in it, for types of ours.</summary>
    public Literal.Map WriteTo(Literal.Map create) =>
        WriteTo(create, TypeRegistry.BuiltIn.TryGet(create.Text("type") ?? "", out var type) ? type as NativeType : null);

    /// <summary>The same for a custom type, whose operations <see cref="All"/> then stands for.</summary>
    public Literal.Map WriteTo(Literal.Map create, NativeType? type)
    {
        var requirements = SpelledOut(Requirements, type?.Operations);
        create = create.With(CapabilityRefField, CapabilityRef)
            .With(RequirementsField, Literal.Map.FromPairs([.. requirements.Select(r => KeyValuePair.Create(r.Key, (Literal)r.Value))]));
        if (RefAdvance.Count > 0) create = create.With(RefAdvanceField, new Literal.Array([.. RefAdvance.Select(cap => (Literal)cap)]));
        return RefAdvanceCreators ? create : create.With(RefAdvanceCreatorsField, false);
    }

    /// <summary>In the place of an operation: each one that is not listed. So every write needs a capability.</summary>
    public const string All = "all";

    /// <summary>Longest name of a capability, in UTF-16 units.</summary>
    public const int CapNameUnitsMax = 256;

    /// <summary>Most operations that can have a requirement.</summary>
    public const int RequirementsMax = 64;

    /// <summary>Most capabilities that allow a ref-advance.</summary>
    public const int RefAdvanceMax = 64;

    private const string CapabilityRefField = "capabilityRef";
    private const string RequirementsField = "capRequirements";
    private const string RefAdvanceField = "refAdvance";
    private const string RefAdvanceCreatorsField = "refAdvanceCreators";
}

using System.Collections.Immutable;

namespace Hhs.Model.Types.Authority;

/// <summary>The permission rules in an object's create payload: which capability object applies, and which capability each operation needs.</summary>
/// <remarks><see cref="ObjectAuthority"/> applies these rules to the object's entries.</remarks>
/// <param name="CapabilityRef">The id of the capability object, exactly as written in the create payload.</param>
/// <param name="Requirements">
/// Maps an operation name, or <see cref="All"/>, to a capability name. Every enrolled identity may perform the other operations.
/// </param>
/// <param name="RefAdvance">The capabilities whose holders may apply a later version of the capability object.</param>
/// <param name="RefAdvanceCreators">True if the creators of the capability object may apply a later version of it.</param>
public sealed record AuthorityRules(
    string CapabilityRef, IReadOnlyDictionary<string, string> Requirements, IReadOnlyList<string> RefAdvance, bool RefAdvanceCreators)
{
    /// <summary>
    /// The four optional fields of a create payload that give an object permissions. A data type includes them in the format of its create payload.
    /// </summary>
    /// <remarks>
    /// <c>capabilityRef</c> and <c>capRequirements</c> must appear together.
    /// <c>refAdvance</c> (default empty) and <c>refAdvanceCreators</c> (default true) are allowed only if those two are present.
    /// </remarks>
    internal static readonly ImmutableArray<(string Name, bool Required, Func<Literal, bool> Check)> CreateFields =
    [
        (CapabilityRefField, false, PayloadFormat.Hash),
        (RequirementsField, false, PayloadFormat.MapOf(PayloadFormat.Text(CapNameUnitsMax), RequirementsMax)),
        (RefAdvanceField, false, PayloadFormat.ArrayOf(PayloadFormat.Text(CapNameUnitsMax), RefAdvanceMax)),
        (RefAdvanceCreatorsField, false, PayloadFormat.IsBoolean),
    ];

    /// <summary>Returns the reason why the permission fields of a create payload are inconsistent, or null if they are consistent.</summary>
    /// <param name="create">The create payload, which has passed its format check.</param>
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

    /// <summary>Returns a rejection if a requirement names an operation that the type does not have, and null otherwise.</summary>
    internal static Reject? CheckNames(string field, IEnumerable<string> names, IReadOnlyList<string> operations)
    {
        if (names.FirstOrDefault(name => !operations.Contains(name)) is not { } unknown) return null;
        return new(RejectCode.InvalidOperation,
            $"{field} names an operation that the type does not have: '{Reject.Excerpt(unknown)}'. Its operations are {string.Join(", ", operations)}");
    }

    /// <summary>
    /// Replaces the wildcard <see cref="All"/> with one requirement for each of the type's operations.
    /// Only the expanded list is stored, so that its meaning stays the same if a later release adds operations.
    /// </summary>
    /// <remarks>If <paramref name="operations"/> is null, the wildcard stays, and validation of the create payload later fails.</remarks>
    internal static IReadOnlyDictionary<string, string> ExpandAll(IReadOnlyDictionary<string, string> requirements, IReadOnlyList<string>? operations) =>
        operations is null || operations.Contains(All) || !requirements.TryGetValue(All, out string? others) ? requirements
            : requirements.Keys.Union(operations).Except([All]).ToDictionary(name => name, name => requirements.GetValueOrDefault(name, others));

    /// <summary>Reads the rules from a create payload that has passed <see cref="Check"/>. Returns null if the object has no permissions.</summary>
    internal static AuthorityRules? Read(Literal.Map create)
    {
        if (create.Text(CapabilityRefField) is not { } reference) return null;
        var requirements = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (operation, capability) in ((Literal.Map)create[RequirementsField]!).Entries)
            requirements.Add(operation, ((Literal.String)capability).Value);
        bool creatorsMayAdvance = create[RefAdvanceCreatorsField] is not Literal.Boolean { Value: false };
        return new(reference, requirements, PayloadFormat.Texts(create[RefAdvanceField]), creatorsMayAdvance);
    }

    /// <summary>Returns a copy of a built-in type's create payload with these permission rules added.</summary>
    public Literal.Map WriteTo(Literal.Map create) =>
        WriteTo(create, TypeRegistry.BuiltIn.TryGet(create.Text("type") ?? "", out var type) ? type as NativeType : null);

    /// <summary>Returns the create payload of a custom type with these rules added. <see cref="All"/> is expanded to that type's operations.</summary>
    public Literal.Map WriteTo(Literal.Map create, NativeType? type)
    {
        var requirements = ExpandAll(Requirements, type?.Operations);
        create = create.With(CapabilityRefField, CapabilityRef)
            .With(RequirementsField, Literal.Map.FromPairs([.. requirements.Select(r => KeyValuePair.Create(r.Key, (Literal)r.Value))]));
        if (RefAdvance.Count > 0) create = create.With(RefAdvanceField, new Literal.Array([.. RefAdvance.Select(cap => (Literal)cap)]));
        return RefAdvanceCreators ? create : create.With(RefAdvanceCreatorsField, false);
    }

    /// <summary>The operation name that matches every operation not listed separately. With it, every write needs a capability.</summary>
    public const string All = "all";

    /// <summary>The maximum length of a capability name, in UTF-16 code units.</summary>
    internal const int CapNameUnitsMax = 256;

    /// <summary>The maximum number of operations that can have a requirement.</summary>
    internal const int RequirementsMax = 64;

    /// <summary>
    /// The maximum number of capabilities that can be listed as allowing a ref-advance (switching an object to a newer version of its permissions).
    /// </summary>
    internal const int RefAdvanceMax = 64;

    private const string CapabilityRefField = "capabilityRef";
    private const string RequirementsField = "capRequirements";
    private const string RefAdvanceField = "refAdvance";
    private const string RefAdvanceCreatorsField = "refAdvanceCreators";
}

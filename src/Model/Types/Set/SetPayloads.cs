using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Set;

/// <summary>Builds the payloads that create and change a set.</summary>
public static class SetPayloads
{
    /// <summary>Returns the create payload exactly as the TypeScript version writes it, so that both implementations give the set the same id.</summary>
    public static Literal.Map Create(SetOptions options)
    {
        var fields = new List<KeyValuePair<string, Literal>>
        {
            new("action", "create"),
            new("type", SetType.Id),
            new("seed", options.Seed),
            new("initialElements", new Literal.Array([.. options.InitialElements.Select(e => (Literal)e)])),
            new("hashAlgorithm", "sha256"),
            new("acceptRedundantDelete", options.AcceptRedundantDelete),
        };
        if (options.ContentType is { } contentType)
        {
            fields.Add(new("contentType", contentType));
            fields.Add(new("acceptUpdateForDeleted", options.AcceptUpdateForDeleted));
        }
        if (options.AcceptRedundantAdd is { } redundant) fields.Add(new("acceptRedundantAdd", redundant));
        if (options.SupportBarrierAdd is { } barrierAdd) fields.Add(new("supportBarrierAdd", barrierAdd));
        if (options.SupportBarrierDelete is { } barrierDelete) fields.Add(new("supportBarrierDelete", barrierDelete));
        if (options.Authority is { } rules)
        {
            fields.Add(new("capabilityRef", rules.CapabilityRef));
            fields.Add(new("capRequirements", Requirements(rules, hasNestedObjects: options.ContentType is not null)));
        }
        return Literal.Map.FromPairs([.. fields]);
    }

    /// <summary>Returns the payload that creates a set, of type <c>hhs-actors/set_v1</c> or <c>hhs/set_v1</c>.</summary>
    /// <param name="options">The options. An <c>hhs-actors/set_v1</c> payload omits options that have their default values.</param>
    /// <param name="forOriginals">
    /// True to create an <c>hhs/set_v1</c> set, which the TypeScript implementation can read.
    /// If two people apply the same operation to the same version of such a set, their entries are identical and count as one.
    /// </param>
    public static Literal.Map Create(SetOptions options, bool forOriginals)
    {
        if (forOriginals) return Create(options);
        var create = NativeCreate.Of(NativeSetType.Id, options.Seed)
            .WithIf("initialElements", options.InitialElements.Count == 0 ? null : new Literal.Array([.. options.InitialElements.Select(e => (Literal)e)]))
            .WithIf("contentType", options.ContentType is { } contentType ? (Literal)contentType : null)
            .WithIf("acceptRedundantDelete", IfTrue(options.AcceptRedundantDelete))
            .WithIf("acceptRedundantAdd", options.AcceptRedundantAdd == false ? Literal.Boolean.False : null)
            .WithIf("acceptUpdateForDeleted", IfTrue(options.AcceptUpdateForDeleted))
            .WithIf("supportBarrierAdd", IfTrue(options.SupportBarrierAdd))
            .WithIf("supportBarrierDelete", IfTrue(options.SupportBarrierDelete));
        return options.Authority is { } rules ? rules.WriteTo(create) : create;
    }

    private static Literal.Boolean? IfTrue(bool? option) => option == true ? Literal.Boolean.True : null;

    // Encodes the permission that each operation requires, for an hhs/set_v1 create payload.
    // That format cannot protect updates of nested objects.
    // If the caller asks for that anyway, the requirement is still written, so that creating the set fails.
    // Dropping it would silently leave the updates unprotected.
    private static Literal.Map Requirements(AuthorityRules rules, bool hasNestedObjects)
    {
        var required = AuthorityRules.ExpandAll(rules.Requirements, hasNestedObjects ? ["add", "delete", "update"] : ["add", "delete"]);
        var fields = required.Select(r => KeyValuePair.Create(r.Key, (Literal)r.Value)).ToList();
        if (rules.RefAdvance.Count > 0) fields.Add(new("refAdvance", new Literal.Array([.. rules.RefAdvance.Select(cap => (Literal)cap)])));
        if (!rules.RefAdvanceCreators) fields.Add(new("refAdvanceCreators", false));
        return Literal.Map.FromPairs([.. fields]);
    }

    /// <summary>Returns the operation that adds an element or creates a nested object.</summary>
    /// <param name="element">The element, or the nested object's create payload.</param>
    /// <param name="barrier">True if the add wins over concurrent operations. Pass null if the set does not support barrier adds.</param>
    public static Literal.Map Add(Literal element, bool? barrier = null) => WithBarrier(
        Literal.Map.Of(("action", "add"), ("element", element)), barrier);

    /// <summary>Returns the operation that deletes an element or a nested object.</summary>
    /// <param name="elementHash">The element's hash or the nested object's id.</param>
    /// <param name="barrier">
    /// True if the delete wins over concurrent adds. Pass null if the set does not support barrier deletes.
    /// If it does, the newest TypeScript version accepts only true.
    /// </param>
    public static Literal.Map Delete(ContentHash elementHash, bool? barrier = null) => WithBarrier(
        Literal.Map.Of(("action", "delete"), ("elementHash", elementHash.ToString())), barrier);

    /// <summary>Returns the set operation that applies <paramref name="updatePayload"/> to a nested object.</summary>
    public static Literal.Map Update(ContentHash child, Literal updatePayload) =>
        Literal.Map.Of(("action", "update"), ("elementHash", child.ToString()), ("updatePayload", updatePayload));

    private static Literal.Map WithBarrier(Literal.Map payload, bool? barrier) => barrier is { } set ? payload.With("barrier", set) : payload;
}

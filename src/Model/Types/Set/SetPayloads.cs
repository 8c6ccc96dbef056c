using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Set;

/// <summary>Payloads of a set.</summary>
public static class SetPayloads
{
    /// <summary>The create payload as the original's API writes it, so that both sides give a set one id.</summary>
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
            fields.Add(new("capRequirements", Requirements(rules, nests: options.ContentType is not null)));
        }
        return Literal.Map.FromPairs([.. fields]);
    }

    /// <summary>The create payload of a set of the original's type or of ours.</summary>
    /// <param name="options">The options; of ours, those at their defaults are not written.</param>
    /// <param name="forOriginals">Whether the TypeScript original shall be able to read it: then equal operations of two people are one.</param>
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

    // The original has no capability for updates of nested objects: such a set is refused, and not left open.
    private static Literal.Map Requirements(AuthorityRules rules, bool nests)
    {
        var required = AuthorityRules.SpelledOut(rules.Requirements, nests ? ["add", "delete", "update"] : ["add", "delete"]);
        var fields = required.Select(r => KeyValuePair.Create(r.Key, (Literal)r.Value)).ToList();
        if (rules.RefAdvance.Count > 0) fields.Add(new("refAdvance", new Literal.Array([.. rules.RefAdvance.Select(cap => (Literal)cap)])));
        if (!rules.RefAdvanceCreators) fields.Add(new("refAdvanceCreators", false));
        return Literal.Map.FromPairs([.. fields]);
    }

    /// <summary>Adds an element, or makes a nested object of a create payload.</summary>
    /// <param name="element">The element, or the nested object's create payload.</param>
    /// <param name="barrier">Whether it is a barrier; null where the set does not support barrier adds.</param>
    public static Literal.Map Add(Literal element, bool? barrier = null) => WithBarrier(
        Literal.Map.Of(("action", "add"), ("element", element)), barrier);

    /// <summary>Deletes an element by its hash, or a nested object by its id.</summary>
    /// <param name="elementHash">The element's hash or the child's id.</param>
    /// <param name="barrier">Whether it is a barrier; null where the set does not support barrier deletes. Newest originals take no others.</param>
    public static Literal.Map Delete(ContentHash elementHash, bool? barrier = null) => WithBarrier(
        Literal.Map.Of(("action", "delete"), ("elementHash", elementHash.ToString())), barrier);

    /// <summary>An operation on a nested object.</summary>
    public static Literal.Map Update(ContentHash child, Literal updatePayload) =>
        Literal.Map.Of(("action", "update"), ("elementHash", child.ToString()), ("updatePayload", updatePayload));

    private static Literal.Map WithBarrier(Literal.Map payload, bool? barrier) => barrier is { } set ? payload.With("barrier", set) : payload;
}

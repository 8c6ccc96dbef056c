using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>Signed operations of the original's types, in the way of the object's rule set.</summary>
/// <remarks>
/// The first rule set signs the payload alone, see <see cref="SignedPayload"/>. Later ones sign where it stands as well: the entry's predecessors,
/// and the nested objects that lead to it. Source: docs/protocol/identities.md#signed-payloads-of-the-originals-types.
/// </remarks>
internal static class OriginalSignature
{
    /// <summary>The payload with author and signature set, for an entry of the object on top of a position.</summary>
    /// <param name="payload">The operation; of a nested object, its own.</param>
    /// <param name="author">Who signs.</param>
    /// <param name="scope">The object that the operation is on.</param>
    /// <param name="prevEntryHashes">The entry's predecessors.</param>
    /// <exception cref="ArgumentException">There are no predecessors, and the rule set names them: originals refuse such an entry.</exception>
    public static Literal.Map Sign(Literal.Map payload, SecretKey author, ObjectScope scope, Position prevEntryHashes)
    {
        if (scope.Rules.BindsSignatures && prevEntryHashes.Count == 0) throw new ArgumentException("a signed entry has predecessors", nameof(prevEntryHashes));
        var authored = payload.With(SignedPayload.Author, author.KeyId.ToString());
        return authored.With(SignedPayload.Signature, Convert.ToBase64String(author.Sign(MessageOf(authored, scope.Rules, scope, prevEntryHashes))));
    }

    /// <summary>Whether the payload was signed by the holder of a key, for this object and position where the rule set names them.</summary>
    /// <remarks>
    /// Errors: those of <see cref="SignedPayload.TryVerify"/>, and <see cref="RejectCode.OtherVersion"/> for what was signed in the way of another rule set.
    /// </remarks>
    public static bool TryVerify(Literal.Map payload, PublicKey key, ObjectScope scope, Position prevEntryHashes, out Reject why)
    {
        if (TryVerify(payload, key, scope.Rules, scope, prevEntryHashes, out why)) return true;
        if (why.Code != RejectCode.BadSignature) return false;
        foreach (var other in RuleSet.OfOriginals)
        {
            if (other.BindsSignatures == scope.Rules.BindsSignatures) continue;
            // Under a weak key a signature fits any message, and tells nothing.
            if (!TryVerify(payload, key, other with { RefusesWeakSignatures = true }, scope, prevEntryHashes, out _)) continue;
            why = new(RejectCode.OtherVersion, $"it was signed as the original does at {other.Name}, and the object follows the rules of {scope.Rules.Name}");
            return false;
        }
        return false;
    }

    /// <summary>The same in the way of a rule set that need not be the object's.</summary>
    public static bool TryVerify(Literal.Map payload, PublicKey key, RuleSet rules, ObjectScope scope, Position prevEntryHashes, out Reject why)
    {
        why = default;
        if (scope.Proven.Holds(payload, key, BindingOf(rules, scope, prevEntryHashes))) return true;
        if (!SignedPayload.TryReadSignature(payload, key, out byte[]? signature, out why)) return false;
        if (rules.BindsSignatures && prevEntryHashes.Count == 0) return Reject.Refuse(RejectCode.BadSignature, "a signed entry has predecessors", out why);
        return key.TryVerify(MessageOf(payload, rules, scope, prevEntryHashes), signature, rules.RefusesWeakSignatures, out why);
    }

    /// <summary>The rule set in whose way a payload was signed, the object's own before others; null for none.</summary>
    public static RuleSet? RulesOf(Literal.Map payload, PublicKey key, ObjectScope scope, Position prevEntryHashes) =>
        RuleSet.OfOriginals.Reverse().Prepend(scope.Rules).FirstOrDefault(rules => TryVerify(payload, key, rules, scope, prevEntryHashes, out _));

    /// <summary>The signature of an operation that is to be judged, for who verifies it before.</summary>
    public static SignatureClaim ClaimOf(Literal.Map payload, PublicKey key, ObjectScope scope, Position prevEntryHashes) =>
        new(payload, key, BindingOf(scope.Rules, scope, prevEntryHashes));

    /// <summary>The bytes that are signed.</summary>
    public static byte[] MessageOf(Literal.Map payload, RuleSet rules, ObjectScope scope, Position prevEntryHashes)
    {
        var signed = SignedPayload.SignedPartOf(payload);
        if (!rules.BindsSignatures) return CanonicalJson.Write(signed, rules.Spelling);
        var message = Literal.Map.Of(("at", prevEntryHashes.ToLiteral()), ("domain", "hhs3/op-sig/v1"), ("payload", signed));
        var path = new Stack<Literal>();
        for (var each = scope; each.Parent is { } parent; each = parent) path.Push(Literal.Map.Of(("elmt", each.Id.ToString())));
        return CanonicalJson.Write(path.Count == 0 ? message : message.With("scope", new Literal.Array([.. path])), rules.Spelling);
    }

    private static SignatureBinding BindingOf(RuleSet rules, ObjectScope scope, Position prevEntryHashes) =>
        new(scope, null, prevEntryHashes) { Rules = rules };
}

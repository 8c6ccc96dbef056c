namespace Hhs.Model;

/// <summary>
/// Signs and verifies operations of the data types that the TypeScript implementation also has.
/// The format depends on which release's protocol rules the object follows.
/// </summary>
/// <remarks>
/// Under the oldest rules, only the payload is signed (see <see cref="SignedPayload"/>).
/// Later rules also sign the entry's predecessors and the path of nested objects.
/// Source: docs/protocol/identities.md#signed-payloads-of-the-originals-types.
/// </remarks>
internal static class TypeScriptSignature
{
    /// <summary>Returns a copy of the payload with an author and a signature, for an entry with the given predecessors.</summary>
    /// <param name="payload">The operation. For a nested object, this is the inner operation.</param>
    /// <param name="author">The signing key.</param>
    /// <param name="scope">The scope of the object that the operation changes.</param>
    /// <param name="prevEntryHashes">The entry's predecessors.</param>
    /// <exception cref="ArgumentException">The rule set signs the predecessors, but there are none. The signature would be valid in any object.</exception>
    public static Literal.Map Sign(Literal.Map payload, SecretKey author, ObjectScope scope, Position prevEntryHashes)
    {
        if (scope.Rules.BindsSignatures && prevEntryHashes.Count == 0)
            throw new ArgumentException("a signed entry needs predecessors", nameof(prevEntryHashes));
        var authored = payload.With(SignedPayload.Author, author.KeyId.ToString());
        return authored.With(SignedPayload.Signature, Convert.ToBase64String(author.Sign(MessageOf(authored, scope.Rules, scope, prevEntryHashes))));
    }

    /// <summary>
    /// Returns true if the payload was signed with the key, in the format that the object's rule set (version of the protocol rules) requires.
    /// </summary>
    /// <remarks>
    /// Errors: those of <see cref="SignedPayload.TryVerify"/>, and <see cref="RejectCode.OtherVersion"/> if the signature is valid under another rule set.
    /// </remarks>
    public static bool TryVerify(Literal.Map payload, PublicKey key, ObjectScope scope, Position prevEntryHashes, out Reject why)
    {
        if (TryVerify(payload, key, scope.Rules, scope, prevEntryHashes, out why)) return true;
        if (why.Code != RejectCode.BadSignature) return false;
        foreach (var other in RuleSet.TypeScriptVersions)
        {
            if (other.BindsSignatures == scope.Rules.BindsSignatures) continue;
            // Check whether the signature is valid under the other release's rules.
            // Exclude weak keys: their signatures are valid for every message, so a match would prove nothing.
            if (!TryVerify(payload, key, other with { RefusesWeakSignatures = true }, scope, prevEntryHashes, out _)) continue;
            why = new(
                RejectCode.OtherVersion,
                $"it was signed by the rules of TypeScript version {other.Name}, but the object follows the rules of {scope.Rules.Name}");
            return false;
        }
        return false;
    }

    /// <summary>Verifies the signature in the format that the given protocol rules define. These need not be the rules that the object follows.</summary>
    public static bool TryVerify(Literal.Map payload, PublicKey key, RuleSet rules, ObjectScope scope, Position prevEntryHashes, out Reject why)
    {
        why = default;
        if (scope.VerifiedSignatures.Contains(payload, key, BindingOf(rules, scope, prevEntryHashes))) return true;
        if (!SignedPayload.TryReadSignature(payload, key, out byte[]? signature, out why)) return false;
        return key.TryVerify(MessageOf(payload, rules, scope, prevEntryHashes), signature, rules.RefusesWeakSignatures, out why);
    }

    /// <summary>Describes an operation's signature, so that it can be verified before the entry is validated.</summary>
    public static SignatureClaim ClaimOf(Literal.Map payload, PublicKey key, ObjectScope scope, Position prevEntryHashes) =>
        new(payload, key, BindingOf(scope.Rules, scope, prevEntryHashes));

    /// <summary>Returns the bytes to sign.</summary>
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

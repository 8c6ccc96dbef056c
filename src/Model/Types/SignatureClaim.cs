namespace Hhs.Model;

/// <summary>
/// A signature that is waiting to be verified, with everything that verification needs.
/// Signatures are verified before their entries are validated, so that other threads can do that work.
/// </summary>
/// <remarks>The record is immutable, so any thread can verify it. A valid signature does not imply a valid entry.</remarks>
/// <param name="Payload">The signed payload.</param>
/// <param name="Key">The public key of the author that the payload names.</param>
/// <param name="Binding">The entry's object, predecessors and signature format.</param>
internal sealed record SignatureClaim(Literal.Map Payload, PublicKey Key, SignatureBinding Binding)
{
    /// <summary>Verifies the given signatures, and returns the valid ones.</summary>
    public static IReadOnlyList<SignatureClaim> Verify(IReadOnlyList<SignatureClaim> claims) => [.. claims.Where(claim => claim.IsValid())];

    /// <summary>Verifies this signature.</summary>
    public bool IsValid() => ReadSignature() is { } signature && Key.TryVerify(Message, signature, out _);

    /// <summary>The signed bytes.</summary>
    public byte[] Message => Binding.MessageOf(Payload);

    /// <summary>
    /// Returns the decoded signature, or null if it is missing or malformed.
    /// Also returns null for a weak Ed25519 signature, such as one with a small-order key, if the object's protocol rules forbid those.
    /// </summary>
    public byte[]? ReadSignature()
    {
        if (Binding.TypeId is null)
        {
            if (!SignedPayload.TryReadSignature(Payload, Key, out byte[]? found, out _)) return null;
            return Binding.Rules.RefusesWeakSignatures && WeakSignature.IsWeak(Key.Key.Span, found) ? null : found;
        }
        var signature = new byte[BoundSignature.SignatureBytes];
        return BoundSignature.TryReadSignature(Payload, signature) ? signature : null;
    }
}

/// <summary>
/// The context of a signed operation: its object and its predecessors.
/// Except under the oldest protocol rules, the signed bytes include this context, which prevents replays.
/// </summary>
/// <param name="Scope">The object's scope.</param>
/// <param name="TypeId">The type id for the format of <see cref="BoundSignature"/>, or null for the format of <see cref="TypeScriptSignature"/>.</param>
/// <param name="PrevEntryHashes">The entry's predecessors.</param>
internal sealed record SignatureBinding(ObjectScope Scope, string? TypeId, Position PrevEntryHashes)
{
    /// <summary>
    /// The protocol rules that define the signature format.
    /// They are copied here, because the rules that are assumed for the object can change while another thread verifies the signature.
    /// </summary>
    public RuleSet Rules { get; init; } = RuleSet.Native;

    /// <summary>Returns the signed bytes for a payload in this context.</summary>
    public byte[] MessageOf(Literal.Map payload) => TypeId is null
        ? TypeScriptSignature.MessageOf(payload, Rules, Scope, PrevEntryHashes) : BoundSignature.MessageOf(payload, Scope, TypeId, PrevEntryHashes);

    /// <summary>Returns true if both bindings produce the same signed bytes for any payload.</summary>
    public bool IsSameAs(SignatureBinding other) =>
        Scope.Id == other.Scope.Id && TypeId == other.TypeId && Rules == other.Rules && PrevEntryHashes.Equals(other.PrevEntryHashes);
}

using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>Signed payloads of our own types: the signature says in which object and on top of what it was meant.</summary>
/// <remarks>
/// The message is the canonical JSON of one map: the protocol's name, the type, the object's id, the predecessor set, and the
/// payload without its signature. So the operation counts nowhere else: not in another object, nor again later in the same.
/// Strict where <see cref="SignedPayload"/> has to be as lax as the original: one spelling of a signature, 64 bytes of it.
/// Source: docs/protocol/identities.md#signed-payloads-of-our-types.
/// </remarks>
[EditorBrowsable(Never)] public static class BoundSignature
{
    /// <summary>The payload with author and signature set, for one object at one predecessor set.</summary>
    public static Literal.Map Sign(Literal.Map payload, SecretKey author, ObjectScope scope, string typeId, Position prevEntryHashes)
    {
        var authored = payload.With(SignedPayload.Author, author.KeyId.ToString());
        return authored.With(SignedPayload.Signature, Convert.ToBase64String(author.Sign(MessageOf(authored, scope, typeId, prevEntryHashes))));
    }

    /// <summary>Whether the payload was signed by the holder of the key for this object and predecessor set.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.Unsupported"/>, <see cref="RejectCode.BadSignature"/>.</remarks>
    public static bool TryVerify(Literal.Map payload, PublicKey key, ObjectScope scope, string typeId, Position prevEntryHashes, out Reject why)
    {
        Span<byte> signature = stackalloc byte[SignatureBytes];
        why = default;
        if (scope.Proven.Holds(payload, key, new(scope, typeId, prevEntryHashes))) return true;
        if (!TryReadSignature(payload, signature)) return Reject.Refuse(RejectCode.Malformed, "the signature is not 64 bytes in canonical Base64", out why);
        return key.TryVerify(MessageOf(payload, scope, typeId, prevEntryHashes), signature, out why);
    }

    /// <summary>The bytes that are signed.</summary>
    public static byte[] MessageOf(Literal.Map payload, ObjectScope scope, string typeId, Position prevEntryHashes) => CanonicalJson.Write(Literal.Map.Of(
        // In the order of their keys, which saves sorting.
        ("object", scope.Id.ToString()),
        ("payload", payload.Without(SignedPayload.Signature)),
        ("prevEntryHashes", prevEntryHashes.ToLiteral()),
        ("protocol", "hhs-actors/v1"),
        ("type", typeId)));

    /// <summary>The signature's bytes; false unless there is one, in its one spelling.</summary>
    internal static bool TryReadSignature(Literal.Map payload, Span<byte> signature) =>
        payload.Text(SignedPayload.Signature) is { } text && IsCanonicalBase64(text, signature);

    // Convert ignores white space and spare bits, so several texts decode to the same bytes: accept only the one we would write.
    internal static bool IsCanonicalBase64(string text, Span<byte> bytes) =>
        text.Length == (bytes.Length + 2) / 3 * 4
        && Convert.TryFromBase64String(text, bytes, out int written) && written == bytes.Length
        && Convert.ToBase64String(bytes) == text;

    /// <summary>Length of a signature; Ed25519 is the one suite that our types take.</summary>
    public const int SignatureBytes = 64;
}

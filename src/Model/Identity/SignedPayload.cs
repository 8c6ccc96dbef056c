using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>Signs and verifies payloads in the format of the TypeScript version at commit d3c0937.</summary>
/// <remarks>
/// The signature covers the payload's canonical JSON, including <c>author</c> but without <c>signature</c>. It covers neither the object nor
/// the predecessors, so such a payload can be replayed elsewhere. Later TypeScript versions and the native types sign more.
/// Source: docs/protocol/identities.md#signed-payloads-of-the-originals-types.
/// </remarks>
internal static class SignedPayload
{
    /// <summary>The name of the field that holds the author's key id.</summary>
    public const string Author = "author";

    /// <summary>The name of the field that holds the signature in Base64.</summary>
    public const string Signature = "signature";

    /// <summary>Returns a copy of the payload with the author and signature fields set. Existing values of these fields are replaced.</summary>
    public static Literal.Map Sign(Literal.Map payload, SecretKey author)
    {
        var authored = payload.With(Author, author.KeyId.ToString());
        return authored.With(Signature, Convert.ToBase64String(author.Sign(MessageOf(authored))));
    }

    /// <summary>
    /// Reads the author's key id without verifying the signature. Returns false if the payload is unsigned, or if the author is not a valid key id.
    /// </summary>
    public static bool TryReadAuthor(Literal.Map payload, out KeyId author)
    {
        author = default;
        return payload.Text(Signature) is not null && payload.Text(Author) is { } text && KeyId.TryParse(text, out author);
    }

    /// <summary>Returns true if the payload names the key as its author and has a valid signature from that key.</summary>
    /// <remarks>
    /// Each type enforces its own length limits on the two fields. Errors: <see cref="RejectCode.Malformed"/> (also for a signature that is not Base64,
    /// where the TypeScript version throws), <see cref="RejectCode.Unsupported"/>, <see cref="RejectCode.BadSignature"/>.
    /// </remarks>
    public static bool TryVerify(Literal.Map payload, PublicKey key, out Reject why) =>
        TryReadSignature(payload, key, out var signature, out why) && key.TryVerify(MessageOf(payload), signature, out why);

    /// <summary>Decodes the payload's signature. Returns false if it is missing or malformed, or if the payload's author is not the given key.</summary>
    internal static bool TryReadSignature(Literal.Map payload, PublicKey key, [NotNullWhen(true)] out byte[]? signature, out Reject why)
    {
        signature = null;
        why = default;
        if (!TryReadAuthor(payload, out var author)) return Reject.Refuse(RejectCode.Malformed, "no author and signature in the payload", out why);
        if (author != key.KeyId) return Reject.Refuse(RejectCode.BadSignature, $"the author is {author.Short}, not {key.KeyId.Short}", out why);
        if (ForgivingBase64.TryDecode(payload.Text(Signature), Limits.SignatureBytesMax, out signature)) return true;
        return Reject.Refuse(RejectCode.Malformed, $"signature is not Base64, or too long: at most {Limits.SignatureBytesMax} bytes", out why);
    }

    /// <summary>Returns the bytes to sign: the payload's canonical JSON without the <c>signature</c> field.</summary>
    /// <remarks>
    /// A top-level field named <c>__proto__</c> is left out too. The TypeScript version loses that field when it copies the payload by assignment,
    /// and both implementations must sign the same bytes.
    /// </remarks>
    public static byte[] MessageOf(Literal.Map payload) => CanonicalJson.Write(SignedPartOf(payload));

    /// <summary>Returns the payload without the fields that its signature does not cover.</summary>
    internal static Literal.Map SignedPartOf(Literal.Map payload) => payload.Without(Signature).Without("__proto__");
}

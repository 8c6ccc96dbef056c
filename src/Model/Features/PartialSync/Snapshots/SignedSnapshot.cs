using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>
/// A signed snapshot: its author's statement that an object has a given root hash at a given version. Every instance has a valid signature.
/// </summary>
/// <remarks>
/// A signed snapshot is sent separately and is never part of the log. Any replica with the full log can check it.
/// A wrong snapshot, together with the log, proves that its author lied. Source: docs/protocol/states.md#claims.
/// </remarks>
internal sealed class SignedSnapshot
{
    private readonly string _signature;

    private SignedSnapshot(StateHead head, PublicKey author, string signature) => (Head, Author, _signature) = (head, author, signature);

    /// <summary>The snapshot header that was signed.</summary>
    public StateHead Head { get; }

    /// <summary>The signer's public key.</summary>
    public PublicKey Author { get; }

    /// <summary>Signs a snapshot header.</summary>
    public static SignedSnapshot Make(StateHead head, SecretKey author) => new(head, author.PublicKey, Convert.ToBase64String(author.Sign(MessageOf(head))));

    /// <summary>Returns the signed snapshot as JSON.</summary>
    public Literal.Map ToLiteral() => Literal.Map.Of(
        (SignedPayload.Author, Author.KeyId.ToString()), (KeyField, Author.ToBase64()), (SignedPayload.Signature, _signature), ("state", Head.ToLiteral()));

    /// <summary>Reads a signed snapshot that a peer sent, and verifies its signature. Returns false if it is invalid, and never throws.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>, <see cref="RejectCode.BadSignature"/>.</remarks>
    public static bool TryRead(Literal literal, [NotNullWhen(true)] out SignedSnapshot? claim, out Reject why)
    {
        claim = null;
        why = new(RejectCode.Malformed, "a claim has a field missing, unknown or out of bounds");
        if (literal is not Literal.Map { Count: 4 } map || map["state"] is not { } state) return false;
        if (!CapabilityType.Ours.TryReadKey(map.Text(KeyField) ?? "", map.Text(SignedPayload.Author) ?? "")) return false;
        if (!PublicKey.TryDecodeBase64(map.Text(KeyField)!, out var author, out _)) return false;
        Span<byte> signature = stackalloc byte[BoundSignature.SignatureBytes];
        if (!BoundSignature.TryReadSignature(map, signature) || !StateHead.TryRead(state, out var head, out why)) return false;
        if (!author.TryVerify(MessageOf(head), signature, out why)) return false;
        claim = new(head, author, map.Text(SignedPayload.Signature)!);
        return true;
    }

    private static byte[] MessageOf(StateHead head) => CanonicalJson.Write(Literal.Map.Of(("protocol", "hhs-actors/state/v1"), ("state", head.ToLiteral())));

    private const string KeyField = "publicKey";
}

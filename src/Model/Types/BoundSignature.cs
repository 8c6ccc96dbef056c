namespace Hhs.Model;

/// <summary>Signs and verifies the payloads of this library's own data types. A signature is valid only for one object and one set of predecessors.</summary>
/// <remarks>
/// The signed message is the canonical JSON of a map with the protocol name, the type id, the object's id, the predecessors, and the payload
/// without its signature. So an operation cannot be replayed in another object, or later in the same object.
/// Unlike <see cref="SignedPayload"/>, this format requires exactly 64 bytes in canonical Base64.
/// Source: docs/protocol/identities.md#signed-payloads-of-our-types.
/// </remarks>
internal static class BoundSignature
{
    /// <summary>Returns a copy of the payload with an author and a signature that is valid only for this object and these predecessors.</summary>
    public static Literal.Map Sign(Literal.Map payload, SecretKey author, ObjectScope scope, string typeId, Position prevEntryHashes)
    {
        var authored = payload.With(SignedPayload.Author, author.KeyId.ToString());
        byte[] signature = author.Sign(MessageOf(authored, scope, typeId, prevEntryHashes));
        var signed = authored.With(SignedPayload.Signature, Convert.ToBase64String(signature));
        if (signature.Length == SignatureBytes) scope.VerifiedSignatures.Own = new(signed, author.PublicKey, new(scope, typeId, prevEntryHashes));
        return signed;
    }

    /// <summary>Returns true if the payload was signed with the key for this object and these predecessors.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.Unsupported"/>, <see cref="RejectCode.BadSignature"/>.</remarks>
    public static bool TryVerify(Literal.Map payload, PublicKey key, ObjectScope scope, string typeId, Position prevEntryHashes, out Reject why)
    {
        why = default;
        if (scope.VerifiedSignatures.IsSenderTrusted) return true;
        if (scope.VerifiedSignatures.Contains(payload, key, new(scope, typeId, prevEntryHashes))) return true;
        Span<byte> signature = stackalloc byte[SignatureBytes];
        if (!TryReadSignature(payload, signature)) return Reject.Refuse(RejectCode.Malformed, "the signature is not 64 bytes in canonical Base64", out why);
        return key.TryVerify(MessageOf(payload, scope, typeId, prevEntryHashes), signature, out why);
    }

    /// <summary>Returns the bytes to sign.</summary>
    public static byte[] MessageOf(Literal.Map payload, ObjectScope scope, string typeId, Position prevEntryHashes) =>
        MessageOf(payload, scope.Id, typeId, prevEntryHashes);

    // Writes the canonical JSON directly. Building its map first is slow in a browser, which needs this for each received entry.
    internal static byte[] MessageOf(Literal.Map payload, ContentHash objectId, string typeId, Position prevEntryHashes)
    {
        var json = CanonicalJson.EmptyScratch();
        json.Add("{\"object\":\""u8);
        AddHash(objectId, json);
        json.Add("\",\"payload\":"u8);
        CanonicalJson.Write(payload.Without(SignedPayload.Signature), json);
        json.Add(",\"prevEntryHashes\":{"u8);
        for (int i = 0; i < prevEntryHashes.Count; i++)
        {
            json.Add(i == 0 ? "\""u8 : ",\""u8);
            AddHash(prevEntryHashes[i], json);
            json.Add("\":\"\""u8);
        }
        json.Add("},\"protocol\":\"hhs-actors/v1\",\"type\":"u8);
        CanonicalJson.WriteString(typeId, json);
        json.Add((byte)'}');
        return json.Written.ToArray();
    }

    /// <summary>Decodes the payload's signature. Returns false if it is missing or is not canonical Base64 of the expected length.</summary>
    internal static bool TryReadSignature(Literal.Map payload, Span<byte> signature) =>
        payload.Text(SignedPayload.Signature) is { } text && IsCanonicalBase64(text, signature);

    // Decodes the text into `bytes`, and returns true only if encoding those bytes gives the same text again.
    // The check is needed because Convert ignores white space, so several texts decode to the same bytes.
    internal static bool IsCanonicalBase64(string text, Span<byte> bytes) =>
        text.Length == (bytes.Length + 2) / 3 * 4
        && Convert.TryFromBase64String(text, bytes, out int written) && written == bytes.Length
        && Convert.ToBase64String(bytes) == text;

    private static void AddHash(ContentHash hash, JsonBuffer to)
    {
        hash.FormatTo(to.Room(ContentHash.TextLength));
        to.Advance(ContentHash.TextLength);
    }

    /// <summary>The length of a signature, in bytes. This library's own data types accept only Ed25519 signatures.</summary>
    public const int SignatureBytes = 64;
}

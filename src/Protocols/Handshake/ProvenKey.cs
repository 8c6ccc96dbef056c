namespace Hhs.Protocols;

/// <summary>Verifies that a peer owns the public key in handshake message 2 or 3, by checking its signature of the transcript.</summary>
/// <remarks>
/// Weak signatures are rejected, as in newer releases of the TypeScript implementation.
/// Being strict is safe here, because the result affects only this connection.
/// In contrast, a stricter check of log entries would change which stored data is valid.
/// </remarks>
internal static class ProvenKey
{
    /// <summary>Returns true if the signature is valid and, in strict mode, the key and the message have their canonical encoding.</summary>
    /// <param name="key">The decoded public key.</param>
    /// <param name="serialized">The public key as received.</param>
    /// <param name="signature">The signature as received.</param>
    /// <param name="transcript">The signed transcript hash.</param>
    /// <param name="strict">Whether the canonical encoding is required.</param>
    /// <param name="isCanonical">Whether the enclosing message had the canonical encoding.</param>
    /// <param name="why">The reason, if the result is false.</param>
    public static bool Verify(
        PublicKey key, ReadOnlySpan<byte> serialized, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> transcript,
        bool strict, bool isCanonical, out Reject why)
    {
        if (!strict || (isCanonical && key.Serialized.Span.SequenceEqual(serialized))) return key.TryVerify(transcript, signature, refusesWeak: true, out why);
        return Reject.Refuse(RejectCode.Malformed, "a handshake message is not in its canonical encoding", out why);
    }
}

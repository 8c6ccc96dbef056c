using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>The second field of handshake message 3: the initiator's public key and signature, encrypted with a new key and a zero nonce.</summary>
/// <remarks>Source: docs/protocol/handshake.md#messages.</remarks>
internal static class IdentityBox
{
    public static byte[] Seal(byte[] key, SecretKey own, ReadOnlySpan<byte> t3)
    {
        byte[] plain = FieldArray.Write(own.PublicKey.Serialized, own.Sign(t3));
        var box = new byte[plain.Length + CipherBox.Overhead];
        using var cipher = CipherBox.Create(key);
        cipher.Seal(Nonce, plain, box);
        return box;
    }

    /// <summary>Decrypts the initiator's public key and verifies its signature of the transcript. Returns false if either step fails.</summary>
    public static bool TryOpen(
        byte[] key, ReadOnlySpan<byte> box, ReadOnlySpan<byte> t3, bool strict, [NotNullWhen(true)] out PublicKey? initiator, out Reject why)
    {
        initiator = null;
        if (!TryDecrypt(key, box, out var plain)) return Reject.Refuse(RejectCode.BadCiphertext, "the identity in message 3 cannot be decrypted", out why);
        if (!FieldArray.TryRead(plain, 2, out var fields, out bool isCanonical, out why)) return false;
        if (!PublicKey.TryDecode(fields[0].Span, out var claimedKey, out why)) return false;
        if (!ProvenKey.Verify(claimedKey, fields[0].Span, fields[1].Span, t3, strict, isCanonical, out why)) return false;
        initiator = claimedKey;
        return true;
    }

    private static bool TryDecrypt(byte[] key, ReadOnlySpan<byte> box, out byte[] plain)
    {
        plain = [];
        if (box.Length < CipherBox.Overhead) return false;
        var opened = new byte[box.Length - CipherBox.Overhead];
        using var cipher = CipherBox.Create(key);
        if (!cipher.TryOpen(Nonce, box, opened)) return false;
        plain = opened;
        return true;
    }

    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
}

using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Hosting;

/// <summary>Encrypts and authenticates the records and digests that devices carry for a server. Any thread may call this class.</summary>
/// <remarks>
/// The keys are derived from the server's identity, so a restored server and all instances of a cluster have them.
/// The nonce is an HMAC of the message, so no state is needed, and only equal messages share a nonce.
/// </remarks>
internal sealed class DecisionCipher(SecretKey server)
{
    private readonly byte[] _key = new MemberSecret(server).Derive("decision"), _nonceKey = new MemberSecret(server).Derive("decision nonce");

    public string Encrypt(Decision decision) => Encrypt(decision.ToBytes());

    public string Encrypt(DecisionDigest digest) => Encrypt(digest.ToBytes());

    /// <summary>Returns null if this server has not made the record.</summary>
    public Decision? DecryptRecord(string text) => Decrypt(text, Decision.SizeBytes) is { } bytes ? Decision.Read(bytes) : null;

    /// <summary>Returns null if this server has not made the digest.</summary>
    public DecisionDigest? DecryptDigest(string text) => Decrypt(text, DecisionDigest.SizeBytes) is { } bytes ? DecisionDigest.Read(bytes) : null;

    private string Encrypt(byte[] message)
    {
        byte[] bytes = new byte[NonceBytes + message.Length + SealedBox.Overhead];
        HMACSHA256.HashData(_nonceKey, message).AsSpan(0, NonceBytes).CopyTo(bytes);
        using var cipher = SealedBox.Create(_key);
        cipher.Seal(bytes.AsSpan(0, NonceBytes), message, bytes.AsSpan(NonceBytes));
        return Convert.ToBase64String(bytes);
    }

    // Records and digests differ in length, so neither can pass for the other.
    private byte[]? Decrypt(string text, int length)
    {
        byte[] bytes = new byte[NonceBytes + length + SealedBox.Overhead], message = new byte[length];
        if (!Convert.TryFromBase64String(text, bytes, out int written) || written != bytes.Length) return null;
        using var cipher = SealedBox.Create(_key);
        return cipher.TryOpen(bytes.AsSpan(0, NonceBytes), bytes.AsSpan(NonceBytes), message) ? message : null;
    }

    private const int NonceBytes = 12;
}

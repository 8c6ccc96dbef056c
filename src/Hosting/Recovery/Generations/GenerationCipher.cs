using System.Security.Cryptography;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Hosting;

/// <summary>Encrypts and authenticates the <see cref="GenerationHistory"/> of one name, with keys that are derived from the server's identity.</summary>
/// <remarks>The nonce is an HMAC of the record, so no state is needed, and only equal records share a nonce.</remarks>
internal sealed class GenerationCipher(SecretKey server, string name)
{
    public string Encrypt(GenerationHistory record)
    {
        byte[] message = record.ToBytes(), bytes = new byte[NonceBytes + message.Length + SealedBox.Overhead];
        HMACSHA256.HashData(KeyFor("generation nonce"), message).AsSpan(0, NonceBytes).CopyTo(bytes);
        using var cipher = SealedBox.Create(KeyFor("generation"));
        cipher.Seal(bytes.AsSpan(0, NonceBytes), message, bytes.AsSpan(NonceBytes));
        return Convert.ToBase64String(bytes);
    }

    /// <summary>Returns null if this server has not made the record for this name.</summary>
    public GenerationHistory? Decrypt(string text)
    {
        byte[] bytes = new byte[text.Length];
        if (!Convert.TryFromBase64String(text, bytes, out int length) || length <= NonceBytes + SealedBox.Overhead) return null;
        byte[] message = new byte[length - NonceBytes - SealedBox.Overhead];
        using var cipher = SealedBox.Create(KeyFor("generation"));
        return cipher.TryOpen(bytes.AsSpan(0, NonceBytes), bytes.AsSpan(NonceBytes..length), message) ? GenerationHistory.Read(message) : null;
    }

    private byte[] KeyFor(string purpose) => new MemberSecret(server).Derive(purpose, Encoding.UTF8.GetBytes(name));

    private const int NonceBytes = 12;
}

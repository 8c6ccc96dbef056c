using System.Security.Cryptography;
using System.Text;

namespace Hhs.Model;

/// <summary>Key derivation (HKDF) for private objects. Each derived key has one purpose.</summary>
/// <remarks>Source: docs/protocol/private.md#keys.</remarks>
internal static class KeyDerivation
{
    /// <summary>The length of every key, in bytes.</summary>
    public const int KeyBytes = 32;

    /// <summary>Derives a key for one purpose from another key.</summary>
    /// <param name="key">The source key.</param>
    /// <param name="label">The purpose.</param>
    /// <param name="data">Further values that the derived key is bound to.</param>
    public static byte[] Derive(ReadOnlySpan<byte> key, string label, params ReadOnlySpan<byte[]> data)
    {
        var derived = new byte[KeyBytes];
        HKDF.Expand(HashAlgorithmName.SHA256, key, derived, InfoOf(label, data));
        return derived;
    }

    /// <summary>Returns the HKDF info, which binds a key to its purpose and data.</summary>
    public static byte[] InfoOf(string label, params ReadOnlySpan<byte[]> data)
    {
        var info = new List<byte>(Encoding.ASCII.GetBytes($"hhs-actors/sealed/1/{label}")) { 0 };
        foreach (byte[] each in data) info.AddRange(each);
        return [.. info];
    }

    /// <summary>
    /// Returns the XOR of two keys, which encrypts or decrypts one key with the other as a one-time pad. Never use the same pad for two different keys.
    /// </summary>
    public static byte[] Xor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> other)
    {
        var result = new byte[KeyBytes];
        for (int i = 0; i < KeyBytes; i++) result[i] = (byte)(key[i] ^ other[i]);
        return result;
    }
}

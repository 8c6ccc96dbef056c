using System.Security.Cryptography;
using System.Text;

namespace Hhs.Model.Types.Sealed;

/// <summary>Derivation of all keys of private objects, each for one purpose.</summary>
/// <remarks>Source: docs/protocol/private.md#keys.</remarks>
internal static class Derivation
{
    /// <summary>Length of every key.</summary>
    public const int KeyBytes = 32;

    /// <summary>What follows from a key for a purpose.</summary>
    /// <param name="key">The key.</param>
    /// <param name="label">The purpose.</param>
    /// <param name="data">What it is for.</param>
    public static byte[] Of(ReadOnlySpan<byte> key, string label, params ReadOnlySpan<byte[]> data)
    {
        var derived = new byte[KeyBytes];
        HKDF.Expand(HashAlgorithmName.SHA256, key, derived, InfoOf(label, data));
        return derived;
    }

    /// <summary>The context that a key is bound to.</summary>
    public static byte[] InfoOf(string label, params ReadOnlySpan<byte[]> data)
    {
        var info = new List<byte>(Encoding.ASCII.GetBytes($"hhs-actors/sealed/1/{label}")) { 0 };
        foreach (byte[] each in data) info.AddRange(each);
        return [.. info];
    }

    /// <summary>One key hidden by another: each hides one.</summary>
    public static byte[] Xor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> other)
    {
        var both = new byte[KeyBytes];
        for (int i = 0; i < KeyBytes; i++) both[i] = (byte)(key[i] ^ other[i]);
        return both;
    }
}

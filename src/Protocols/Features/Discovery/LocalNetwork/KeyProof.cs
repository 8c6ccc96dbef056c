using System.Security.Cryptography;

namespace Hhs.Protocols;

/// <summary>An HMAC that proves knowledge of a key id without revealing the key id.</summary>
internal static class KeyProof
{
    /// <summary>The length of a proof, in bytes.</summary>
    public const int Length = 16;

    /// <summary>Computes the proof for some data.</summary>
    /// <param name="key">The key id.</param>
    /// <param name="purpose">A domain separator, so that a proof for one purpose is invalid for another.</param>
    /// <param name="data">The data that the proof covers.</param>
    public static byte[] Compute(KeyId key, ReadOnlySpan<byte> purpose, ReadOnlySpan<byte> data)
    {
        byte[] message = [.. purpose, .. data];
        return HMACSHA256.HashData(key.Hash.ToBytes(), message)[..Length];
    }
}

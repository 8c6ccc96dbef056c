using System.Security.Cryptography;
using Hhs.Model.Identity;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Proof that somebody knows a key id, which does not show it to those who do not.</summary>
internal static class KeyProof
{
    /// <summary>Length, in bytes.</summary>
    public const int Length = 16;

    /// <param name="key">The key id.</param>
    /// <param name="purpose">What the proof is for: one for something else does not fit.</param>
    /// <param name="said">What it vouches for.</param>
    public static byte[] Of(KeyId key, ReadOnlySpan<byte> purpose, ReadOnlySpan<byte> said)
    {
        byte[] message = [.. purpose, .. said];
        return HMACSHA256.HashData(key.Hash.ToBytes(), message)[..Length];
    }
}

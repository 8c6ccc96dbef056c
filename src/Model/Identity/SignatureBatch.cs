using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace Hhs.Model.Identity;

/// <summary>Batch verification of Ed25519 signatures, which is several times faster than verifying each signature separately.</summary>
/// <remarks>
/// ZIP-215 accepts a signature exactly when [8]([S]B - [k]A - R) = 0. The batch sums these differences, each multiplied by a 128-bit weight,
/// and combines all terms of one key into one product. If all signatures are valid, the sum is zero. If a signature is invalid, the sum is zero
/// with probability 2^-128, because the weights are a hash of the whole batch and an attacker cannot choose them.
/// So success means that ZIP-215 accepts every signature. Failure does not say which signature is invalid.
/// Source: ZIP-215; Bernstein, Duif, Lange, Schwabe, Yang, "High-speed high-security signatures" (2011), section 5.
/// </remarks>
internal sealed class SignatureBatch
{
    private readonly List<Signed> _signed = [];
    private readonly Dictionary<PublicKey, int> _keys = [];
    private readonly List<EdwardsPoint> _keyPoints = [];

    private readonly record struct Signed(int Key, EdwardsPoint R, byte[] K, byte[] S);

    /// <summary>How many signatures are in the batch.</summary>
    public int Count => _signed.Count;

    /// <summary>Adds a signature to the batch. Returns false if the key is not Ed25519, or if the key or signature is malformed.</summary>
    /// <remarks>If the object's rules refuse a <see cref="WeakSignature"/>, the caller must check for it first.</remarks>
    public bool TryAdd(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != 64 || !Zip215.IsScalar(signature[32..])) return false;
        if (!_keys.TryGetValue(key, out int number))
        {
            if (key.Suite != Ed25519.Suite.Name || key.Key.Length != 32 || !EdwardsPoint.TryDecode(key.Key.Span, out var point)) return false;
            _keys.Add(key, number = _keyPoints.Count);
            _keyPoints.Add(point);
        }
        if (!EdwardsPoint.TryDecode(signature[..32], out var r)) return false;
        var k = new byte[64];
        Zip215.Hash(signature[..32], key.Key.Span, message, k);
        _signed.Add(new(number, r, k, signature[32..].ToArray()));
        return true;
    }

    /// <summary>Returns true if all signatures in the batch are valid.</summary>
    public bool Verify()
    {
        var sum = new MultiScalarSum(_signed.Count + _keyPoints.Count + 1);
        var keyScalars = new BigInteger[_keyPoints.Count];
        BigInteger baseScalar = 0;
        Span<byte> seed = stackalloc byte[68], weight = stackalloc byte[64];
        WriteSeed(seed);
        for (int i = 0; i < _signed.Count; i++)
        {
            var (key, r, k, s) = _signed[i];
            BinaryPrimitives.WriteInt32LittleEndian(seed[64..], i);
            SHA512.HashData(seed, weight);
            var z = new BigInteger(weight[..WeightBytes], isUnsigned: true);
            baseScalar += z * new BigInteger(s, isUnsigned: true);
            keyScalars[key] += z * (new BigInteger(k, isUnsigned: true) % Zip215.L);
            sum.Add(r, z);
        }
        for (int i = 0; i < keyScalars.Length; i++) sum.Add(_keyPoints[i], keyScalars[i] % Zip215.L);
        sum.Add(EdwardsPoint.Base, Zip215.L - (baseScalar % Zip215.L));   // Subtract the base point B, multiplied by the weighted sum of all S.
        return sum.Total().Double().Double().Double().IsIdentity;
    }

    // Derives the seed for the batch's pseudorandom weights by hashing k and S of every signature.
    // Each k is already a hash of the signature's R, the public key and the message.
    // So the weights depend on every input, and an attacker cannot choose them.
    private void WriteSeed(Span<byte> seed)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA512);
        foreach (var (_, _, k, s) in _signed)
        {
            hash.AppendData(k);
            hash.AppendData(s);
        }
        hash.GetHashAndReset(seed);
    }

    private const int WeightBytes = 16;
}

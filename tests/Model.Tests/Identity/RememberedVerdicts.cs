using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Identity;

/// <summary>Cache of the verdicts on signatures: each is verified once, however many replicas of a test judge its entry.</summary>
/// <remarks>Random histories would spend most of their time on the same signatures otherwise.</remarks>
internal sealed class RememberedVerdicts(ICurveProvider library) : ICurveProvider
{
    private readonly ConcurrentDictionary<ContentHash, bool> _verdicts = [];
    private int _count;

#pragma warning disable CA2255 // the tests are an application
    [ModuleInitializer]
#pragma warning restore CA2255
    internal static void Install() => CurveProviders.Best = new RememberedVerdicts(CurveProviders.Best);

    public string Name => library.Name;

    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        // Key and signature have fixed lengths, so no two questions have the same bytes.
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(publicKey);
        hash.AppendData(signature);
        hash.AppendData(message);
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        hash.GetHashAndReset(digest);
        var question = ContentHash.FromDigest(digest);
        if (_verdicts.TryGetValue(question, out bool verdict)) return verdict;

        if (Interlocked.Increment(ref _count) % CountMax == 0) _verdicts.Clear();
        return _verdicts[question] = library.Verify(publicKey, message, signature);
    }

    public void Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, Span<byte> signature) => library.Sign(seed, publicKey, message, signature);

    public void DerivePublicKey(ReadOnlySpan<byte> seed, Span<byte> publicKey) => library.DerivePublicKey(seed, publicKey);

    public bool Multiply(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point, Span<byte> product) => library.Multiply(scalar, point, product);

    private const int CountMax = 10_000;
}

using BenchmarkDotNet.Attributes;
using Hhs.Model.Identity;

namespace Hhs.Bench.Micro;

/// <summary>Signatures that are checked together, as those of a long sync are.</summary>
public class SignatureBatchBenchmarks
{
    private readonly (PublicKey Key, byte[] Signature)[] _signed = new (PublicKey, byte[])[Count];
    private readonly byte[] _message = new byte[200];

    /// <summary>By how many people they are.</summary>
    [Params(1, 8, Count)]
    public int Authors { get; set; }

    /// <summary>Signs.</summary>
    [GlobalSetup]
    public void Setup()
    {
        for (int i = 0; i < Count; i++)
        {
            var author = SecretKey.FromSeed([.. Enumerable.Repeat((byte)(i % Authors), SecretKey.SeedBytes)]);
            _signed[i] = (author.PublicKey, author.Sign(_message));
        }
        if (!Verify()) throw new InvalidOperationException("good signatures are refused");
    }

    /// <summary>Each of good signatures over 200 bytes.</summary>
    [Benchmark(OperationsPerInvoke = Count)]
    public bool Verify()
    {
        var batch = new SignatureBatch();
        foreach (var (key, signature) in _signed) if (!batch.TryAdd(key, _message, signature)) return false;
        return batch.Verify();
    }

    private const int Count = 128;
}

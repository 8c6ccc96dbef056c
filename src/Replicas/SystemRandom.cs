using System.Buffers.Text;
using System.Security.Cryptography;

namespace Hhs.Replicas;

/// <summary>The operating system's cryptographic random number generator, for code that takes its randomness as a parameter.</summary>
internal sealed class SystemRandom : IRandomSource
{
    /// <summary>The only instance.</summary>
    public static readonly SystemRandom Instance = new();

    private SystemRandom() { }

    /// <inheritdoc/>
    public void Fill(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);

    /// <summary>Returns a new random seed. It is unique and cannot be guessed.</summary>
    internal static string NewSeed() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SeedBytes)) + SeedSuffix;

    /// <summary>Returns whether a seed ends with one from <see cref="NewSeed"/>, so that no other device can derive the object's id.</summary>
    internal static bool IsRandomSeed(string? seed) => seed?.EndsWith(SeedSuffix, StringComparison.Ordinal) == true;

    private const int SeedBytes = 16;
    private const string SeedSuffix = "~r";
}

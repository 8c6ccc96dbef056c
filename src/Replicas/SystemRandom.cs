using System.Security.Cryptography;

namespace Hhs.Actors.Settings;

/// <summary>The operating system's cryptographic random number generator, for code that takes its randomness as a parameter.</summary>
[EditorBrowsable(Never)] public sealed class SystemRandom : IRandomSource
{
    /// <summary>The only instance.</summary>
    public static readonly SystemRandom Instance = new();

    private SystemRandom() { }

    /// <inheritdoc/>
    public void Fill(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);

    /// <summary>Returns a new random seed as Base64. It is unique and cannot be guessed.</summary>
    internal static string NewSeed() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(SeedBytes));

    private const int SeedBytes = 18;
}

using System.Security.Cryptography;
using Hhs.Model;

namespace Hhs.Actors.Settings;

/// <summary>The operating system's randomness, for the pure layers.</summary>
[EditorBrowsable(Never)] public sealed class SystemRandom : IRandomSource
{
    /// <summary>The only instance.</summary>
    public static readonly SystemRandom Instance = new();

    private SystemRandom() { }

    /// <inheritdoc/>
    public void Fill(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);

    /// <summary>A seed that nobody else has or can guess.</summary>
    internal static string NewSeed() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(SeedBytes));

    private const int SeedBytes = 18;
}

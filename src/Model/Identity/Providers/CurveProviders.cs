namespace Hhs.Model;

/// <summary>Chooses the library for Ed25519 and X25519: libsodium, or BouncyCastle if libsodium cannot be loaded.</summary>
/// <remarks>
/// The NuGet package has libsodium for Linux, macOS, Windows (with Microsoft's Visual C++ runtime) and Android. The system's libsodium is never loaded,
/// so every machine runs the tested version. NSec wraps the same library, but took five times as long to sign and to agree on keys (decision 002).
/// </remarks>
internal static class CurveProviders
{
    /// <summary>The Ed25519 and X25519 implementation that this process uses.</summary>
    /// <remarks>Only tests replace it. Tests verify the same signatures in many replicas, so they install a provider that caches the results.</remarks>
    public static ICurveProvider Best { get; set; } = Choose(SodiumProvider.Library);

    /// <summary>Returns libsodium if the native library with this name loads, and BouncyCastle otherwise.</summary>
    public static ICurveProvider Choose(string library) => SodiumProvider.TryLoad(library) ?? (ICurveProvider)new BouncyCastleProvider();
}

namespace Hhs.Model.Identity.Providers;

/// <summary>Choice of the library for Ed25519 and X25519: libsodium, or BouncyCastle where libsodium does not load.</summary>
/// <remarks>
/// The package has libsodium for Linux, macOS, Windows (with Microsoft's Visual C++ runtime) and Android. The system's is never loaded, so every machine
/// runs the version that was tested. NSec wraps the same library, and took five times as long to sign and to agree on keys (decision 002).
/// </remarks>
internal static class CurveProviders
{
    /// <summary>The one that this process uses.</summary>
    /// <remarks>Set by tests alone, which judge the same entries in one replica after the other, and remember verdicts.</remarks>
    public static ICurveProvider Best { get; set; } = Choose(SodiumProvider.Library);

    /// <summary>The choice, given the name of libsodium's file.</summary>
    public static ICurveProvider Choose(string library) => SodiumProvider.TryLoad(library) ?? (ICurveProvider)new BouncyCastleProvider();
}

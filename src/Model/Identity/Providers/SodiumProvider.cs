using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Hhs.Model;

/// <summary>Ed25519 and X25519 from the native library in the libsodium NuGet package, which supports most platforms.</summary>
/// <remarks>It calls the library directly, because signing through NSec took five times as long.</remarks>
internal sealed unsafe class SodiumProvider : ICurveProvider
{
    private readonly delegate* unmanaged<byte*, byte*, ulong, byte*, int> _verify;
    private readonly delegate* unmanaged<byte*, ulong*, byte*, ulong, byte*, int> _sign;
    private readonly delegate* unmanaged<byte*, byte*, byte*, int> _seedKeyPair;
    private readonly delegate* unmanaged<byte*, byte*, byte*, int> _scalarMult;

    private SodiumProvider(nint verify, nint sign, nint seedKeyPair, nint scalarMult)
    {
        _verify = (delegate* unmanaged<byte*, byte*, ulong, byte*, int>)verify;
        _sign = (delegate* unmanaged<byte*, ulong*, byte*, ulong, byte*, int>)sign;
        _seedKeyPair = (delegate* unmanaged<byte*, byte*, byte*, int>)seedKeyPair;
        _scalarMult = (delegate* unmanaged<byte*, byte*, byte*, int>)scalarMult;
    }

    /// <summary>The native library's name on every platform.</summary>
    public const string Library = "libsodium";

    public string Name => "libsodium";

    /// <summary>Loads the package's native library. Returns null if the library is missing, lacks a function, or fails to initialize.</summary>
    public static SodiumProvider? TryLoad(string name)
    {
        if (!TryOpen(name, out nint library)
            || !NativeLibrary.TryGetExport(library, "sodium_init", out nint init)
            || !NativeLibrary.TryGetExport(library, "crypto_sign_ed25519_verify_detached", out nint verify)
            || !NativeLibrary.TryGetExport(library, "crypto_sign_ed25519_detached", out nint sign)
            || !NativeLibrary.TryGetExport(library, "crypto_sign_ed25519_seed_keypair", out nint seedKeyPair)
            || !NativeLibrary.TryGetExport(library, "crypto_scalarmult", out nint scalarMult)) return null;
        return ((delegate* unmanaged<int>)init)() < 0 ? null : new(verify, sign, seedKeyPair, scalarMult);
    }

    // Every signature that libsodium accepts is also valid under ZIP-215, the Ed25519 validation rules that all replicas follow.
    // libsodium hashes R and A as received, and requires R to equal the encoding of [S]B - [k]A.
    // ZIP-215 requires that equation only after multiplying both sides by 8.
    // libsodium's other checks (small order, non-canonical A) only refuse more signatures.
    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        fixed (byte* s = signature, m = message, k = publicKey) return _verify(s, m, (ulong)message.Length, k) == 0;
    }

    public void Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, Span<byte> signature)
    {
        // In libsodium, a secret key is the seed followed by the public key.
        Span<byte> pair = stackalloc byte[64];
        seed.CopyTo(pair);
        publicKey.CopyTo(pair[32..]);
        fixed (byte* p = pair, m = message, s = signature)
        {
            if (_sign(s, null, m, (ulong)message.Length, p) != 0) throw new InvalidOperationException("libsodium failed to sign");
        }
        CryptographicOperations.ZeroMemory(pair);
    }

    public void DerivePublicKey(ReadOnlySpan<byte> seed, Span<byte> publicKey)
    {
        Span<byte> pair = stackalloc byte[64];
        fixed (byte* p = pair, k = publicKey, d = seed)
        {
            if (_seedKeyPair(k, p, d) != 0) throw new InvalidOperationException("libsodium failed to derive the key");
        }
        CryptographicOperations.ZeroMemory(pair);
    }

    public bool Multiply(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point, Span<byte> product)
    {
        fixed (byte* s = scalar, p = point, q = product) return _scalarMult(q, s, p) == 0;
    }

    // Loads the library only from the application's folder, because a system-wide libsodium could be an untested version.
    // Android has no such folder. There the default search is used, which finds the library that is packaged in the app.
    internal static bool TryOpen(string name, out nint library) =>
        NativeLibrary.TryLoad(name, typeof(SodiumProvider).Assembly, OperatingSystem.IsAndroid() ? null : DllImportSearchPath.AssemblyDirectory, out library);
}

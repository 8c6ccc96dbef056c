using System.Runtime.InteropServices;

namespace Hhs.Model.Tests.Identity;

public class CurveProvidersTests
{
    // libsodium, and what stands in for it. The vectors of Ed25519 and X25519 are for both.
    internal static ICurveProvider[] Both { get; } = [CurveProviders.Choose(SodiumProvider.Library), CurveProviders.Choose("no-such-library")];

    [Fact]
    public void Libsodium_is_the_cryptography_provider_when_its_native_library_is_available()
    {
        Assert.IsType<SodiumProvider>(Both[0]);
        Assert.Equal("libsodium", Ed25519.Library);
    }

    [Fact]
    public void BouncyCastle_is_the_cryptography_provider_when_libsodium_does_not_load() => Assert.IsType<BouncyCastleProvider>(Both[1]);

    [Fact]
    public void BouncyCastle_is_the_cryptography_provider_when_the_loaded_library_is_not_libsodium()
    {
        Assert.True(SodiumProvider.TryOpen("libSystem.Native", out _));
        Assert.IsType<BouncyCastleProvider>(CurveProviders.Choose("libSystem.Native"));
    }

    [Fact]
    public void Libsodium_is_not_loaded_from_the_system_library_path()
    {
        string system = OperatingSystem.IsWindows() ? "kernel32" : "libc";
        Assert.True(NativeLibrary.TryLoad(system, typeof(SodiumProvider).Assembly, searchPath: null, out _));
        Assert.False(SodiumProvider.TryOpen(system, out _));
    }
}

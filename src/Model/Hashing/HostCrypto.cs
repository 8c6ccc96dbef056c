namespace Hhs.Model.Hashing;

/// <summary>SHA-256 and ChaCha20-Poly1305 of the program around the runtime. A browser interprets .NET, but compiles JavaScript.</summary>
/// <remarks>It makes the same bytes as the code that it stands in for. Source: FIPS 180-4, RFC 8439.</remarks>
internal abstract class HostCrypto
{
    /// <summary>Set once, at the start; null where the runtime's own code is quick.</summary>
    public static HostCrypto? Installed { get; set; }

    /// <summary>Writes the 32 bytes of the digest.</summary>
    public abstract void Hash(ReadOnlySpan<byte> bytes, Span<byte> digest);

    /// <summary>Writes the ciphertext and its tag. The box may begin where the message does.</summary>
    public abstract void Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box);

    /// <summary>Writes the message; false if the box was not sealed so. The message may begin where the box does.</summary>
    public abstract bool TryOpen(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message);

    /// <summary>Shorter messages are encrypted in the runtime: the call would cost more than it saves.</summary>
    public const int BytesMin = 1024;
}

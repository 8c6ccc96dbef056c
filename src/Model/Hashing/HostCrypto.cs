namespace Hhs.Model;

/// <summary>
/// SHA-256 and ChaCha20-Poly1305 as supplied by the environment that hosts the .NET runtime.
/// A browser supplies them in JavaScript, which is faster there because .NET code is interpreted.
/// </summary>
/// <remarks>An implementation must produce the same bytes as the managed code that it replaces. Source: FIPS 180-4, RFC 8439.</remarks>
internal abstract class HostCrypto
{
    /// <summary>The host's implementation, which is set once at startup. Null where the runtime's own implementation is fast enough.</summary>
    public static HostCrypto? Installed { get; set; }

    /// <summary>Computes SHA-256 and writes the 32 bytes to <paramref name="digest"/>.</summary>
    public abstract void Hash(ReadOnlySpan<byte> bytes, Span<byte> digest);

    /// <summary>
    /// Encrypts the message, and writes the ciphertext and its authentication tag to <paramref name="box"/>. Both spans may start at the same address.
    /// </summary>
    public abstract void Encrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box);

    /// <summary>
    /// Decrypts <paramref name="box"/> into <paramref name="message"/>. Returns false if authentication fails. Both spans may start at the same address.
    /// </summary>
    public abstract bool TryDecrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message);

    /// <summary>Derives the key of a private object's entry, and decrypts its content. Returns false for any unusual or invalid input.</summary>
    /// <param name="key">The 32 bytes of the epoch's key.</param>
    /// <param name="infoStart">The HKDF info before the author and the salt.</param>
    /// <param name="author">The author's key id in Base64.</param>
    /// <param name="salt">The entry's salt in Base64.</param>
    /// <param name="text">The ciphertext in Base64.</param>
    /// <param name="plain">Receives the plaintext, and must have exactly its length.</param>
    public abstract bool OpenContent(
        byte[] key, byte[] infoStart, ReadOnlySpan<byte> author, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> text, byte[] plain);

    /// <summary>
    /// The minimum message length, in bytes, for which the host's cipher (JavaScript in a browser) is used.
    /// For shorter messages, the interop call costs more than it saves.
    /// </summary>
    public const int BytesMin = 1024;
}

using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Managed = Org.BouncyCastle.Crypto.Modes.ChaCha20Poly1305;

namespace Hhs.Model;

/// <summary>ChaCha20-Poly1305 encryption with one key and no associated data. A box is the ciphertext, followed by its authentication tag.</summary>
/// <remarks>
/// Uses the operating system's cipher. Where there is none, as on Windows 10, it uses an installed host cipher or BouncyCastle. All produce the same bytes.
/// A box and its message may start at the same memory address. Not thread-safe. Source: RFC 8439.
/// </remarks>
internal abstract class CipherBox : IDisposable
{
    /// <summary>The number of bytes that encryption adds to a message, for the authentication tag.</summary>
    public const int Overhead = 16;

    /// <summary>Creates a cipher for the key, with the best implementation that this system has.</summary>
    public static CipherBox Create(byte[] key) =>
        ChaCha20Poly1305.IsSupported ? new SystemCipher(key) : HostCrypto.Installed is { } host ? new HostCipher(host, key) : new BouncyCastleCipher(key);

    /// <summary>Encrypts a message into a box, which must be <see cref="Overhead"/> bytes longer. Never use a nonce twice.</summary>
    public abstract void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box);

    /// <summary>Decrypts a box. Returns false and clears the message if authentication fails.</summary>
    public abstract bool TryOpen(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message);

    public virtual void Dispose()
    {
    }

    internal sealed class SystemCipher(byte[] key) : CipherBox
    {
        private readonly ChaCha20Poly1305 _cipher = new(key);

        public override void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box) =>
            _cipher.Encrypt(nonce, message, box[..message.Length], box[message.Length..]);

        public override bool TryOpen(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message)
        {
            try { _cipher.Decrypt(nonce, box[..^Overhead], box[^Overhead..], message); }
            catch (AuthenticationTagMismatchException) { return false; }
            return true;
        }

        public override void Dispose() => _cipher.Dispose();
    }

    internal sealed class HostCipher(HostCrypto host, byte[] key) : CipherBox
    {
        private readonly byte[] _key = [.. key];

        private BouncyCastleCipher SmallMessageCipher => field ??= new(_key);

        public override void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box)
        {
            if (message.Length < HostCrypto.BytesMin) SmallMessageCipher.Seal(nonce, message, box);
            else host.Encrypt(_key, nonce, message, box);
        }

        public override bool TryOpen(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message)
        {
            if (message.Length < HostCrypto.BytesMin) return SmallMessageCipher.TryOpen(nonce, box, message);
            if (host.TryDecrypt(_key, nonce, box, message)) return true;
            message.Clear();
            return false;
        }
    }

    internal sealed class BouncyCastleCipher(byte[] key) : CipherBox
    {
        private readonly Managed _cipher = new();
        private readonly KeyParameter _key = new(key);

        public override void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box)
        {
            _cipher.Init(forEncryption: true, new ParametersWithIV(_key, nonce));
            int written = _cipher.ProcessBytes(message, box);
            _cipher.DoFinal(box[written..]);
        }

        public override bool TryOpen(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message)
        {
            _cipher.Init(forEncryption: false, new ParametersWithIV(_key, nonce));
            try
            {
                int written = _cipher.ProcessBytes(box, message);
                _cipher.DoFinal(message[written..]);
                return true;
            }
            catch (InvalidCipherTextException)
            {
                message.Clear();   // BouncyCastle writes plaintext before it verifies the tag.
                return false;
            }
        }
    }
}

using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Managed = Org.BouncyCastle.Crypto.Modes.ChaCha20Poly1305;

namespace Hhs.Model.Identity;

/// <summary>ChaCha20-Poly1305 under one key, without associated data: a box is the ciphertext, followed by its tag.</summary>
/// <remarks>
/// The system's own, or BouncyCastle's where it has none, such as Windows 10. Both make the same bytes. A box and its message may lie at the
/// start of the same memory. Not safe for use by two threads at once. Source: RFC 8439.
/// </remarks>
internal abstract class SealedBox : IDisposable
{
    /// <summary>By how much a box is longer than its message.</summary>
    public const int Overhead = 16;

    /// <summary>The best that this system has.</summary>
    public static SealedBox Under(byte[] key) =>
        ChaCha20Poly1305.IsSupported ? new OfTheSystem(key) : HostCrypto.Installed is { } host ? new OfTheHost(host, key) : new OfBouncyCastle(key);

    /// <summary>Seals a message into a box of its length and <see cref="Overhead"/>. Each nonce once.</summary>
    public abstract void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box);

    /// <summary>Opens a box; false, with nothing in the message, if it was not sealed so.</summary>
    public abstract bool TryOpen(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message);

    public virtual void Dispose()
    {
    }

    internal sealed class OfTheSystem(byte[] key) : SealedBox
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

    internal sealed class OfTheHost(HostCrypto host, byte[] key) : SealedBox
    {
        private readonly byte[] _key = [.. key];

        private OfBouncyCastle Short => field ??= new(_key);

        public override void Seal(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box)
        {
            if (message.Length < HostCrypto.BytesMin) Short.Seal(nonce, message, box);
            else host.Seal(_key, nonce, message, box);
        }

        public override bool TryOpen(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message)
        {
            if (message.Length < HostCrypto.BytesMin) return Short.TryOpen(nonce, box, message);
            if (host.TryOpen(_key, nonce, box, message)) return true;
            message.Clear();
            return false;
        }
    }

    internal sealed class OfBouncyCastle(byte[] key) : SealedBox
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
                message.Clear();   // it deciphers before it has seen the tag
                return false;
            }
        }
    }
}

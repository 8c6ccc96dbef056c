using System.Buffers.Binary;

namespace Hhs.Protocols;

/// <summary>Encrypted channel that uses the keys from a handshake to encrypt outgoing messages and decrypt incoming frames.</summary>
/// <remarks>
/// A frame is the ChaCha20-Poly1305 ciphertext of one message followed by its tag, without associated data.
/// The nonce is four zero bytes, then the number of earlier frames in that direction as 64 bits little-endian.
/// So frames must be encrypted in the order of sending, and decrypted in the order of arrival.
/// This class is not thread-safe. Source: docs/protocol/secure-channel.md.
/// </remarks>
internal sealed class SecureChannel : IDisposable
{
    private readonly CipherBox _send, _receive;
    private ulong _sent, _received;
    private bool _broken;

    /// <summary>Creates a channel with both frame counters at zero.</summary>
    public SecureChannel(ChannelKeys keys) : this(keys, 0, 0) { }

    internal SecureChannel(ChannelKeys keys, ulong sent, ulong received)
    {
        _send = CipherBox.Create(keys.Send);
        _receive = CipherBox.Create(keys.Receive);
        (_sent, _received) = (sent, received);
    }

    /// <summary>The number of bytes by which a frame is longer than its message.</summary>
    public const int Overhead = CipherBox.Overhead;

    /// <summary>Encrypts a message and returns the frame as a new array.</summary>
    public byte[] Seal(ReadOnlySpan<byte> message)
    {
        var frame = new byte[message.Length + Overhead];
        Seal(message, frame);
        return frame;
    }

    /// <summary>Encrypts a message into <paramref name="frame"/>. The message may occupy the start of the same buffer.</summary>
    /// <returns>The length of the frame, which is the length of the message plus <see cref="Overhead"/>.</returns>
    /// <exception cref="ArgumentException">The buffer is too small for the frame.</exception>
    public int Seal(ReadOnlySpan<byte> message, Span<byte> frame)
    {
        int length = message.Length + Overhead;
        if (frame.Length < length) throw new ArgumentException($"the frame buffer must have at least {length} bytes", nameof(frame));
        Span<byte> nonce = stackalloc byte[12];
        WriteNonce(nonce, _sent++);
        _send.Seal(nonce, message, frame[..length]);
        return length;
    }

    /// <summary>Decrypts a frame in place. Returns false if the frame cannot be decrypted.</summary>
    /// <remarks>After one failure, every later frame also fails with <see cref="RejectCode.BadCiphertext"/>, so close the connection.</remarks>
    /// <param name="frame">The received frame, which is overwritten.</param>
    /// <param name="message">The decrypted message, at the start of the frame's buffer. It may be empty.</param>
    /// <param name="why">The reason, if the result is false.</param>
    public bool TryOpenInPlace(Memory<byte> frame, out ReadOnlyMemory<byte> message, out Reject why)
    {
        message = default;
        int length = frame.Length - Overhead;
        if (length < 0 || !TryOpen(frame.Span, frame.Span[..length], out why)) return MarkBroken(out why);
        message = frame[..length];
        return true;
    }

    /// <summary>Decrypts a frame into <paramref name="message"/>. Returns false if the frame cannot be decrypted.</summary>
    /// <remarks>After one failure, every later frame also fails with <see cref="RejectCode.BadCiphertext"/>, so close the connection.</remarks>
    /// <param name="frame">The received frame.</param>
    /// <param name="message">The output buffer, exactly <see cref="Overhead"/> bytes shorter than the frame. It may be the frame's own buffer.</param>
    /// <param name="why">The reason, if the result is false.</param>
    /// <exception cref="ArgumentException">The output buffer does not have the length of the message.</exception>
    public bool TryOpen(ReadOnlySpan<byte> frame, Span<byte> message, out Reject why)
    {
        int length = frame.Length - Overhead;
        if (_broken || length < 0) return MarkBroken(out why);
        if (message.Length != length) throw new ArgumentException($"the message buffer must have exactly {length} bytes", nameof(message));
        Span<byte> nonce = stackalloc byte[12];
        WriteNonce(nonce, _received++);
        if (!_receive.TryOpen(nonce, frame, message)) return MarkBroken(out why);
        why = default;
        return true;
    }

    /// <summary>Releases the keys.</summary>
    public void Dispose()
    {
        _send.Dispose();
        _receive.Dispose();
    }

    private bool MarkBroken(out Reject why)
    {
        _broken = true;
        return Reject.Refuse(RejectCode.BadCiphertext, $"frame {_received} of the channel cannot be decrypted", out why);
    }

    private static void WriteNonce(Span<byte> nonce, ulong count)
    {
        nonce[..4].Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(nonce[4..], count);
    }
}

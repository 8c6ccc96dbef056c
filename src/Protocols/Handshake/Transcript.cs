using System.Security.Cryptography;

namespace Hhs.Protocols;

/// <summary>The running hash of the handshake messages, which both sides sign. Source: docs/protocol/handshake.md#transcript.</summary>
internal static class Transcript
{
    /// <summary>Returns the first transcript hash, T1 = SHA-256(message 1), over all bytes of the message.</summary>
    public static byte[] Open(ReadOnlySpan<byte> msg1) => SHA256.HashData(msg1);

    /// <summary>Returns the next transcript hash, SHA-256(transcript || more).</summary>
    public static byte[] Extend(ReadOnlySpan<byte> transcript, ReadOnlySpan<byte> more)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(transcript);
        hash.AppendData(more);
        return hash.GetHashAndReset();
    }
}

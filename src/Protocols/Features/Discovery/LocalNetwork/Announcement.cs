using System.Buffers.Binary;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using Hhs.Protocols.Swarm;

namespace Hhs.Protocols;

/// <summary>The message with which a node announces itself on the local network. Only nodes that know its key id can identify the sender.</summary>
/// <remarks>
/// The 32 bytes are: <c>hhs1</c>, nonce (8), TCP port (2, big-endian), query flag (1), zero (1), proof (16).
/// Source: docs/protocol/local-discovery.md.
/// </remarks>
internal sealed class Announcement
{
    /// <summary>The length of an announcement, in bytes.</summary>
    public const int Length = ProofAt + KeyProof.Length;

    /// <summary>Length of a nonce, in bytes.</summary>
    public const int NonceBytes = 8;

    private readonly byte[] _bytes;

    private Announcement(byte[] bytes) => _bytes = bytes;

    /// <summary>Creates an announcement.</summary>
    /// <param name="self">The key id of the announcing node.</param>
    /// <param name="nonce">A random value that prevents linking this announcement to the node's later ones on other networks.</param>
    /// <param name="port">The TCP port on which the node listens.</param>
    /// <param name="isQuery">True to ask all receivers to announce themselves now.</param>
    public static Announcement Create(KeyId self, ReadOnlySpan<byte> nonce, int port, bool isQuery)
    {
        byte[] bytes = [.. Magic, .. nonce, (byte)(port >> 8), (byte)port, isQuery ? QueryFlag : (byte)0, 0];
        return new([.. bytes, .. KeyProof.Compute(self, Purpose, bytes)]);
    }

    /// <summary>Parses a received announcement. Returns false and the reason if the bytes are invalid.</summary>
    /// <remarks>Reserved bits are ignored, because a later release may set them.</remarks>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out Announcement? announcement, out Reject why)
    {
        announcement = bytes.Length == Length && bytes.StartsWith(Magic) ? new(bytes.ToArray()) : null;
        if (announcement?.Port == 0) announcement = null;
        why = announcement is null ? new(RejectCode.Malformed, "not an announcement of a node") : default;
        return announcement is not null;
    }

    public ReadOnlyMemory<byte> Bytes => _bytes;

    public ReadOnlySpan<byte> Nonce => _bytes.AsSpan(Magic.Length, NonceBytes);

    public int Port => BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(PortAt));

    public bool IsQuery => (_bytes[FlagsAt] & QueryFlag) != 0;

    /// <summary>
    /// Returns true if the announcement matches a key id. This is no authentication, because anyone who knows the key id can create a match.
    /// </summary>
    public bool Matches(KeyId key) => KeyProof.Compute(key, Purpose, _bytes.AsSpan(0, ProofAt)).AsSpan().SequenceEqual(_bytes.AsSpan(ProofAt));

    /// <summary>
    /// Returns the token (the "knock") that a caller must put at the end of the URL to dial a node on the local network.
    /// The token shows that the caller knows the node's key id and has received its announced nonce.
    /// </summary>
    public static string KnockOf(KeyId called, ReadOnlySpan<byte> nonce) => Base64Url.EncodeToString(KeyProof.Compute(called, KnockPurpose, nonce));

    /// <summary>The URL path segment that precedes the access token in a local network address, as in <c>ws://host:port/near/TOKEN</c>.</summary>
    public const string KnockPath = SwarmCandidate.KnockPath;

    private static ReadOnlySpan<byte> Magic => "hhs1"u8;
    private static ReadOnlySpan<byte> Purpose => "hhs-actors/lan/1\0"u8;
    private static ReadOnlySpan<byte> KnockPurpose => "hhs-actors/knock/1\0"u8;
    private const int PortAt = 12, FlagsAt = 14, ProofAt = 16;
    private const byte QueryFlag = 1;
}

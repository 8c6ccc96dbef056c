using System.Buffers.Binary;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;

namespace Hhs.Protocols.LocalDiscovery;

/// <summary>Announcement of a node to all who are on its network. Only those who know its key id recognize it.</summary>
/// <remarks>
/// Shape, 32 bytes: <c>hhs1</c>, nonce (8), TCP port (2, big-endian), 1 for a question (1), 0 (1), proof (16).
/// Source: docs/protocol/local-discovery.md.
/// </remarks>
internal sealed class Announcement
{
    /// <summary>Length, in bytes.</summary>
    public const int Length = ProofAt + KeyProof.Length;

    /// <summary>Length of a nonce, in bytes.</summary>
    public const int NonceBytes = 8;

    private readonly byte[] _bytes;

    private Announcement(byte[] bytes) => _bytes = bytes;

    /// <summary>Makes one.</summary>
    /// <param name="self">Whose it is.</param>
    /// <param name="nonce">What tells his announcements from those that he makes later, elsewhere.</param>
    /// <param name="port">Where he can be called.</param>
    /// <param name="asks">Whether all who hear it are to announce themselves now.</param>
    public static Announcement Make(KeyId self, ReadOnlySpan<byte> nonce, int port, bool asks)
    {
        byte[] bytes = [.. Magic, .. nonce, (byte)(port >> 8), (byte)port, asks ? Question : (byte)0, 0];
        return new([.. bytes, .. KeyProof.Of(self, Purpose, bytes)]);
    }

    /// <summary>Reads what somebody has sent; false and the reason where it is no announcement.</summary>
    /// <remarks>Bits that have no meaning yet are passed over: a later release may set them.</remarks>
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

    public bool Asks => (_bytes[QuestionAt] & Question) != 0;

    /// <summary>Whether it was made by the owner of a key, or by somebody who knows him.</summary>
    public bool IsOf(KeyId key) => KeyProof.Of(key, Purpose, _bytes.AsSpan(0, ProofAt)).AsSpan().SequenceEqual(_bytes.AsSpan(ProofAt));

    /// <summary>The last part of the path at which its maker is called: whoever knows it has heard him, and knows his key id.</summary>
    public static string KnockOf(KeyId called, ReadOnlySpan<byte> nonce) => Base64Url.EncodeToString(KeyProof.Of(called, KnockPurpose, nonce));

    /// <summary>The first part of that path.</summary>
    public const string KnockPath = SwarmCandidate.KnockPath;

    private static ReadOnlySpan<byte> Magic => "hhs1"u8;
    private static ReadOnlySpan<byte> Purpose => "hhs-actors/lan/1\0"u8;
    private static ReadOnlySpan<byte> KnockPurpose => "hhs-actors/knock/1\0"u8;
    private const int PortAt = 12, QuestionAt = 14, ProofAt = 16;
    private const byte Question = 1;
}

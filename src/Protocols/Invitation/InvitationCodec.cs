using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Hhs.Protocols;

/// <summary>The binary format of an invitation. <see cref="InvitationUri"/> and <see cref="InvitationWords"/> turn these bytes into text.</summary>
/// <remarks>
/// <para>Version 1: version (1 byte), object id (32), type name (length, ASCII), peers (count; each key id and count of endpoints),
/// trackers (count; each 0, or 1 and a key id, then an endpoint), zero padding to make the total a multiple of three, checksum (4).
/// An endpoint is scheme (1), host (0 and four bytes of IPv4, or length and ASCII), port (2, big-endian), path (length, ASCII).</para>
/// <para>Version 2 adds the 32 secret bytes of an access link after the object id. Older releases report that it needs a newer release.</para>
/// <para>The checksum is the start of the SHA-256 of <c>hhs invitation:</c> and all preceding bytes. It detects typing errors, not forgery.
/// Every version computes it in the same way, so that a mistyped invitation is not mistaken for an unknown version.</para>
/// <para>Each invitation has exactly one encoding. Invalid bytes are reported as a <see cref="Reject"/>.</para>
/// </remarks>
internal static class InvitationCodec
{
    /// <summary>The maximum size of an invitation, in bytes. A phone can still scan a QR code of this size.</summary>
    public const int BytesMax = 1023;

    /// <summary>The minimum size of an invitation, in bytes.</summary>
    public const int BytesMin = 42;

    /// <summary>The maximum number of peers in an invitation, and also the maximum number of trackers.</summary>
    public const int PeersMax = 8;

    /// <summary>The maximum number of endpoints of one peer.</summary>
    public const int EndpointsMax = 4;

    /// <summary>The maximum length of the type name, in characters.</summary>
    public const int TypeNameCharsMax = 64;

    /// <summary>The format version of an ordinary invitation, which contains no secret key.</summary>
    public const byte Version = 1;

    /// <summary>The format version of an invitation that contains a secret key, which gives access to an end-to-end encrypted object.</summary>
    public const byte VersionWithLink = 2;

    /// <summary>Encodes an invitation. Returns false if the invitation exceeds a limit of the format.</summary>
    public static bool TryWrite(ObjectInvitation invitation, out byte[] bytes, out Reject why)
    {
        bytes = [];
        why = FindExceededLimit(invitation) is { } excess ? new(RejectCode.OverLimit, excess) : default;
        if (why != default) return false;
        var body = new List<byte> { invitation.Link is null ? Version : VersionWithLink };
        body.AddRange(invitation.Object.ToBytes());
        if (invitation.Link is { } link)
        {
            var secret = new byte[SecretKey.SeedBytes];
            link.CopySeedTo(secret);
            body.AddRange(secret);
        }
        WriteText(body, invitation.TypeName);
        body.Add((byte)invitation.Peers.Count);
        foreach (var peer in invitation.Peers)
        {
            body.AddRange(peer.KeyId.ToBytes());
            body.Add((byte)peer.Endpoints.Count);
            foreach (var endpoint in peer.Endpoints) WriteEndpoint(body, endpoint);
        }
        body.Add((byte)invitation.Trackers.Count);
        foreach (var tracker in invitation.Trackers)
        {
            body.Add(tracker.KeyId is null ? (byte)0 : (byte)1);
            if (tracker.KeyId is { } key) body.AddRange(key.ToBytes());
            WriteEndpoint(body, tracker.Endpoint);
        }
        while ((body.Count + ChecksumBytes) % 3 != 0) body.Add(0);
        byte[] written = [.. body, .. Checksum([.. body])];
        if (written.Length > BytesMax)
        {
            why = new(RejectCode.OverLimit, $"the addresses are too long together: an invitation has at most {BytesMax} bytes, this one {written.Length}");
            return false;
        }
        bytes = written;
        return true;
    }

    /// <summary>Decodes an invitation. Returns false and the reason if the bytes are invalid or have an unknown version.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out ObjectInvitation? invitation, out Reject why)
    {
        invitation = null;
        why = default;
        if (bytes.Length is < BytesMin or > BytesMax || bytes.Length % 3 != 0)
            why = new(RejectCode.Malformed, $"the invitation is incomplete or invalid: it cannot have {bytes.Length} bytes");
        else if (!Checksum(bytes[..^ChecksumBytes]).AsSpan().SequenceEqual(bytes[^ChecksumBytes..]))
            why = new(RejectCode.HashMismatch, "the invitation is mistyped or incomplete: its checksum does not match");
        else if (bytes[0] is not (Version or VersionWithLink))
            why = new(RejectCode.Unsupported,
                $"the invitation is of version {bytes[0]}, and only versions up to {VersionWithLink} are known here: a newer release may read it");
        else
        {
            var reader = new InvitationReader(bytes[1..^ChecksumBytes]);
            var read = reader.Read(hasLink: bytes[0] == VersionWithLink);
            // Accept only the canonical encoding: writing the invitation again must give the same bytes.
            if (read is not null && TryWrite(read, out byte[] reencoded, out _) && reencoded.AsSpan().SequenceEqual(bytes)) invitation = read;
            else why = new(RejectCode.Malformed, "the invitation has contents that are not valid in its version");
        }
        return invitation is not null;
    }

    private static string? FindExceededLimit(ObjectInvitation invitation)
    {
        if (invitation.TypeName.Length > TypeNameCharsMax || !invitation.TypeName.All(c => c is > ' ' and < '\x7f'))
            return $"the name of a type is at most {TypeNameCharsMax} printable characters of ASCII";
        if (invitation.Peers.Count > PeersMax || invitation.Trackers.Count > PeersMax)
            return $"an invitation names at most {PeersMax} peers and {PeersMax} trackers";
        if (invitation.Peers.Any(p => p.Endpoints.Count > EndpointsMax))
            return $"an invitation names at most {EndpointsMax} addresses of one peer";
        return null;
    }

    private static void WriteEndpoint(List<byte> to, InvitedEndpoint endpoint)
    {
        to.Add((byte)InvitedEndpoint.Schemes.ToList().IndexOf(endpoint.Scheme));
        if (ParseIpv4(endpoint.Host) is { } address) to.AddRange([0, .. address]);
        else WriteText(to, endpoint.Host);
        Span<byte> port = stackalloc byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(port, (ushort)endpoint.Port);
        to.AddRange(port);
        WriteText(to, endpoint.Path);
    }

    private static byte[]? ParseIpv4(string host)
    {
        string[] parts = host.Split('.');
        var bytes = new byte[4];
        if (parts.Length != 4) return null;
        for (int i = 0; i < 4; i++)
        {
            if (!byte.TryParse(parts[i], System.Globalization.NumberStyles.None, null, out bytes[i]) || $"{bytes[i]}" != parts[i]) return null;
        }
        return bytes;
    }

    private static void WriteText(List<byte> to, string text)
    {
        to.Add((byte)text.Length);
        to.AddRange(Encoding.ASCII.GetBytes(text));
    }

    private static byte[] Checksum(ReadOnlySpan<byte> body) => ContentHash.Of([.. "hhs invitation:"u8, .. body]).ToBytes()[..ChecksumBytes];

    private const int ChecksumBytes = 4;
}

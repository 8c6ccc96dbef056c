using System.Buffers.Binary;
using System.Text;

namespace Hhs.Protocols;

/// <summary>Parser of the bytes between an invitation's version and its checksum. Its methods return null if the data ends too early.</summary>
internal ref struct InvitationReader(ReadOnlySpan<byte> rest)
{
    private ReadOnlySpan<byte> _rest = rest;

    /// <summary>Parses the invitation, or returns null if the bytes are invalid. The caller must check that the encoding is canonical.</summary>
    public ObjectInvitation? Read(bool hasLink)
    {
        if (ReadHash() is not { } id) return null;
        var secret = hasLink ? Take(SecretKey.SeedBytes) : [];
        if (hasLink && secret.Length == 0) return null;
        if (ReadText() is not { } type || ReadPeers() is not { } peers || ReadTrackers() is not { } trackers) return null;
        if (_rest.Length >= 3) return null;
        return new(id, type, peers, trackers) { Link = hasLink ? SecretKey.FromSeed(secret) : null };
    }

    private List<InvitedPeer>? ReadPeers()
    {
        if (ReadByte() is not { } count || count > InvitationCodec.PeersMax) return null;
        var peers = new List<InvitedPeer>();
        for (int i = 0; i < count; i++)
        {
            if (ReadHash() is not { } key || ReadByte() is not { } endpointCount || endpointCount > InvitationCodec.EndpointsMax) return null;
            var peerEndpoints = new List<InvitedEndpoint>();
            for (int j = 0; j < endpointCount; j++)
            {
                if (ReadEndpoint() is not { } endpoint) return null;
                peerEndpoints.Add(endpoint);
            }
            peers.Add(new(key, peerEndpoints));
        }
        return peers;
    }

    private List<InvitedTracker>? ReadTrackers()
    {
        if (ReadByte() is not { } count || count > InvitationCodec.PeersMax) return null;
        var trackers = new List<InvitedTracker>();
        for (int i = 0; i < count; i++)
        {
            if (ReadByte() is not { } hasKey || hasKey > 1) return null;
            ContentHash? key = hasKey == 1 ? ReadHash() : null;
            if (hasKey == 1 && key is null) return null;
            if (ReadEndpoint() is not { } endpoint) return null;
            trackers.Add(new(key, endpoint));
        }
        return trackers;
    }

    private InvitedEndpoint? ReadEndpoint()
    {
        if (ReadByte() is not { } scheme || scheme >= InvitedEndpoint.Schemes.Count) return null;
        if (ReadHost() is not { } host) return null;
        if (Take(2) is not { Length: 2 } port) return null;
        if (ReadText() is not { } path) return null;
        string text = $"{InvitedEndpoint.Schemes[scheme]}://{host}:{BinaryPrimitives.ReadUInt16BigEndian(port)}{path}";
        return InvitedEndpoint.TryParse(text, out var endpoint, out _) && endpoint.ToString() == text ? endpoint : null;
    }

    private string? ReadHost()
    {
        if (_rest.Length == 0 || _rest[0] != 0) return ReadText();
        return Take(5) is { Length: 5 } address ? $"{address[1]}.{address[2]}.{address[3]}.{address[4]}" : null;
    }

    private string? ReadText()
    {
        if (ReadByte() is not { } length) return null;
        var text = Take(length);
        return text.Length == length && !text.ContainsAnyExceptInRange((byte)'!', (byte)'~') ? Encoding.ASCII.GetString(text) : null;
    }

    private ContentHash? ReadHash() => Take(ContentHash.SizeBytes) is { Length: ContentHash.SizeBytes } digest ? ContentHash.FromDigest(digest) : null;

    private byte? ReadByte() => Take(1) is [var value] ? value : null;

    // Returns an empty span if too few bytes remain, so the caller must check the length.
    private ReadOnlySpan<byte> Take(int count)
    {
        if (_rest.Length < count)
        {
            _rest = [];
            return [];
        }
        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }
}

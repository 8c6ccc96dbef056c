using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>A request to a tracker (a server for finding peers), sent as one UTF-8 JSON object over the secure channel.</summary>
/// <remarks>
/// The parameters of the nested records have the names of the JSON fields, in the order that the TypeScript implementation writes them.
/// Source: docs/protocol/trackers.md.
/// </remarks>
internal closed record TrackerRequest
{
    /// <summary>Announces that a peer can be reached for these topics.</summary>
    /// <param name="Entries">The topics and their times to live. If a topic occurs twice, the last entry applies.</param>
    /// <param name="Peer">The announcing peer. The tracker returns an error if this is not the key proved in the handshake.</param>
    public sealed record Announce(IReadOnlyList<AnnouncedTopic> Entries, TrackerPeer Peer) : TrackerRequest
    {
        /// <summary>The name that distinguishes running programs with the same key, or null if the client sends none.</summary>
        public string? Instance { get; init; }
    }

    /// <summary>Withdraws the client's announcements of these topics.</summary>
    public sealed record Leave(IReadOnlyList<string> Topics) : TrackerRequest
    {
        /// <summary>The name that identified this running program in its announcements, or null if the announcements had no such name.</summary>
        public string? Instance { get; init; }
    }

    /// <summary>Asks for the peers that have announced these topics.</summary>
    /// <param name="Topics">The topics.</param>
    /// <param name="Schemes">Restricts the result to peers that have an address with one of these schemes. An empty list means no restriction.</param>
    public sealed record Query(IReadOnlyList<string> Topics, IReadOnlyList<string> Schemes) : TrackerRequest;

    /// <summary>Parses an untrusted request. Returns false and the reason if the request is invalid. Never throws.</summary>
    /// <remarks>
    /// Unknown fields are ignored. The errors are <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>,
    /// and <see cref="RejectCode.Unsupported"/> for an unknown request type.
    /// </remarks>
    public static bool TryDecode(ReadOnlySpan<byte> utf8, [NotNullWhen(true)] out TrackerRequest? request, out Reject why) =>
        new TrackerRequestReader().TryRead(utf8, out request, out why);

    /// <summary>Generates a name that distinguishes this run of a program from other programs with the same key: 8 random bytes in Base64url.</summary>
    internal static string NewInstance(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[8];
        random.Fill(bytes);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Appends the request as JSON, formatted as in the TypeScript version.</summary>
    public void Write(JsonBuffer to) => TrackerWriter.Write(this, to);
}

/// <summary>A topic in an announcement, with its requested time to live.</summary>
/// <param name="Topic">The topic, which is an object's id.</param>
/// <param name="Ttl">The time to live, in seconds. The tracker clamps it to its own limits.</param>
internal readonly record struct AnnouncedTopic(string Topic, double Ttl);

/// <summary>A peer that has announced a topic, with the addresses at which to dial it.</summary>
/// <param name="KeyId">The peer's key id.</param>
/// <param name="Addresses">The peer's addresses, each valid according to <see cref="DialAddress"/>.</param>
internal sealed record TrackerPeer(KeyId KeyId, IReadOnlyList<string> Addresses);

using System.Text.Json.Serialization;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Mesh;

/// <summary>The address of a peer, with the key that the peer must prove to have: <c>keyId@ws://host:port</c>.</summary>
/// <param name="KeyId">The key id that the peer must prove in the handshake.</param>
/// <param name="Endpoint">The address to dial.</param>
[JsonConverter(typeof(PeerAddressConverter))]
public sealed record PeerAddress(ContentHash KeyId, Uri Endpoint)
{
    /// <summary>Parses an address of the form <c>keyId@ws://host:port</c>.</summary>
    /// <exception cref="FormatException">The text has another form.</exception>
    public static PeerAddress Parse(string text) => TryParse(text, out var address, out string why) ? address : throw new FormatException(why);

    /// <summary>Parses an address of the form <c>keyId@ws://host:port</c>. On failure, returns false and a message for the user.</summary>
    public static bool TryParse(string text, out PeerAddress address, out string why)
    {
        address = null!;
        why = "";
        int at = text.IndexOf('@', StringComparison.Ordinal);
        if (at < 0) why = $"'{Reject.Excerpt(text)}' is not a peer address: expected KEYID@ws://HOST:PORT";
        else if (!ContentHash.TryParse(text.AsSpan(0, at), out var keyId))
            why = $"'{Reject.Excerpt(text[..at])}' is not a key id: {MessageHints.ExpectedKeyId}";
        else if (!Uri.TryCreate(text[(at + 1)..], UriKind.Absolute, out var endpoint))
            why = $"'{Reject.Excerpt(text[(at + 1)..])}' is not an address: expected ws://HOST:PORT";
        else address = new(keyId, endpoint);
        return why.Length == 0;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{KeyId}@{Endpoint.OriginalString}";

    internal Destination ToDestination() => new(new(KeyId), Endpoint);

    internal static PeerAddress Of(Destination destination) => new(destination.KeyId.Hash, destination.Endpoint);
}

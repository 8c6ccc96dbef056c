using System.Text.Json.Serialization;
using Hhs.Actors.Mesh;

namespace Hhs.Actors.Tracker;

/// <summary>
/// Address of a tracker: <c>keyId@ws://host:port</c> or <c>ws://host:port</c>. Without a key id, the tracker's key is pinned on first contact.
/// </summary>
/// <param name="KeyId">The key that the tracker must prove, or null to trust the key from the first contact.</param>
/// <param name="Endpoint">The address to dial.</param>
[JsonConverter(typeof(TrackerAddressConverter))]
public sealed record TrackerAddress(KeyId? KeyId, Uri Endpoint)
{
    /// <summary>Parses an address that a user entered. Returns false and the reason if the text is not a valid address.</summary>
    public static bool TryParse(string text, out TrackerAddress address, out string why)
    {
        address = null!;
        why = "";
        if (text.Contains('@', StringComparison.Ordinal))
        {
            if (!PeerAddress.TryParse(text, out var pinned, out why)) return false;
            address = new(new KeyId(pinned.KeyId), pinned.Endpoint);
        }
        else if (Uri.TryCreate(text, UriKind.Absolute, out var endpoint)) address = new(null, endpoint);
        else why = $"'{text}' is not a tracker's address: expected KEYID@ws://HOST:PORT, or ws://HOST:PORT";
        return why.Length == 0;
    }

    /// <inheritdoc/>
    public override string ToString() => KeyId is { } key ? $"{key}@{Endpoint.OriginalString}" : Endpoint.OriginalString;
}

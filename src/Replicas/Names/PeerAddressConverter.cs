using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Mesh;

/// <summary>Converts a <see cref="PeerAddress"/> to and from a JSON string of the form <c>keyId@ws://host:port</c>.</summary>
public sealed class PeerAddressConverter : TextConverter<PeerAddress>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, [MaybeNullWhen(false)] out PeerAddress value, out string why) =>
        PeerAddress.TryParse(text, out value, out why);
}

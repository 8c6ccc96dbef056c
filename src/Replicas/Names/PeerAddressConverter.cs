using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Mesh;

/// <summary>A peer's address in JSON: the text that people pass on.</summary>
[EditorBrowsable(Never)] public sealed class PeerAddressConverter : TextConverter<PeerAddress>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, [MaybeNullWhen(false)] out PeerAddress value, out string why) =>
        PeerAddress.TryParse(text, out value, out why);
}

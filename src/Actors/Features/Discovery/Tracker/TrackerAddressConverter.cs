using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Tracker;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Mesh;

/// <summary>JSON converter that represents a tracker's address as a string.</summary>
public sealed class TrackerAddressConverter : TextConverter<TrackerAddress>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, [MaybeNullWhen(false)] out TrackerAddress value, out string why) =>
        TrackerAddress.TryParse(text, out value, out why);
}

namespace Hhs.Model.Json.Converters;

/// <summary>Converts a <see cref="ContentHash"/> to and from a JSON string of 44 Base64 characters.</summary>
public sealed class ContentHashConverter : TextConverter<ContentHash>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, out ContentHash value, out string why)
    {
        why = "not an id: 44 characters of padded Base64 expected";
        return ContentHash.TryParse(text, out value);
    }
}

using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Json.Converters;

/// <summary>JSON converter that writes an element id as the string <c>HASH.OFFSET</c>.</summary>
public sealed class ElementIdConverter : TextConverter<ElementId>
{
    /// <inheritdoc/>
    protected override bool TryRead(string text, out ElementId value, out string why)
    {
        why = "not the id of an element: 44 characters of padded Base64, a point and a number expected";
        return ElementId.TryParse(text, out value);
    }
}

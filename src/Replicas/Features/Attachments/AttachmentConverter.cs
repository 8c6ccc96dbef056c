using System.Text.Json;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Attachments;

/// <summary>JSON converter for <see cref="Attachment"/>. The field names are the same under every naming policy.</summary>
public sealed class AttachmentConverter : FormConverter<Attachment>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(Attachment value, FieldNames names) => value.ToLiteral();

    /// <inheritdoc/>
    protected override Attachment FromLiteral(Literal literal, FieldNames names) => Attachment.TryRead(literal, out var attachment)
        ? attachment : throw new JsonException("an attachment was expected, with the fields attachment, key, name and size");
}

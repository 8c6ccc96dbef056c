using Hhs.Actors.Attachments;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Finds attachments by the names that users type, and formats attachments for display.</summary>
internal static class AttachmentNames
{
    /// <summary>Returns the attachment that matches a name, an id, or the prefix of an id.</summary>
    /// <exception cref="CommandException">No attachment matches, or several do.</exception>
    public static Attachment Find(IReadOnlyList<Attachment> attachments, string text)
    {
        var found = attachments.Where(file => NameNormalizer.AreSame(file.Name, text) || NameNormalizer.AreSame(file.SafeName, text)).ToList();
        if (found.Count == 0 && text.Length >= ObjectNames.PrefixLengthMin)
            found.AddRange(attachments.Where(file => file.Id.ToString().StartsWith(text, StringComparison.Ordinal)));
        return found.DistinctBy(file => file.Id).ToArray() switch
        {
            [var only] => only,
            [] => throw CommandException.NotFound($"the object has no attachment '{Values.Excerpt(text)}': 'hhs attachments OBJECT' shows names and ids"),
            var several => throw CommandException.BadInput($"'{Values.Excerpt(text)}' is ambiguous, so give an id: "
                + string.Join(", ", several.Take(ListedMax).Select(file => $"{file.Id} ({Sizes.Text(file.Size)})"))),
        };
    }

    /// <summary>
    /// Replaces each attachment reference in a value with the file's name and size.
    /// This keeps the file's encryption key, which is part of the reference, out of screens and logs.
    /// </summary>
    public static Literal RedactReferences(Literal value) => value switch
    {
        _ when Attachment.FindIn(value).Count == 0 => value,
        _ when Attachment.TryRead(value, out var file) => $"(file {Text(file)})",
        Literal.Map map => Literal.Map.Of([.. map.Entries.ToArray().Select(entry => (entry.Key, RedactReferences(entry.Value)))]),
        Literal.Array array => new Literal.Array([.. array.Items.ToArray().Select(RedactReferences)]),
        _ => value,
    };

    public static string Text(Attachment file) => $"{file.SafeName}, {Sizes.Text(file.Size)}";

    public static string CountText(int count) => count == 1 ? "1 attachment" : $"{count} attachments";

    private const int ListedMax = 10;
}

using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Node.Commands;

/// <summary>Finds attachments by the names that users type, and formats attachments for display.</summary>
internal static class NamedFiles
{
    /// <summary>Returns the attachment that matches a name, an id, or the prefix of an id.</summary>
    /// <exception cref="CommandException">No attachment matches, or several do.</exception>
    public static Attachment Find(IReadOnlyList<Attachment> among, string text)
    {
        var found = among.Where(file => Accents.AreSame(file.Name, text) || Accents.AreSame(file.SafeName, text)).ToList();
        if (found.Count == 0 && text.Length >= ObjectNames.PrefixLengthMin)
            found.AddRange(among.Where(file => file.Id.ToString().StartsWith(text, StringComparison.Ordinal)));
        return found.DistinctBy(file => file.Id).ToArray() switch
        {
            [var only] => only,
            [] => throw CommandException.NotFound($"the object has no attachment '{Values.Excerpt(text)}': 'hhs attachments OBJECT' shows names and ids"),
            var several => throw CommandException.BadInput($"'{Values.Excerpt(text)}' is ambiguous, so give an id: "
                + string.Join(", ", several.Take(NamedMax).Select(file => $"{file.Id} ({Sizes.Text(file.Size)})"))),
        };
    }

    /// <summary>
    /// Replaces each attachment reference in a value with the file's name and size. A reference contains the file's key, and others may see screens and logs.
    /// </summary>
    public static Literal Readable(Literal value) => value switch
    {
        _ when Attachment.FindIn(value).Count == 0 => value,
        _ when Attachment.TryRead(value, out var file) => $"(file {Text(file)})",
        Literal.Map map => Literal.Map.Of([.. map.Entries.ToArray().Select(entry => (entry.Key, Readable(entry.Value)))]),
        Literal.Array array => new Literal.Array([.. array.Items.ToArray().Select(Readable)]),
        _ => value,
    };

    public static string Text(Attachment file) => $"{file.SafeName}, {Sizes.Text(file.Size)}";

    public static string Count(int count) => count == 1 ? "1 attachment" : $"{count} attachments";

    private const int NamedMax = 10;
}

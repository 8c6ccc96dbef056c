using System.Text;

namespace Hhs.Node;

/// <summary>Parses and formats values on the command line. A value is plain text unless the user asks for JSON.</summary>
internal static class Values
{
    public static Option<bool> JsonOption() => new("--json-value") { Description = "Values are JSON: a number, text, array, object, true or false" };

    /// <summary>Converts an argument to a value, either as plain text or as JSON.</summary>
    public static Literal Parse(string text, bool asJson) => asJson ? ParseJson(text, $"the value '{Reject.Excerpt(text)}'") : text;

    /// <summary>Returns true if a text is valid JSON for a value other than a string.</summary>
    public static bool IsJson(string text) => LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var literal, out _) && literal is not Literal.String;

    /// <summary>Parses JSON that the user supplied, and throws a usage error if it is invalid.</summary>
    /// <param name="text">The JSON text.</param>
    /// <param name="sourceName">The name of the input in error messages.</param>
    public static Literal ParseJson(string text, string sourceName)
    {
        if (LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var literal, out var why)) return literal;
        string fault = why.Code == RejectCode.Malformed ? "is not JSON" : "cannot be taken";
        throw CommandException.BadInput($"{sourceName} {fault}: {why.Detail}");
    }

    /// <summary>
    /// Formats a value for a terminal, with control characters escaped: a string as plain text, an attachment by its name, and other values as JSON.
    /// </summary>
    public static string Text(Literal value) => Report.Visible(PlainText(value));

    /// <summary>Formats the beginning of a value, for an error message.</summary>
    public static string Excerpt(Literal value) => Report.Visible(Reject.Excerpt(PlainText(value)));

    private static string PlainText(Literal value)
    {
        var readable = value is Literal.Map or Literal.Array ? AttachmentNames.RedactReferences(value) : value;
        return readable is Literal.String text ? text.Value : readable.ToString();
    }
}

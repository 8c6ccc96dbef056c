using System.Text;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Node.Commands;

/// <summary>Values as a person types and reads them: text, or JSON where asked for.</summary>
internal static class Values
{
    public static Option<bool> JsonOption() => new("--json-value") { Description = "Values are JSON: a number, text, array, object, true or false" };

    /// <summary>What was typed, as a value.</summary>
    public static Literal Parse(string text, bool asJson) => asJson ? Json(text, $"the value '{Reject.Excerpt(text)}'") : text;

    /// <summary>Whether a text is JSON of something else than a text.</summary>
    public static bool IsJson(string text) => LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var literal, out _) && literal is not Literal.String;

    /// <summary>Reads JSON that a person supplied.</summary>
    /// <param name="text">The JSON text.</param>
    /// <param name="what">What it is called in a message.</param>
    public static Literal Json(string text, string what)
    {
        if (LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var literal, out var why)) return literal;
        string fault = why.Code == RejectCode.Malformed ? "is not JSON" : "cannot be taken";
        throw CommandException.BadInput($"{what} {fault}: {why.Detail}");
    }

    /// <summary>A text as it is, an attachment by its name, anything else as JSON; harmless to a terminal.</summary>
    public static string Text(Literal value) => Report.Visible(Plain(value));

    /// <summary>The beginning of that, for a refusal.</summary>
    public static string Excerpt(Literal value) => Report.Visible(Reject.Excerpt(Plain(value)));

    private static string Plain(Literal value)
    {
        var readable = value is Literal.Map or Literal.Array ? NamedFiles.Readable(value) : value;
        return readable is Literal.String text ? text.Value : readable.ToString();
    }
}

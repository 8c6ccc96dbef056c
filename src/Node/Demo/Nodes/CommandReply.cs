using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Hhs.Node;

/// <summary>The result of a command that a demo ran with <c>--json</c>.</summary>
/// <param name="Command">The node's name and the command line, for error messages.</param>
/// <param name="Code">The exit code, or null if the node returned none.</param>
/// <param name="Lines">The parsed lines of standard output.</param>
/// <param name="Errors">The text of standard error.</param>
internal sealed record CommandReply(string Command, int? Code, IReadOnlyList<JsonElement> Lines, string Errors)
{
    public bool IsOk => Code == ExitCode.Ok;

    public JsonElement Last => Lines[^1];

    /// <summary>
    /// The reason why the object's rules refused the command, or null if they did not. It is the last line of standard error, after any warnings.
    /// </summary>
    public string? Refusal => Code == ExitCode.Refused ? JsonElement.Parse(Errors.TrimEnd().Split('\n')[^1]).Text("error") : null;

    /// <summary>Returns this reply if the command succeeded. Otherwise it throws, which fails the demo.</summary>
    public CommandReply EnsureSuccess() => IsOk ? this : throw DemoSteps.Failed($"{Command}: {Errors.TrimEnd()}");
}

/// <summary>Splits a command line as a shell does: at spaces, except between single quotes.</summary>
internal static partial class CommandLineSplitter
{
    public static IEnumerable<string> Words(string line) => Word().Matches(line).Select(match => match.Groups["word"].Value);

    [GeneratedRegex(@"'(?<word>[^']*)'|(?<word>\S+)")]
    private static partial Regex Word();
}

/// <summary>Parses a command's output into JSON lines. The output may arrive in chunks of any length.</summary>
/// <param name="onLine">A callback for each line. With a callback only the last line is retained; with null, all lines are.</param>
internal sealed class JsonLineCollector(Action<JsonElement>? onLine) : TextWriter
{
    private readonly StringBuilder _line = new();

    public List<JsonElement> Lines { get; } = [];

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(string? value)
    {
        string[] pieces = value!.Split('\n');
        foreach (string piece in pieces[..^1])
        {
            if (onLine is not null) Lines.Clear();
            Lines.Add(JsonElement.Parse(_line.Append(piece).ToString()));
            onLine?.Invoke(Lines[^1]);
            _line.Clear();
        }
        _line.Append(pieces[^1]);
    }
}

/// <summary>Extension methods that read the fields of a command's JSON output.</summary>
internal static class JsonFields
{
    public static string Text(this JsonElement line, string name) => line.GetProperty(name).GetString()!;

    public static int Number(this JsonElement line, string name) => line.GetProperty(name).GetInt32();

    public static JsonElement[] Items(this JsonElement line, string name) => [.. line.GetProperty(name).EnumerateArray()];

    public static string[] Texts(this JsonElement line, string name) => [.. line.Items(name).Select(item => item.GetString()!)];

    /// <summary>Returns the hash of the heads in the JSON output of <c>hhs show</c>.</summary>
    public static string FrontierHash(this JsonElement shown) =>
        CanonicalJson.Hash(Position.Of([.. shown.Texts("frontier").Select(head => ContentHash.Parse(head))]).ToLiteral()).ToString();
}

using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Node.Demo.Nodes;

/// <summary>Outcome of a command that ran with <c>--json</c>.</summary>
/// <param name="Command">The node and the command, for a message.</param>
/// <param name="Code">The exit code; null if the node gave none.</param>
/// <param name="Lines">The output.</param>
/// <param name="Errors">The standard error.</param>
internal sealed record CommandReply(string Command, int? Code, IReadOnlyList<JsonElement> Lines, string Errors)
{
    public bool IsOk => Code == ExitCode.Ok;

    public JsonElement Last => Lines[^1];

    /// <summary>The reason why the object's rules refused it; null if they did not. Warnings come before it.</summary>
    public string? Refusal => Code == ExitCode.Refused ? JsonElement.Parse(Errors.TrimEnd().Split('\n')[^1]).Text("error") : null;

    /// <summary>Ends the demo if the command has failed.</summary>
    public CommandReply Required() => IsOk ? this : throw DemoTeam.Failed($"{Command}: {Errors.TrimEnd()}");
}

/// <summary>Splits a command line as a shell does: at spaces, except between single quotes.</summary>
internal static partial class TypedLine
{
    public static IEnumerable<string> Words(string line) => Word().Matches(line).Select(match => match.Groups["word"].Value);

    [GeneratedRegex(@"'(?<word>[^']*)'|(?<word>\S+)")]
    private static partial Regex Word();
}

/// <summary>Reader of a command's output, which arrives in pieces of any length.</summary>
/// <param name="heard">Gets each line, of which only the last is kept then; null keeps all.</param>
internal sealed class JsonLines(Action<JsonElement>? heard) : TextWriter
{
    private readonly StringBuilder _line = new();

    public List<JsonElement> Lines { get; } = [];

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(string? value)
    {
        string[] pieces = value!.Split('\n');
        foreach (string piece in pieces[..^1])
        {
            if (heard is not null) Lines.Clear();
            Lines.Add(JsonElement.Parse(_line.Append(piece).ToString()));
            heard?.Invoke(Lines[^1]);
            _line.Clear();
        }
        _line.Append(pieces[^1]);
    }
}

/// <summary>Fields of a line that a command has printed.</summary>
internal static class JsonFields
{
    public static string Text(this JsonElement line, string name) => line.GetProperty(name).GetString()!;

    public static int Number(this JsonElement line, string name) => line.GetProperty(name).GetInt32();

    public static JsonElement[] Items(this JsonElement line, string name) => [.. line.GetProperty(name).EnumerateArray()];

    public static string[] Texts(this JsonElement line, string name) => [.. line.Items(name).Select(item => item.GetString()!)];

    /// <summary>Hash of the heads in a line of <c>hhs show</c>.</summary>
    public static string FrontierHash(this JsonElement shown) =>
        CanonicalJson.Hash(Position.Of([.. shown.Texts("frontier").Select(head => ContentHash.Parse(head))]).ToLiteral()).ToString();
}

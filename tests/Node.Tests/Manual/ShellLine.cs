using System.Text.RegularExpressions;

namespace Hhs.Node.Tests.Manual;

/// <summary>One command of a page's <c>sh</c> blocks, and the comment beside it, which says what to expect.</summary>
/// <remarks>
/// <c># prints: bread, milk</c>: the output has each piece. <c># soon prints: bread</c>: the command is repeated until it does.
/// <c># fails: no such object</c>: it prints that, and its exit code is not 0. <c># runs until Ctrl-C</c>: it goes on until a line <c># Ctrl-C</c>.
/// </remarks>
internal sealed partial record ShellLine(string Command, string Comment)
{
    /// <summary>Whether the command goes on beside those after it, as in a terminal of its own.</summary>
    public bool Stays => Comment.Contains("until Ctrl-C", StringComparison.Ordinal);

    /// <summary>Whether the line only says to stop the latest command that stays.</summary>
    public bool IsInterrupt => Command.Length == 0 && Comment.StartsWith("Ctrl-C", StringComparison.Ordinal);

    public bool Fails => Comment.StartsWith("fails:", StringComparison.Ordinal);

    /// <summary>Whether the output depends on a sync that is under way. Then the command is repeated until the output is right.</summary>
    public bool IsRepeated => Comment.StartsWith("soon prints:", StringComparison.Ordinal);

    /// <summary>Texts that the output must have.</summary>
    public string[] Expected => Expectation().Match(Comment).Groups["texts"].Value.Split([", ", "..."], Trimmed);

    /// <summary>The commands of a page, in their order, without the blocks that a mark leaves to another test or to the reader.</summary>
    public static ShellLine[] Of(string page) => [.. Block().Matches(page)
        .Where(block => !block.Groups["mark"].Success)
        .SelectMany(block => Read(new Queue<string>(block.Groups["lines"].Value.Split('\n'))))
        .Where(line => line.Command.Length > 0 || line.IsInterrupt)];

    private static IEnumerable<ShellLine> Read(Queue<string> lines)
    {
        while (lines.TryDequeue(out string? text))
        {
            while (text.EndsWith('\\')) text += $"\n{lines.Dequeue()}";
            string[] parts = CommentStart().Split(text, 2);
            string command = parts[0].Trim();
            if (command.Contains("<<'EOF'", StringComparison.Ordinal))
            {
                while (!command.EndsWith("\nEOF", StringComparison.Ordinal)) command += $"\n{lines.Dequeue()}";
            }
            yield return new(command, parts.ElementAtOrDefault(1) ?? "");
        }
    }

    private const StringSplitOptions Trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;

    [GeneratedRegex(@"(?<mark><!-- (run by|not run): [^\n]+ -->\n)?^```sh\n(?<lines>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"(?:^|\s)# ")]
    private static partial Regex CommentStart();

    [GeneratedRegex("^(soon prints|prints|fails): (?<texts>.*)")]
    private static partial Regex Expectation();
}

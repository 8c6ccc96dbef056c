using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Hhs.Actors.Private;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands;

/// <summary>
/// Shows a recovery phrase, and reads one from standard input. The phrase is never an argument, because other users of the machine can see arguments.
/// </summary>
internal static class PersonInput
{
    /// <summary>Reads the 24 words of a recovery phrase from one or more lines, and returns the user's key. A terminal hides the typed words.</summary>
    public static SecretKey ReadWords(Report report)
    {
        if (!report.Json) Console.Error.WriteLine($"The {PersonWords.Count} words of your recovery phrase (they are not shown):");
        string typed = "";
        // Keep reading after an empty line or a typo. Otherwise the rest of a pasted phrase would end up in the shell and its history.
        while (typed.Length <= PersonWords.TextCharsMax && ReadSecret() is { } line)
        {
            typed += line + "\n";
            int count = PersonWords.Split(typed).Length;
            if (count >= PersonWords.Count) break;
            if (!report.Json) Console.Error.WriteLine($"{count} of {PersonWords.Count} words so far. Go on, or stop with Ctrl-C:");
        }
        return PersonWords.TryRead(typed, out var person, out var why) ? person
            : throw CommandException.BadInput($"{why.Detail}. Type the phrase as 'hhs id --words' showed it");
    }

    /// <summary>Prints a recovery phrase as numbered words, or with <c>--json</c> as the field <c>words</c>.</summary>
    public static void Show(Report report, SecretKey person)
    {
        var words = PersonWords.Write(person);
        var lines = words.Select((word, i) => $"{i + 1,2} {word}").Chunk(WordsInLine).Select(line => string.Join("  ", line));
        report.Write(() => new JsonObject { ["words"] = string.Join(' ', words) }, () => string.Join('\n', lines));
    }

    /// <summary>Asks for three random words of the phrase that was just shown. Returns true if the user types them correctly.</summary>
    public static bool IsTypedBack(SecretKey person)
    {
        var words = PersonWords.Write(person);
        int[] asked = [.. Enumerable.Range(1, words.Count).OrderBy(_ => RandomNumberGenerator.GetInt32(int.MaxValue)).Take(3).Order()];
        Console.Error.WriteLine(
            $"Write them down on paper: anybody who has them can read your private objects. Then type the words {asked[0]}, {asked[1]} and {asked[2]}:");
        string[] typed = PersonWords.Split(CommandIo.Input.ReadLine() ?? "");
        return typed.SequenceEqual(asked.Select(number => words[number - 1]), StringComparer.OrdinalIgnoreCase);
    }

    private static string? ReadSecret()
    {
        if (CommandIo.Current is { } caller) return caller.ReadSecret();
        return Console.IsInputRedirected ? Console.In.ReadLine() : HiddenLine.Read(keepsTabs: true);
    }

    private const int WordsInLine = 4;
}

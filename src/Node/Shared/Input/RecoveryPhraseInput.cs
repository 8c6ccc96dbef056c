using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Shows a recovery phrase, and reads one from standard input. The phrase is never an argument, because other users of the machine can see arguments.
/// </summary>
internal static class RecoveryPhraseInput
{
    /// <summary>Reads the 24 words of a recovery phrase from one or more lines, and returns the user's key. A terminal hides the typed words.</summary>
    public static SecretKey ReadPhrase(Report report)
    {
        if (!report.Json) Console.Error.WriteLine($"The {RecoveryPhraseWords.Count} words of your recovery phrase (they are not shown):");
        string typed = "";
        // Keep reading after an empty line or a typo. Otherwise the rest of a pasted phrase would end up in the shell and its history.
        while (typed.Length <= RecoveryPhraseWords.TextCharsMax && ReadSecret() is { } line)
        {
            typed += line + "\n";
            int count = RecoveryPhraseWords.Split(typed).Length;
            if (count >= RecoveryPhraseWords.Count) break;
            if (!report.Json) Console.Error.WriteLine($"{count} of {RecoveryPhraseWords.Count} words so far. Go on, or stop with Ctrl-C:");
        }
        return RecoveryPhraseWords.TryRead(typed, out var person, out var why) ? person
            : throw CommandException.BadInput($"{why.Detail}. Type the phrase as 'hhs id --words' showed it");
    }

    /// <summary>Prints a recovery phrase as numbered words, or with <c>--json</c> as the field <c>words</c>.</summary>
    public static void Show(Report report, SecretKey person)
    {
        var words = RecoveryPhraseWords.Write(person);
        var lines = words.Select((word, i) => $"{i + 1,2} {word}").Chunk(WordsPerLine).Select(line => string.Join("  ", line));
        report.Write(() => new JsonObject { ["words"] = string.Join(' ', words) }, () => string.Join('\n', lines));
    }

    /// <summary>Asks for three random words of the phrase that was just shown. Returns true if the user types them correctly.</summary>
    public static bool ConfirmPhrase(SecretKey person)
    {
        var words = RecoveryPhraseWords.Write(person);
        int[] positions = [.. Enumerable.Range(1, words.Count).OrderBy(_ => RandomNumberGenerator.GetInt32(int.MaxValue)).Take(3).Order()];
        Console.Error.WriteLine(
            "Write them down on paper: anybody who has them can read your private objects. "
            + $"Then type the words {positions[0]}, {positions[1]} and {positions[2]}:");
        string[] typed = RecoveryPhraseWords.Split(CommandIo.Input.ReadLine() ?? "");
        return typed.SequenceEqual(positions.Select(number => words[number - 1]), StringComparer.OrdinalIgnoreCase);
    }

    private static string? ReadSecret()
    {
        if (CommandIo.Current is { } caller) return caller.ReadSecret();
        return Console.IsInputRedirected ? Console.In.ReadLine() : HiddenInput.Read(keepsTabs: true);
    }

    private const int WordsPerLine = 4;
}

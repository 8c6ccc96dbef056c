using Hhs.Actors.Private;
using Hhs.Model.Identity;
using Hhs.Node.Output;

namespace Hhs.Node.Commands.Members;

/// <summary>Words that a person types. They are read from standard input, since others on the machine see arguments.</summary>
internal static class PersonInput
{
    /// <summary>The 24 words, on one line or on several.</summary>
    public static SecretKey ReadWords(Report report)
    {
        if (!report.Json) Console.Error.WriteLine("The 24 words:");
        var words = new List<string>();
        while (words.Count < WordsCount && Console.In.ReadLine() is { } line) words.AddRange(line.Split((char[])[' ', '\t', ',', ';'],
            StringSplitOptions.RemoveEmptyEntries).Where(word => !int.TryParse(word.TrimEnd('.', ')'), out _)));
        return PersonWords.TryRead(string.Join(' ', words), out var person, out var why) ? person
            : throw CommandException.BadInput($"{why.Detail}. 'hhs id --words' has shown them");
    }

    public const int WordsCount = 24;
}

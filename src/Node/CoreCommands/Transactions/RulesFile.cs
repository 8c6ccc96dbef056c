namespace Hhs.Node;

/// <summary>Reads the files of rules and of their cases, and reports a mistake with the file's name.</summary>
internal static class RulesFile
{
    public static string ReadText(string path)
    {
        try
        {
            return InputText.ReadFile(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadInput($"{path} cannot be read: {failure.Message}");
        }
    }

    /// <summary>Returns the rules in a file, if they are well formed and have no likely mistake.</summary>
    public static RuleBook Read(string path) => Parse(ReadText(path), path);

    /// <summary>Checks a text as <see cref="Read"/> does. The report of a mistake begins with <paramref name="source"/>.</summary>
    public static RuleBook Parse(string text, string source)
    {
        var rules = RuleSource.TryRead(text, out var why);
        string? mistake = rules is null ? why.Detail : rules.FindMistake();
        return mistake is null ? rules! : throw CommandException.BadInput($"{source}: {Report.Visible(mistake)}");
    }

    /// <summary>Returns a preparation that passes the checked text of the rules in a hidden option.</summary>
    public static PreparedCommand.Preparation Pass(Option<string?> file, Option<string?> content) =>
        PreparedCommand.ReadFile(file, content, path => Read(path).Text);
}

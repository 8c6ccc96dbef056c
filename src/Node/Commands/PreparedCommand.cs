namespace Hhs.Node.Commands;

/// <summary>Command whose arguments are completed by the process that they were typed in.</summary>
/// <remarks>A running node that carries it out has other folders, pipes and rights.</remarks>
internal sealed class PreparedCommand(string name, string description, PreparedCommand.Preparation prepare) : Command(name, description)
{
    /// <summary>Completes the arguments of a parsed command.</summary>
    public delegate Task<PreparedArguments> Preparation(ParseResult parsed, string[] arguments, CancellationToken cancel);

    /// <summary>Completes the arguments, if the parsed command is one that needs it.</summary>
    public static async Task<PreparedArguments> PrepareAsync(ParseResult parsed, string[] arguments, CancellationToken cancel)
    {
        if (parsed.CommandResult.Command is not PreparedCommand command) return new(arguments);
        bool isForHelp = parsed.Action != command.Action;
        return isForHelp ? new(arguments) : await command.Prepare(parsed, arguments, cancel);
    }

    /// <summary>Puts the text of a file, if one is named, into a hidden option.</summary>
    /// <param name="file">Names the file.</param>
    /// <param name="content">Takes its text.</param>
    /// <param name="read">Reads it.</param>
    public static Preparation ReadFile(Option<string?> file, Option<string?> content, Func<string, string> read) => (parsed, arguments, _) =>
        Task.FromResult(new PreparedArguments(parsed.GetValue(file) is { } path ? With(arguments, $"{content.Name}={read(path)}") : arguments));

    /// <summary>Adds options to arguments.</summary>
    public static string[] With(string[] arguments, params string[] options)
    {
        int end = Array.IndexOf(arguments, "--") is >= 0 and var found ? found : arguments.Length;
        return [.. arguments[..end], .. options, .. arguments[end..]];
    }

    private Preparation Prepare => prepare;
}

/// <summary>Complete arguments of a command, and what has to last until it has ended.</summary>
internal sealed record PreparedArguments(string[] Arguments, IDisposable? Input = null) : IDisposable
{
    public void Dispose() => Input?.Dispose();
}

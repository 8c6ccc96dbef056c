namespace Hhs.Node;

/// <summary>A command whose arguments are completed by the calling process before the command runs, for example with the contents of a file.</summary>
/// <remarks>
/// This is needed because the command may be forwarded to a running node, which has a different working directory, pipes and file permissions.
/// </remarks>
internal sealed class PreparedCommand(string name, string description, PreparedCommand.Preparation prepare) : Command(name, description)
{
    /// <summary>Returns the command's arguments, extended with data that only the calling process can supply, such as a file's contents.</summary>
    public delegate Task<PreparedArguments> Preparation(ParseResult parsed, string[] arguments, CancellationToken cancel);

    /// <summary>
    /// If the parsed command is a <see cref="PreparedCommand"/>, runs its preparation step and returns the extended arguments.
    /// For any other command, and for a help request, returns the arguments unchanged.
    /// </summary>
    public static async Task<PreparedArguments> PrepareAsync(ParseResult parsed, string[] arguments, CancellationToken cancel)
    {
        if (parsed.CommandResult.Command is not PreparedCommand command) return new(arguments);
        bool isForHelp = parsed.Action != command.Action;
        return isForHelp ? new(arguments) : await command.Prepare(parsed, arguments, cancel);
    }

    /// <summary>Returns a preparation that reads the file named by one option, and passes its text in a hidden option.</summary>
    /// <param name="file">The option that names the file. If it is absent, the arguments stay unchanged.</param>
    /// <param name="content">The hidden option that receives the text.</param>
    /// <param name="read">Reads the file at a path.</param>
    public static Preparation ReadFile(Option<string?> file, Option<string?> content, Func<string, string> read) => (parsed, arguments, _) =>
        Task.FromResult(new PreparedArguments(parsed.GetValue(file) is { } path ? WithOptions(arguments, $"{content.Name}={read(path)}") : arguments));

    /// <summary>Returns the arguments with more options added, before any <c>--</c> separator.</summary>
    public static string[] WithOptions(string[] arguments, params string[] options)
    {
        int end = Array.IndexOf(arguments, "--") is >= 0 and var found ? found : arguments.Length;
        return [.. arguments[..end], .. options, .. arguments[end..]];
    }

    private Preparation Prepare => prepare;
}

/// <summary>The completed arguments of a command, and any input resource that must stay open until the command ends.</summary>
internal sealed record PreparedArguments(string[] Arguments, IDisposable? Input = null) : IDisposable
{
    public void Dispose() => Input?.Dispose();
}

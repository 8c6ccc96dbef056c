namespace Hhs.Node;

/// <summary>
/// Hidden options that describe the calling process to a command: its working folder, its standard input, and whether it has a terminal.
/// They are needed when the command is forwarded to a running node, which is a different process.
/// </summary>
internal static class CallerContext
{
    private static readonly Option<string?> Folder = new("--caller-folder") { Hidden = true };
    private static readonly Option<string?> Input = new("--caller-input") { Hidden = true };
    private static readonly Option<bool> Terminal = new("--caller-terminal") { Hidden = true };

    /// <summary>Adds the hidden options to a command.</summary>
    public static void AddTo(Command command)
    {
        foreach (var option in (Option[])[Folder, Input, Terminal]) command.Options.Add(option);
    }

    /// <summary>
    /// Adds hidden options that describe this process to the arguments: its working folder, whether it has a terminal, and the temporary
    /// file that holds its input.
    /// </summary>
    public static PreparedArguments Add(string[] arguments, SpooledInput? input = null)
    {
        List<string> options = [$"{Folder.Name}={Environment.CurrentDirectory}"];
        if (input is not null) options.Add($"{Input.Name}={input.Path}");
        if (!Console.IsErrorRedirected) options.Add(Terminal.Name);
        return new(PreparedCommand.WithOptions(arguments, [.. options]), input);
    }

    /// <summary>Prepares the arguments of a command that needs the caller's folder and terminal, but no standard input.</summary>
    public static Task<PreparedArguments> Prepare(ParseResult parsed, string[] arguments, CancellationToken cancel) => Task.FromResult(Add(arguments));

    /// <summary>Resolves a path against the caller's working folder.</summary>
    public static string PathOf(ParseResult parsed, string path) => Path.GetFullPath(path, parsed.GetValue(Folder) ?? Environment.CurrentDirectory);

    /// <summary>Returns the path of the temporary file with the caller's standard input, or null if there is none.</summary>
    public static string? InputOf(ParseResult parsed) => parsed.GetValue(Input);

    /// <summary>Returns whether the caller's standard error is a terminal.</summary>
    public static bool HasTerminal(ParseResult parsed) => parsed.GetValue(Terminal);

    /// <summary>Returns a progress counter that writes to standard error, or null if the caller has no terminal.</summary>
    public static IProgress<T>? Progress<T>(ParseResult parsed, string unit) where T : struct =>
        HasTerminal(parsed) ? new TerminalProgress<T>(Console.Error, unit) : null;

    // Reports synchronously, because System.Progress would report on other threads, late and out of order.
    private sealed class TerminalProgress<T>(TextWriter to, string unit) : IProgress<T>
    {
        private long _last;

        public void Report(T value)
        {
            if (Environment.TickCount64 - _last < EveryMilliseconds) return;
            _last = Environment.TickCount64;
            to.Write(FormattableString.Invariant($"\r{value:N0} {unit}\r"));
        }

        private const int EveryMilliseconds = 200;
    }
}

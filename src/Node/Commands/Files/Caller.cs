namespace Hhs.Node.Commands.Files;

/// <summary>Folder, standard input and terminal of the process that a command was typed in. A running node that carries it out has others.</summary>
internal static class Caller
{
    private static readonly Option<string?> Folder = new("--caller-folder") { Hidden = true };
    private static readonly Option<string?> Input = new("--caller-input") { Hidden = true };
    private static readonly Option<bool> Terminal = new("--caller-terminal") { Hidden = true };

    /// <summary>Lets a command be told.</summary>
    public static void AddTo(Command command)
    {
        foreach (var option in (Option[])[Folder, Input, Terminal]) command.Options.Add(option);
    }

    /// <summary>Adds it to the arguments.</summary>
    public static PreparedArguments Add(string[] arguments, KeptInput? input = null)
    {
        List<string> options = [In(Environment.CurrentDirectory)];
        if (input is not null) options.Add($"{Input.Name}={input.Path}");
        if (!Console.IsErrorRedirected) options.Add(Terminal.Name);
        return new(PreparedCommand.With(arguments, [.. options]), input);
    }

    /// <summary>The argument that names the folder in which a command was typed.</summary>
    public static string In(string folder) => $"{Folder.Name}={folder}";

    /// <summary>The preparation of a command that needs the caller's folder and terminal, and no input.</summary>
    public static Task<PreparedArguments> Prepare(ParseResult parsed, string[] arguments, CancellationToken cancel) => Task.FromResult(Add(arguments));

    /// <summary>A path as it was meant where it was typed.</summary>
    public static string PathOf(ParseResult parsed, string path) => Path.GetFullPath(path, parsed.GetValue(Folder) ?? Environment.CurrentDirectory);

    /// <summary>The file that has standard input.</summary>
    public static string? InputOf(ParseResult parsed) => parsed.GetValue(Input);

    /// <summary>Whether a person looks at standard error.</summary>
    public static bool HasTerminal(ParseResult parsed) => parsed.GetValue(Terminal);

    /// <summary>Shows how far a command is, where a person looks at it.</summary>
    public static IProgress<T>? Progress<T>(ParseResult parsed, string what) where T : struct =>
        HasTerminal(parsed) ? new Shown<T>(Console.Error, what) : null;

    // System.Progress would report on other threads, late and out of order.
    private sealed class Shown<T>(TextWriter to, string what) : IProgress<T>
    {
        private long _last;

        public void Report(T value)
        {
            if (Environment.TickCount64 - _last < EveryMilliseconds) return;
            _last = Environment.TickCount64;
            to.Write(FormattableString.Invariant($"\r{value:N0} {what}\r"));
        }

        private const int EveryMilliseconds = 200;
    }
}

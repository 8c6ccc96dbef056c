using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace Hhs.Node;

/// <summary>A parsed command line. It also tells whether the command can be forwarded to a running node.</summary>
internal sealed class CommandCall
{
    private CommandCall(string[] arguments, ParseResult parsed)
    {
        (Arguments, Parsed) = (arguments, parsed);
        CommandNames = CommandNamesOf(parsed);
        ForwardableKind = FindForwardableKind();
    }

    /// <summary>The arguments in the form in which they are forwarded to a running node.</summary>
    public string[] Arguments { get; }

    public ParseResult Parsed { get; }

    /// <summary>The names of the executable, the command and the subcommand.</summary>
    public IReadOnlyList<string> CommandNames { get; }

    /// <summary>The command's table entry if a running node can execute the command; otherwise null.</summary>
    public CommandKind? ForwardableKind { get; }

    public bool IsJson => Parsed.GetValue(GlobalOptions.Json);

    /// <summary>Parses the arguments against the complete command tree.</summary>
    public static CommandCall Of(string[] arguments) => Parse(Root.Value, InputText.NormalizeArguments(arguments));

    /// <summary>
    /// Parses the arguments of this process. To start quickly, it builds only the command that the arguments name.
    /// Building all commands would take longer than most commands run.
    /// </summary>
    /// <remarks>The complete command tree is still used for parse errors, help, and directives such as [suggest].</remarks>
    public static CommandCall OfProcess(string[] arguments)
    {
        bool mayNameCommand = arguments is [[not '[', ..], ..];
        if (!mayNameCommand || arguments.FirstOrDefault(CommandTable.All.ContainsKey) is not { } name) return Of(arguments);

        var root = WithCommands(new Command(RootCommand.ExecutableName) { HelpOptionStub }, [CommandTable.All[name]]);
        string[] plain = InputText.NormalizeArguments(arguments);
        var parsed = root.Parse(plain, NoResponseFiles);
        bool isNamedCommand = parsed.Errors.Count == 0 && parsed.CommandResult.Command != root;
        return isNamedCommand && parsed.GetResult(HelpOptionStub) is null ? new(plain, parsed) : Of(arguments);
    }

    /// <summary>
    /// Parses the arguments again after a <see cref="PreparedCommand"/> has added to them, for example a file's contents.
    /// Returns this instance if the arguments are unchanged.
    /// </summary>
    public CommandCall With(string[] prepared) => ReferenceEquals(prepared, Arguments) ? this : Parse(Parsed.RootCommandResult.Command, prepared);

    private static CommandCall Parse(Command root, string[] arguments) => new(arguments, root.Parse(arguments, NoResponseFiles));

    private CommandKind? FindForwardableKind()
    {
        bool isOwnAction = Parsed.Action == Parsed.CommandResult.Command.Action;   // Any other action is --help, --version or a parse error.
        if (!isOwnAction || CommandNames is not [_, var name, ..]) return null;
        var kind = CommandTable.All[name];
        return kind.Store != StoreUse.Own && kind.CanForward(Parsed) ? kind : null;
    }

    private static List<string> CommandNamesOf(ParseResult parsed)
    {
        var words = new List<string>();
        for (var result = parsed.CommandResult; result is not null; result = result.Parent as CommandResult) words.Insert(0, result.Command.Name);
        return words;
    }

    private static RootCommand BuildRoot()
    {
        var root = new RootCommand();
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpScreens.OptionAction((HelpAction)help.Action!);
        root.Options.OfType<VersionOption>().Single().Action = new BuildVersion();
        return WithCommands(root, CommandTable.All.Values);
    }

    private static T WithCommands<T>(T root, IEnumerable<CommandKind> commands) where T : Command
    {
        foreach (var option in GlobalOptions.All) root.Options.Add(option);
        foreach (var kind in commands) root.Subcommands.Add(kind.Make());
        return root;
    }

    /// <summary>
    /// The complete command tree, built once per process.
    /// Static options keep a reference to every command that they are added to, so building the tree repeatedly would leak memory.
    /// </summary>
    public static readonly Lazy<RootCommand> Root = new(BuildRoot);

    /// <summary>
    /// A stand-in for the parser's built-in help option, which only detects a request for help.
    /// The built-in option would slow down startup by loading its text resources.
    /// </summary>
    public static readonly Option<string> HelpOptionStub = new("--help", "-h", "/h", "-?", "/?") { Arity = ArgumentArity.Zero, Recursive = true };

    // Disables the parser's response files (@FILE arguments), because a value such as a set element may start with '@'.
    private static readonly ParserConfiguration NoResponseFiles = new() { ResponseFileTokenReplacer = null };
}

using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Hhs.Actors.Journal;
using Hhs.Actors.Transport;
using Hhs.Node.Commands;
using Hhs.Node.Commands.Files;
using Hhs.Node.Commands.Inspection;
using Hhs.Node.Commands.Members;
using Hhs.Node.Commands.Nodes;
using Hhs.Node.Commands.Objects;
using Hhs.Node.Commands.Parts;
using Hhs.Node.Commands.Spaces;
using Hhs.Node.Control;
using Hhs.Node.Demo;
using Hhs.Node.Demo.Nodes;
using Hhs.Node.Output;

namespace Hhs.Node;

/// <summary>Entry point of <c>hhs</c>: parses, runs one command, turns what went wrong into a message and an exit code.</summary>
internal static class Program
{
    /// <summary>Runs a command: in the node that holds the store, if one is running, else here.</summary>
    public static async Task<int> Main(string[] args)
    {
        HandedFiles.LeaveOutClosed();
        if (OpenFiles.Max < OpenFiles.ForCommands) return TooFewFiles();
        using var interrupt = new Interrupt();
        InputText.ReadConsole();
        if (args is [[not '[', ..], ..] && args.FirstOrDefault(Commands.ContainsKey) is { } name)
            _own = WithCommands(new Command(RootCommand.ExecutableName) { Helps }, [Commands[name]]);
        return await ExecuteAsync(args, interrupt.Token);
    }

    // Before anything else: what comes later needs files of its own, and says that they are missing, or that this is a bug.
    private static int TooFewFiles()
    {
        Failure.Write(Console.Error, json: false, ExitCode.Store, OpenFiles.TooFew(OpenFiles.ForCommands));
        return ExitCode.Store;
    }

    /// <summary>Runs a command, whoever asked for it.</summary>
    public static Task<int> ExecuteAsync(string[] args, CancellationToken cancel) => ExecuteAsync(args, StoreTurn.Patience, cancel);

    /// <summary>Runs a command that waits so long for whoever has the store.</summary>
    public static async Task<int> ExecuteAsync(string[] args, TimeSpan patience, CancellationToken cancel)
    {
        args = InputText.Plain(args);
        var parsed = Parse(args);
        if (parsed.Action is ParseErrorAction) return Misspelled(parsed);
        try
        {
            if (CommandIo.Current is not null) return await DoAsync(parsed, args, patience, cancel);   // prepared by the process that it was typed in
            InputText.RequireReadable(args);
            using var late = OnStore(parsed) is { EndsItself: false } ? new EndSoon(parsed.GetValue(GlobalOptions.Json), cancel) : null;
            using var prepared = await PreparedCommand.PrepareAsync(parsed, args, cancel);
            return await DoAsync(Parse(prepared.Arguments), prepared.Arguments, patience, cancel);
        }
        catch (Exception failure)
        {
            var (code, message) = Failure.Of(failure);
            Failure.Write(Console.Error, parsed.GetValue(GlobalOptions.Json), code, LongArguments.Shorten(message, parsed));
            return code;
        }
    }

    // A node that is starting has the store before it can be asked, and one that is stopping still has it: then both ways are tried again.
    private static async Task<int> DoAsync(ParseResult parsed, string[] args, TimeSpan patience, CancellationToken cancel)
    {
        bool canCopy = CommandIo.Current is null && OnStore(parsed)?.Store == StoreUse.ServedOrCopy;
        var turn = new StoreTurn(IsOnStore(parsed), canCopy && patience > StoreCopy.Patience ? StoreCopy.Patience : patience, cancel);
        while (true)
        {
            try
            {
                return await ElsewhereAsync(parsed, args, cancel) ?? await turn.RunAsync(() => parsed.InvokeAsync(OwnHandlers, cancel));
            }
            catch (ServedException)
            {
                // That node does it.
            }
            catch (JournalException held) when (canCopy && held.Fault == JournalFault.Locked)
            {
                return await StoreCopy.ReadAsync(CommandContext.DataDirectoryOf(parsed), parsed.GetValue(GlobalOptions.Json), () => parsed.InvokeAsync(OwnHandlers, cancel), cancel);
            }
        }
    }

    // One process at a time holds a store. What is asked of the store while a node serves it, that node does.
    private static async Task<int?> ElsewhereAsync(ParseResult parsed, string[] args, CancellationToken cancel)
    {
        if (CommandIo.Current is not null || !IsOnStore(parsed) || TopCommand.IsLive(parsed)) return null;
        return await ControlClient.TryRunAsync(CommandContext.DataDirectoryOf(parsed), args, RepeatableWrites.HowToGoOn(args), cancel);
    }

    /// <summary>Commands that a running node carries out for others.</summary>
    public static readonly StoreCommands Served = new(args => IsOnStore(Parse(args)), ExecuteAsync);

    // In the order of the help.
    private static readonly OrderedDictionary<string, CommandKind> Commands = new(StringComparer.Ordinal)
    {
        ["id"] = new(IdCommand.Make, StoreUse.Served) { When = IdCommand.IsOnStore },
        ["create"] = new(CreateCommand.Make, StoreUse.Served),
        ["list"] = new(ListCommand.Make, StoreUse.ServedOrCopy),
        ["rename"] = new(RenameCommand.Make, StoreUse.Served),
        ["add"] = new(ElementCommands.Add, StoreUse.Served),
        ["remove"] = new(ElementCommands.Remove, StoreUse.Served),
        ["do"] = new(EditCommands.Do, StoreUse.Served),
        ["inc"] = new(EditCommands.Inc, StoreUse.Served),
        ["set"] = new(EditCommands.Set, StoreUse.Served),
        ["clear"] = new(EditCommands.Clear, StoreUse.Served),
        ["insert"] = new(InsertCommand.Make, StoreUse.Served),
        ["delete"] = new(EditCommands.Delete, StoreUse.Served),
        ["move"] = new(EditCommands.Move, StoreUse.Served),
        ["show"] = new(ShowCommand.Make, StoreUse.ServedOrCopy),
        ["query"] = new(QueryCommand.Make, StoreUse.ServedOrCopy),
        ["tables"] = new(TablesCommand.Make, StoreUse.Served),
        ["conflicts"] = new(ConflictCommands.Conflicts, StoreUse.ServedOrCopy),
        ["resolve"] = new(ConflictCommands.Resolve, StoreUse.Served),
        ["enroll"] = new(CapsCommands.Enroll, StoreUse.Served),
        ["define"] = new(CapsCommands.Define, StoreUse.Served),
        ["abolish"] = new(CapsCommands.Abolish, StoreUse.Served),
        ["grant"] = new(CapsCommands.Grant, StoreUse.Served),
        ["revoke"] = new(CapsCommands.Revoke, StoreUse.Served),
        ["advance"] = new(CapsCommands.Advance, StoreUse.Served),
        ["members"] = new(MembersCommand.Make, StoreUse.Served),
        ["device"] = new(DeviceCommand.Make, StoreUse.Served),
        ["log"] = new(LogCommand.Make, StoreUse.ServedOrCopy),
        ["member"] = new(MemberCommand.Make, StoreUse.Served),
        ["tx"] = new(TransactCommand.Make, StoreUse.Served),
        ["review"] = new(ReviewCommands.Review, StoreUse.Served),
        ["explain"] = new(ReviewCommands.Explain, StoreUse.ServedOrCopy),
        ["seal"] = new(ReviewCommands.Seal, StoreUse.Served),
        ["serve"] = new(() => ServeCommand.Make(Served), StoreUse.Own),
        ["tracker"] = new(TrackerCommand.Make, StoreUse.Own),
        ["relay"] = new(() => RelayCommand.Make(Served), StoreUse.ServedOrCopy) { When = parsed => parsed.CommandResult.Command.Name == RelayListCommand.Name },
        ["share"] = new(ShareCommand.Make, StoreUse.Served),
        ["offer"] = new(OfferCommand.Make, StoreUse.Served),
        ["join"] = new(() => JoinCommand.Make(Served), StoreUse.Served) { EndsItself = true },
        ["drop"] = new(DropCommand.Make, StoreUse.Served),
        ["claim"] = new(ClaimCommand.Make, StoreUse.Served),
        ["original"] = new(OriginalCommand.Make, StoreUse.Served),
        ["peers"] = new(PeersCommand.Make, StoreUse.Served),
        ["actors"] = new(ActorsCommand.Make, StoreUse.Served),
        ["top"] = new(TopCommand.Make, StoreUse.Served) { EndsItself = true },
        ["cluster"] = new(ClusterCommands.Make, StoreUse.Served),
        ["block"] = new(BlockCommands.Block, StoreUse.Served),
        ["unblock"] = new(BlockCommands.Unblock, StoreUse.Served),
        ["backup"] = new(BackupCommands.Backup, StoreUse.Own),
        ["restore"] = new(BackupCommands.Restore, StoreUse.Own),
        ["import"] = new(ImportCommand.Make, StoreUse.Served) { EndsItself = true },
        ["export"] = new(ExportCommand.Make, StoreUse.ServedOrCopy) { EndsItself = true },
        ["verify"] = new(VerifyCommand.Make, StoreUse.Own),
        ["playground"] = new(PlaygroundCommand.Make, StoreUse.Own),
        ["demo"] = new(DemoCommand.Make, StoreUse.Own),
        [DemoNodeCommand.Name] = new(() => DemoNodeCommand.Make(Served), StoreUse.Own),
        [DemoNodeCommand.OrderName] = new(DemoNodeCommand.Order, StoreUse.Served),
    };

    // One for the life of the process: an option keeps every command that it was ever put into.
    private static readonly Lazy<RootCommand> Root = new(MakeRoot);

    // Has only the command that this process was started for, and no texts of the parser's: making all takes longer than most commands run.
    // What the parser itself is asked for, such as [suggest], is for the whole root, too.
    private static Command? _own;

    /// <summary>Stands for the option of the whole root, which loads its text.</summary>
    public static readonly Option<string> Helps = new("--help", "-h", "/h", "-?", "/?") { Arity = ArgumentArity.Zero, Recursive = true };

    // What is misspelled, or asks for help, is for the whole root.
    private static ParseResult Parse(string[] args) =>
        _own?.Parse(args, NoResponseFiles) is { Errors.Count: 0 } parsed && parsed.CommandResult.Command != _own && parsed.GetResult(Helps) is null
            ? parsed : Root.Value.Parse(args, NoResponseFiles);

    private static RootCommand MakeRoot()
    {
        var root = new RootCommand("Hyper Hyper Space objects: written offline, verified entry by entry, synced between peers.");
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExitCodes((HelpAction)help.Action!);
        root.Options.OfType<VersionOption>().Single().Action = new BuildVersion();
        return WithCommands(root, Commands.Values);
    }

    private static T WithCommands<T>(T root, IEnumerable<CommandKind> commands) where T : Command
    {
        foreach (var option in GlobalOptions.All) root.Options.Add(option);
        foreach (var kind in commands) root.Subcommands.Add(kind.Make());
        return root;
    }

    private static bool IsOnStore(ParseResult parsed) => OnStore(parsed) is not null;

    // Null if no running node carries it out. Another action than the command's own is --help or --version.
    private static CommandKind? OnStore(ParseResult parsed)
    {
        if (parsed.Action != parsed.CommandResult.Command.Action || Words(parsed) is not [_, var name, ..]) return null;
        return Commands.TryGetValue(name, out var kind) && kind.Store != StoreUse.Own && kind.When(parsed) ? kind : null;
    }

    private static int Misspelled(ParseResult parsed)
    {
        string message = LongArguments.Shorten(string.Join(" ", parsed.Errors.Select(e => e.Message)), parsed);
        Failure.Write(Console.Error, parsed.GetValue(GlobalOptions.Json), ExitCode.BadInput, $"{message} See: {string.Join(' ', Words(parsed))} --help");
        return ExitCode.BadInput;
    }

    // The name of the executable, of the command, and of the command within it.
    private static List<string> Words(ParseResult parsed)
    {
        var words = new List<string>();
        for (var command = parsed.CommandResult; command is not null; command = command.Parent as System.CommandLine.Parsing.CommandResult) words.Insert(0, command.Command.Name);
        return words;
    }

    private sealed class HelpWithExitCodes(HelpAction help) : SynchronousCommandLineAction
    {
        public override int Invoke(ParseResult parseResult)
        {
            int code = help.Invoke(parseResult);
            var output = parseResult.InvocationConfiguration.Output;
            output.WriteLine("Exit codes:");
            foreach (var (number, meaning) in ExitCode.All) output.WriteLine($"  {number,-5}{meaning}");
            return code;
        }
    }

    // An element may start with '@'.
    private static readonly ParserConfiguration NoResponseFiles = new() { ResponseFileTokenReplacer = null };

    private static readonly InvocationConfiguration OwnHandlers = new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
}

using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Hhs.Node;

/// <summary>
/// Implements <c>hhs --help</c> and <c>hhs help</c>, which print a first screen of 40 lines, the commands of a group, or the options of a command.
/// </summary>
internal static class HelpScreens
{
    public static Command Make()
    {
        var topic = new Argument<string[]>("GROUP or COMMAND")
        {
            Description = "A group or a command that 'hhs --help' names",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("help", "List the commands of a group, or the options of a command") { topic };
        command.SetAction(parsed => Show(parsed.GetValue(topic)!));
        return command;
    }

    private static int Show(string[] topic)
    {
        if (topic is [var name, ..] && Groups.FirstOrDefault(group => NameOf(group) == name) is not HelpGroup.None and var requested)
        {
            WriteGroup(requested, Console.Out);
            return ExitCode.Ok;
        }
        Command command = CommandCall.Root.Value;
        foreach (string word in topic) command = FindSubcommand(command, word);
        return CommandCall.Of([.. topic, "--help"]).Parsed.Invoke();
    }

    private static Command FindSubcommand(Command parent, string word)
    {
        var visible = parent.Subcommands.Where(command => !command.Hidden).ToList();
        if (visible.Find(command => command.Name == word || command.Aliases.Contains(word)) is { } found) return found;
        string unknown = Values.Excerpt(word);
        throw CommandException.BadInput(parent is RootCommand
            ? $"'{unknown}' is not a command or a group. The groups are: {string.Join(", ", Groups.Select(NameOf))}"
            : $"'{parent.Name}' has no subcommand '{unknown}': leave it out to see what '{parent.Name}' takes");
    }

    private static void WriteFirstScreen(TextWriter output)
    {
        output.WriteLine(Examples.ReplaceLineEndings());
        output.WriteLine();
        output.WriteLine("More commands. 'hhs help GROUP' describes them, 'hhs help COMMAND' shows the options of any command:");
        foreach (var group in Groups) WriteList(output, $"  {NameOf(group)}", [.. CommandsOf(group)]);
        output.WriteLine();
        WriteList(output, "Options:", [.. GlobalOptions.All.Select(UsageOf), "--version"]);
        WriteList(output, "Exit codes:", [.. ExitCode.All.Select(exit => $"{exit.Code} {exit.Name}")]);
    }

    private static void WriteGroup(HelpGroup group, TextWriter output)
    {
        output.WriteLine($"{TitleOf(group)}:");
        foreach (string name in CommandsOf(group))
        {
            var command = CommandCall.Root.Value.Subcommands.Single(each => each.Name == name);
            WriteWrapped(output, $"  {name}", command.Description!.Split(' '));
        }
        output.WriteLine();
        output.WriteLine("'hhs help COMMAND' shows the arguments and options of a command.");
    }

    private static void WriteList(TextWriter output, string heading, string[] items) =>
        WriteWrapped(output, heading, [.. items[..^1].Select(item => $"{item},"), items[^1]]);

    private static void WriteWrapped(TextWriter output, string heading, string[] pieces)
    {
        string line = heading.PadRight(NameColumns + 1);
        foreach (string piece in pieces)
        {
            if (line.Length + 1 + piece.Length > ColumnsMax)
            {
                output.WriteLine(line);
                line = new(' ', NameColumns + 1);
            }
            line += $" {piece}";
        }
        output.WriteLine(line);
    }

    private static IEnumerable<HelpGroup> Groups => Enum.GetValues<HelpGroup>().Where(group => group > HelpGroup.Basics);

    private static IEnumerable<string> CommandsOf(HelpGroup group) => CommandTable.All.Where(each => each.Value.Group == group).Select(each => each.Key);

    private static string NameOf(HelpGroup group) => group.ToString().ToLowerInvariant();

    private static string UsageOf(Option option) => option.HelpName is { } value ? $"{option.Name} {value}" : option.Name;

    private static string TitleOf(HelpGroup group) => group switch
    {
        HelpGroup.Edit => "Edit sets, maps, counters, registers, records, texts and ordered lists, and resolve conflicts",
        HelpGroup.Files => "Import files, get attachments ('hhs set ... --file'), use SQL, and manage and back up the store",
        HelpGroup.Private => "Keys, users and devices of end-to-end encrypted objects ('hhs create ... --private')",
        HelpGroup.Spaces => "Change several objects together in transactions, also offline ('hhs create space' or 'group')",
        HelpGroup.Network => "Choose who may write, and which peers get what",
        HelpGroup.Servers => "Run and inspect relays, trackers and clusters",
        HelpGroup.Demos => "See it work",
        _ => throw new System.Diagnostics.UnreachableException($"{group}"),
    };

    /// <summary>
    /// The action of <c>--help</c>. Without a command, it prints an overview with examples.
    /// With a command, it prints that command's usage and the exit codes.
    /// </summary>
    public sealed class OptionAction(HelpAction commandHelp) : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            var output = parseResult.InvocationConfiguration.Output;
            if (parseResult.CommandResult.Command is RootCommand)
            {
                WriteFirstScreen(output);
                return ExitCode.Ok;
            }
            int code = commandHelp.Invoke(parseResult);
            output.WriteLine("Exit codes:");
            foreach (var exit in ExitCode.All) output.WriteLine($"  {exit.Code,-5}{exit.Meaning}");
            return code;
        }
    }

    // Each command of HelpGroup.Basics has an example. A test runs the examples in this order.
    private const string Examples = """
        Local-first data: edit offline, sync peer to peer.
        Your data is in the folder ~/.hhs. For another folder, add --data DIR or set $HHS_DATA.

        Create an end-to-end encrypted group, whose rules each member's device enforces. Save as rules.json:
          { "amend": { "Only an owner changes the rules.": "right == 'own'" },
            "maps": { "Tasks": { "fields": { "text": "string" }, "add": {},
                                 "remove": { "Ask a manager.": "right != 'write'" } } } }

          hhs create group town --rules rules.json          Members add tasks, and managers remove them
          hhs tx town --do 'Tasks put roof {"text":"Fix"}'  Write, online or offline
          hhs show town                                     Show the items
          hhs serve --listen ws://127.0.0.1:4000            Let others sync, and go on in a second terminal.
                                                            For other machines, listen on 0.0.0.0
          hhs share town --write                            Print a secret invitation for one person

        Join it on another machine, or on this one in a second folder (--data bob):
          hhs join INVITATION --name town --data bob --until-synced
                                        Get a copy. Leave out --until-synced to stay in sync
          hhs sync --data bob           Send and get the changes of all your objects
          hhs list --data bob           List what is there. Use show and tx with --data bob, too

        Look at your data:
          hhs log town                  Show each write
          hhs peers                     Show who is connected to 'hhs serve'
          hhs export town --map Tasks   Print the items as CSV
        """;

    private const int NameColumns = 13;
    private const int ColumnsMax = 100;
}

using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary><c>hhs rules</c>: shows or replaces the rules of a group.</summary>
internal static class RulesCommand
{
    private static readonly Option<string?> File = Options.Path("--set", "FILE", "Replace the rules by those in this file, if their \"amend\" allows it");

    private static readonly Option<string?> Content = new("--set-content") { Hidden = true };

    public static Command Make()
    {
        var target = SpaceCommand.Target();
        target.Arity = ArgumentArity.ZeroOrOne;   // The subcommand has no space.
        var key = new Option<string?>("--key") { Description = "With --set: the key that \"amend\" sees, such as that of a motion", HelpName = "KEY" };
        var command = new PreparedCommand("rules", "Show, replace or test the rules of a group", RulesFile.Pass(File, Content))
        {
            target, File, Content, key, RulesTestCommand.Make(),
        };
        command.SetAction((parsed, cancel) =>
        {
            string name = parsed.GetValue(target) ?? throw CommandException.BadInput("write hhs rules SPACE, or hhs rules test RULES CASES");
            string? text = parsed.GetValue(Content);
            if (text is null && parsed.GetValue(key) is not null) throw CommandException.BadInput("--key needs --set");
            return SpaceCommand.RunAsync(parsed, name, command.Name, (context, space, _) =>
            {
                if (space.Object.TypeId != GroupSpace.Id)
                    throw CommandException.BadInput($"the space '{name}' has no rules: only a group has them, see 'hhs create group'");
                return text is null ? ShowAsync(context.Report, space) : SetAsync(context.Report, space, text, parsed.GetValue(key), cancel);
            });
        });
        return command;
    }

    public static bool NeedsStore(ParseResult parsed) => parsed.CommandResult.Command.Name != RulesTestCommand.Name;

    public static bool Writes(ParseResult parsed) => parsed.GetValue(File) is not null;

    private static async Task<int> ShowAsync(Report report, SpaceHandle space)
    {
        string text = await space.Object.AskAsync<string>(new RuleMessages.GetRules());

        // The output is again a file of rules, so its white space stays. Other control characters could control the terminal.
        var lines = text.Replace("\r", "", StringComparison.Ordinal).TrimEnd('\n').Split('\n');
        report.Write(
            () => new JsonObject { ["rules"] = text },
            () => string.Join(Environment.NewLine, lines.Select(line => string.Join('\t', line.Split('\t').Select(Report.Visible)))));
        return ExitCode.Ok;
    }

    private static async Task<int> SetAsync(Report report, SpaceHandle space, string text, string? key, CancellationToken cancel)
    {
        TxCommand.Write(report, await space.SetRulesAsync(text, key, cancel));
        return ExitCode.Ok;
    }
}

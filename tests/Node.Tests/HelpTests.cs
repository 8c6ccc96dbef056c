using System.Text.RegularExpressions;

namespace Hhs.Node.Tests;

/// <summary>The first screen of the help fits a terminal, leads to every command, and has examples that work.</summary>
public sealed partial class HelpTests
{
    [Fact]
    public async Task The_main_help_screen_has_at_most_40_lines_of_100_columns_with_the_exit_codes()
    {
        string help = await HelpAsync("--help");
        Assert.InRange(Lines(help).Length, 1, 40);
        Assert.All(Lines(help), line => Assert.True(line.Length <= 100, line));
        Assert.All(ExitCode.All, exit => Assert.Contains($" {exit.Code} {exit.Name}", help, StringComparison.Ordinal));
        Assert.Equal(help, await HelpAsync("help"));
    }

    [Fact]
    public async Task The_main_help_lists_every_command_once_as_an_example_or_in_a_group()
    {
        string help = await HelpAsync("--help");
        List<string> named = [.. ExamplesIn(help).Select(words => words[0])];
        Assert.Equal(CommandTable.All.Where(each => each.Value.Group == HelpGroup.Basics).Select(each => each.Key), named);
        foreach (var line in GroupLine().Matches(help).ToList())
        {
            string[] commands = line.Groups["commands"].Value.Split(',', StringSplitOptions.TrimEntries);
            string group = await HelpAsync("help", line.Groups["group"].Value);
            Assert.Equal(commands, Described().Matches(group).Select(match => match.Groups["command"].Value));
            Assert.All(Lines(group), each => Assert.True(each.Length <= 100, each));
            named.AddRange(commands);
        }
        var all = CommandCall.Root.Value.Subcommands.Where(command => !command.Hidden).Select(command => command.Name);
        Assert.Equal(all.Order(StringComparer.Ordinal), named.Append("help").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Help_followed_by_a_command_name_prints_the_help_of_that_command()
    {
        string[][] all = [.. CommandCall.Root.Value.Subcommands.Where(command => !command.Hidden).Select(command => (string[])[command.Name])];
        foreach (string[] words in all.Append(["create", "set"]).Append(["members", "undo"]))
        {
            string help = await HelpAsync(["help", .. words]);
            Assert.Equal(await HelpAsync([.. words, "--help"]), help);
            Assert.Contains($" {words[^1]} ", help, StringComparison.Ordinal);
            Assert.All(ExitCode.All, exit => Assert.Contains($"  {exit.Code,-5}{exit.Meaning}", help, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("The groups are: edit, files, private,", "frobnicate")]
    [InlineData("The groups are: edit, files, private,", "none")]
    [InlineData("'create' has no subcommand 'house'", "create", "house")]
    public async Task Help_refuses_an_unknown_group_or_subcommand(string says, params string[] topic)
    {
        var outcome = await InProcess.RunAsync(["help", .. topic]);
        Assert.Equal((ExitCode.BadInput, ""), (outcome.Code, outcome.Output));
        Assert.Contains(says, outcome.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_examples_in_the_help_create_share_and_join_a_group_in_the_order_shown()
    {
        using DataFolder ann = new(), bob = new();
        string help = await HelpAsync("--help");
        var examples = ExamplesIn(help);
        string rules = ann.Write("rules.json", help.Split("rules.json:\n")[1].Split("\n\n")[0]);
        var said = new Dictionary<string, string>();
        int serve = examples.FindIndex(words => words[0] == "serve");

        foreach (string[] words in examples[..serve]) await RunAsync(words);
        await using var serving = new InProcess.Ongoing(AsTyped(examples[serve]));
        await serving.LineWithAsync("listening");
        foreach (string[] words in examples[(serve + 1)..]) await RunAsync(words);

        Assert.All((string[])["show", "export"], command => Assert.Contains("Fix", said[command], StringComparison.Ordinal));
        Assert.Contains("town", said["list"], StringComparison.Ordinal);
        Assert.Equal(said["export"], (await bob.HhsAsync("export", "town", "--map", "Tasks")).Output);
        Assert.Contains("Ask a manager.", (await bob.HhsAsync("tx", "town", "--do", "Tasks delete roof")).Errors, StringComparison.Ordinal);

        // The help says that syncing sends changes.
        await RunAsync(["tx", "town", "--do", """Tasks put shop {"text":"eggs"}""", "--data", "bob"]);
        await RunAsync(examples.Single(words => words[0] == "sync"));
        Assert.Contains("eggs", (await ann.HhsAsync("show", "town")).Output, StringComparison.Ordinal);

        async Task RunAsync(string[] words)
        {
            var outcome = await InProcess.RunAsync(AsTyped(words));
            Assert.True(outcome.Code == 0, $"{string.Join(' ', words)}: {outcome.Errors}");
            said[words[0]] = outcome.Output;
        }

        // With the test's folders, a free port, and as much time as a busy machine needs.
        string[] AsTyped(string[] words) =>
        [
            .. words.Select(word => word switch
            {
                "bob" => bob.Path,
                "rules.json" => rules,
                "INVITATION" => said["share"].Trim(),
                "ws://127.0.0.1:4000" => "ws://127.0.0.1:0",
                _ => word,
            }),
            .. words.Contains("--data") ? [] : (string[])["--data", ann.Path],
            .. words[0] is "join" or "sync" ? ["--timeout", $"{Hang.Wait.TotalSeconds}"] : (string[])[],
        ];
    }

    private static async Task<string> HelpAsync(params string[] arguments)
    {
        var outcome = await InProcess.RunAsync(arguments);
        Assert.Equal((0, ""), (outcome.Code, outcome.Errors));
        return outcome.Output.ReplaceLineEndings("\n");
    }

    private static string[] Lines(string text) => text.TrimEnd('\n').Split('\n');

    private static List<string[]> ExamplesIn(string help) =>
        [.. Example().Matches(help).Select(example => example.Groups["word"].Captures.Select(word => word.Value).ToArray())];

    [GeneratedRegex("""^  hhs(?: (?:'(?<word>[^']+)'|(?<word>\S+)))+""", RegexOptions.Multiline)]
    private static partial Regex Example();

    [GeneratedRegex("^  (?<group>[a-z]+)  +(?<commands>[a-z]+(?:,\\s+[a-z]+)*)$", RegexOptions.Multiline)]
    private static partial Regex GroupLine();

    [GeneratedRegex("^  (?<command>[a-z]+)  +[A-Z]", RegexOptions.Multiline)]
    private static partial Regex Described();
}

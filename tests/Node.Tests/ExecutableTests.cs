using System.CommandLine.Help;

namespace Hhs.Node.Tests;

/// <summary>The executable says and does what its entry point does when it is called in a test's process.</summary>
public sealed class ExecutableTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Commands_give_the_same_results_in_the_test_process_as_in_a_separate_process()
    {
        using var data = new DataFolder();
        Assert.Equal(0, (await HhsProcess.RunAsync("create", "counter", "visits", "--seed", "s", "--data", data.Path)).Code);
        Assert.Equal(0, (await data.HhsAsync("inc", "visits", "3")).Code);
        foreach (string[] arguments in (string[][])[["show", "visits"], ["show", "visits", "--json"], ["list"], ["id"], ["show", "nothing"]])
        {
            var (here, there) = (await data.HhsAsync(arguments), await HhsProcess.RunAsync([.. arguments, "--data", data.Path]));
            Assert.Equal((there.Code, there.Output, there.Errors), (here.Code, here.Output, here.Errors));
        }
        // These name the executable, which a test's process is not.
        foreach (string[] arguments in (string[][])[["inc", "visits", "many"], ["nonsense"], ["inc", "--help"]])
            Assert.Equal((await HhsProcess.RunAsync([.. arguments, "--data", data.Path])).Code, (await data.HhsAsync(arguments)).Code);
    }

    [Fact]
    public void The_stub_of_the_command_line_help_option_has_the_same_name_and_aliases_as_the_real_option()
    {
        var help = new HelpOption();
        Assert.Equal(help.Name, CommandCall.HelpOptionStub.Name);
        Assert.Equal(help.Aliases.Order(StringComparer.Ordinal), CommandCall.HelpOptionStub.Aliases.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_suggest_directive_for_shell_completion_does_not_execute_the_command()
    {
        using var data = new DataFolder();
        var listed = await HhsProcess.RunAsync("[suggest]", "create", "set", "s", "--data", data.Path);
        Assert.Equal((0, ""), (listed.Code, listed.Errors));
        Assert.False(File.Exists(Path.Combine(data.Path, "store.db")));
    }

    [Fact]
    public async Task A_data_folder_named_like_a_command_is_not_parsed_as_that_command()
    {
        Assert.Contains("  hhs tx ", (await HhsProcess.RunAsync("--data", "list", "--help")).Output, StringComparison.Ordinal);
    }
}

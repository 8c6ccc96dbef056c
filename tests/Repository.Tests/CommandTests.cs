using System.Text.RegularExpressions;

namespace Hhs.Repository.Tests;

/// <summary>Commands and options that documents, container files and messages tell people to type are there.</summary>
public sealed partial class CommandTests
{
    private readonly string _sources = string.Concat(Repository.Sources("src/Node").Select(Repository.Read));

    [Fact]
    [Refuses("README.md", "`hhs frobnicate`")]
    [Refuses("Dockerfile", "CMD [\"frobnicate\"]")]
    public void Every_CLI_command_mentioned_in_docs_and_container_files_exists()
    {
        var told = Texts().SelectMany(file => Call().Matches(Repository.Read(file)).Select(m => (File: file, Command: m.Groups["command"].Value)))
            .Concat(ContainerCalls().Select(call => (File: "docker-compose.yml, Dockerfile", Command: call[0]))).ToArray();
        Assert.True(told.Length > 10, "commands are told in more places than these");
        HashSet<string> commands = [.. Command().Matches(_sources).Select(m => m.Groups[1].Value)];
        Assert.Equal([], told.Where(t => !commands.Contains(t.Command)).Select(t => $"{t.File}: {t.Command}"));
    }

    [Fact]
    [Refuses("README.md", "`hhs serve --frobnicate`")]
    public void Every_CLI_option_mentioned_in_docs_and_container_files_exists()
    {
        var told = Texts().SelectMany(file => Call().Matches(Repository.Read(file)).SelectMany(m => OptionName().Matches(m.Groups["rest"].Value).Select(o => (File: file, Option: o.Value))))
            .Concat(ContainerCalls().SelectMany(call => call.Where(word => word.StartsWith("--", StringComparison.Ordinal)).Select(word => (File: "docker-compose.yml, Dockerfile", Option: word)))).ToArray();
        Assert.True(told.Length > 10, "options are told in more places than these");
        HashSet<string> options = [.. Option().Matches(_sources).Select(m => m.Groups[1].Value), "--help", "--version"];
        Assert.Equal([], told.Where(t => !options.Contains(t.Option)).Select(t => $"{t.File}: {t.Option}"));
    }

    // The changelog also names commands that are gone, with their replacements.
    private static IEnumerable<string> Texts() => Repository.Files
        .Where(f => f != "CHANGELOG.md")
        .Where(f => Path.GetExtension(f) is ".md" or ".conf" || f is "docker-compose.yml" or "deploy/hhs.service")
        .Concat(Repository.ProductSources);

    // CMD ["serve", ...] and command: ["serve", ...].
    private static IEnumerable<string[]> ContainerCalls() =>
        Arguments().Matches(Repository.Read("Dockerfile") + Repository.Read("docker-compose.yml"))
            .Select(m => m.Groups["words"].Value.Split(',').Select(word => word.Trim().Trim('"')).ToArray());

    [GeneratedRegex(@"(?:new (?:Prepared)?Command|=> Make|Make\(\) => new)\(""([a-z][a-z-]*)""")]
    private static partial Regex Command();

    [GeneratedRegex(@"(?:new(?: Option<[^>]*>)?|Choice<\w+>|Options\.\w+)\(""(--[a-z-]+)""")]
    private static partial Regex Option();

    // At the start of a line, in backticks or quotes, after dotnet run, and in a container.
    [GeneratedRegex(@"(?:(?:^|[`'(]|/opt/hhs/)hhs |run --project src/Node -- |docker compose (?:run --rm|exec) [a-z]+ (?:hhs )?)(?<command>[a-z][a-z-]*)(?<rest>[^\n`'#;&]*)", RegexOptions.Multiline)]
    private static partial Regex Call();

    [GeneratedRegex(@"(?<=\s)--[a-z][a-z-]*")]
    private static partial Regex OptionName();

    [GeneratedRegex(@"(?:CMD|\bcommand:) \[(?<words>[^\]]*)\]")]
    private static partial Regex Arguments();
}

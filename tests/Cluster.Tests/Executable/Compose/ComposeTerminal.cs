using System.Text.RegularExpressions;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>A shell on the host of a Compose project. It knows <c>export</c>, <c>hhs</c>, and the subcommands of <c>docker compose</c> that we show.</summary>
internal sealed class ComposeTerminal : IAsyncDisposable
{
    private readonly DataFolder _home = new();
    private readonly Dictionary<string, string> _variables = new() { ["COMPOSE_FILE"] = "docker-compose.yml" };
    private ComposeProject? _project;

    public ComposeProject Project => _project!;

    /// <summary>Runs a line, which must succeed. A comment <c># prints: TEXT</c> names a part of its output.</summary>
    public async Task TypeAsync(string line)
    {
        string command = line.Split(" #")[0];
        if (Regex.Match(command, "\"\\$\\((.*)\\)\"") is { Success: true } inner)
            command = command.Replace(inner.Value, (await RunAsync(inner.Groups[1].Value)).Trim(), StringComparison.Ordinal);
        Assert.Contains(Regex.Match(line, "# prints: (.*)").Groups[1].Value, await RunAsync(command), StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        if (_project is not null) await _project.DisposeAsync();
        _home.Dispose();
    }

    private async Task<string> RunAsync(string command)
    {
        switch (command.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            case ["export", var assignment]:
                _variables[assignment.Split('=')[0]] = assignment.Split('=')[1];
                return "";
            case ["docker", "compose", "up", "--build", "--wait"]:
                _project = new(ComposeFile.ServicesOf(_variables["COMPOSE_FILE"].Split(':'), _variables));
                await _project.UpAsync();
                return "";
            case ["docker", "compose", "stop", var service]:
                await Project.StopAsync(service);
                return "";
            case ["docker", "compose", "exec", "-T", var service, "hhs", .. var arguments]:
                return OutputOf(await Project.ExecAsync(service, arguments));
            case ["docker", "compose", "exec", var service, "hhs", .. var arguments]:
                return OutputOf(await Project.ExecAsync(service, arguments));
            case ["hhs", .. var arguments]:
                return OutputOf(await _home.HhsAsync(arguments));
            default:
                throw new NotSupportedException(command);
        }

        string OutputOf(HhsProcess.Outcome outcome)
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"$ {command}\n{outcome.Output}{outcome.Errors}");
            Assert.True(outcome.Code == 0, $"{command}: {outcome.Errors}");
            return outcome.Output;
        }
    }
}

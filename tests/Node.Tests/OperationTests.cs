using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Hhs.Node.Tests;

/// <summary>Version, log, health and metrics as an operator gets them.</summary>
public sealed class OperationTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_new_node_exports_its_counters_as_0_and_writes_timestamps_in_its_log()
    {
        using var data = new DataFolder();
        await using var relay = data.Start("relay", "--listen", "ws://127.0.0.1:0", "--health", "127.0.0.1:0", "--verbose", "--json");
        var listening = JsonDocument.Parse(await relay.LineWithAsync("listening")).RootElement;
        using var http = new HttpClient();
        string metrics = await http.GetStringAsync($"{listening.GetProperty("health").GetString()}/metrics", TestContext.Current.CancellationToken);
        string[] watched =
        [
            "hhs_journal_quarantined_total", "hhs_journal_failures_total", "hhs_journal_unavailable", "hhs_spaces_contradicted_total",
            "hhs_relay_stopped_total{bound=\"KeyBytes\"}", "hhs_relay_requests_total{outcome=\"refused\"}", "hhs_peers_faults_total{kind=\"BadSignature\"}",
        ];
        Assert.All(watched, series => Assert.Contains($"\n{series} 0\n", metrics, StringComparison.Ordinal));

        using var other = new DataFolder();
        await other.CreateSetAsync("s");
        await Commands.TypeCommandsTests.Do(other, "join", "s", "--peer", listening.GetProperty("addresses")[0].GetString()!, "--until-synced");
        await relay.ErrorWithAsync(" Info ");
        Assert.Matches(@"(?m)^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z Info ", relay.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_version_includes_the_commit_when_built_from_a_Git_checkout()
    {
        var shown = await HhsProcess.RunAsync("--version");
        Assert.Matches(await IsCheckoutAsync() ? @"^\d+\.\d+\.\d+\S*\+[0-9a-f]{12}\s*$" : @"^\d+\.\d+\.\d+\S*(?<!\+)\s*$", shown.Output);
    }

    [Theory]
    [InlineData("4080", "127.0.0.1:4080")]
    [InlineData("localhost:0", "127.0.0.1:0")]
    [InlineData("0.0.0.0:4080", "0.0.0.0:4080")]
    [InlineData("[::]:4080", "[::]:4080")]
    [InlineData("0:4080", null)]
    [InlineData(":4080", null)]
    [InlineData("::1", null)]
    [InlineData("0.0.0.0", null)]
    [InlineData("node.example:4080", null)]
    [InlineData("0.0.0.0:65536", null)]
    public void The_health_endpoint_option_binds_to_loopback_unless_a_full_address_is_given(string typed, string? address) =>
        Assert.Equal(address, HealthOption.Read(typed)?.ToString());

    [Theory]
    [InlineData("0.0.0.0", "10.0.0.7", "node.example", "/metrics", true)]
    [InlineData("0.0.0.0", "10.0.0.7", "node.example", "/health/ready", true)]
    [InlineData("0.0.0.0", "10.0.0.7", "node.example", "/bootstrap/seed-nodes", true)]
    [InlineData("0.0.0.0", "10.0.0.7", "10.0.0.1", "/actors", false)]
    [InlineData("0.0.0.0", "10.0.0.7", "localhost", "/cluster/members", false)]
    [InlineData("0.0.0.0", "127.0.0.1", "page.example", "/actors", false)]
    [InlineData("::", "::ffff:127.0.0.1", "localhost", "/actors", true)]
    [InlineData("127.0.0.1", "127.0.0.1", "page.example", "/metrics", false)]
    public void Remote_callers_can_read_health_and_metrics_but_not_actors_or_cluster_members(
        string listening, string caller, string host, string path, bool isAnswered) =>
        Assert.Equal(isAnswered, HealthEndpoint.WhyForbidden(IPAddress.Parse(listening), IPAddress.Parse(caller), new HostString(host), path) is null);

    private static async Task<bool> IsCheckoutAsync()
    {
        try
        {
            var start = new ProcessStartInfo("git", ["-C", AppContext.BaseDirectory, "rev-parse", "HEAD"]);
            (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
            using var git = Process.Start(start)!;
            await git.WaitForExitAsync(TestContext.Current.CancellationToken);
            return git.ExitCode == 0;
        }
        catch (Win32Exception)   // git is not installed
        {
            return false;
        }
    }
}

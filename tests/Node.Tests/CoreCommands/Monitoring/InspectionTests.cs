using System.Net;
using System.Text;
using System.Text.Json;
using Hhs.Actors;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Tests.Telemetry;

namespace Hhs.Node.Tests.Commands.Inspection;

/// <summary>What a running node shows of itself.</summary>
[Trait("Category", "Long")]
public sealed class InspectionTests
{
    private static readonly HttpClient Http = new();

    [Fact(Timeout = Hang.Test)]
    public async Task The_actors_of_a_running_node_are_shown_by_a_command_and_over_HTTP()
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync("shopping");
        var without = await data.HhsAsync("actors");
        Assert.Equal(3, without.Code);
        Assert.Contains("hhs serve", without.Errors);

        await using var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0", "--health", "0", "--json");
        string health = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("health").GetString()!;
        var asleep = await data.HhsAsync("actors", "shopping");
        Assert.Equal(3, asleep.Code);
        Assert.Contains("is unloaded", asleep.Errors);
        Assert.Equal(0, (await data.HhsAsync("add", "shopping", "bread")).Code);

        var shown = await data.HhsAsync("actors");
        Assert.Contains("  journal ", shown.Output);
        Assert.Contains(": shopping", shown.Output);
        var one = (await data.HhsAsync("actors", "shopping", "--json")).Json[0];
        Assert.Equal(("Open", "shopping"), (one.GetProperty("does").GetString(), one.GetProperty("about").GetString()));
        Assert.Equal("gossip", one.GetProperty("children")[0].GetProperty("name").GetString());
        Assert.Equal(0, (await data.HhsAsync("actors", id)).Code);
        Assert.Equal(3, (await data.HhsAsync("actors", "nothing")).Code);

        // Whoever reaches the port must not learn what objects can be fetched by.
        var cancel = TestContext.Current.CancellationToken;
        string tree = await Http.GetStringAsync($"{health}/actors", cancel);
        Assert.Contains("\"journal\"", tree);
        Assert.DoesNotContain(id[8..16], tree);
        Assert.Equal("mesh", JsonDocument.Parse(await Http.GetStringAsync($"{health}/actors/mesh", cancel)).RootElement.GetProperty("name").GetString());
        using var missing = await Http.GetAsync($"{health}/actors/nothing", cancel);
        Assert.Equal(HttpStatusCode.NotFound, missing.StatusCode);
    }

    [Fact]
    public void Control_characters_in_actor_descriptions_do_not_reach_the_terminal()
    {
        var session = new ActorInfo("session-1", "one connection to one peer", "Open", "\u001b[2J\u009b31m from afar",
            Waiting: 0, Restarts: 0, Age: TimeSpan.Zero, ChildCount: 0, Children: []);
        string shown = string.Concat(ActorTreeDisplay.Rows(session).SelectMany(row => row)) + JsonLine.Of(ActorTreeDisplay.Json(session));
        Assert.Contains("from afar", shown, StringComparison.Ordinal);
        Assert.DoesNotContain(shown, char.IsControl);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_OpenTelemetry_collector_receives_the_trace_of_a_write_from_one_node_to_another_without_the_object_id()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("shopping");
        await using var collector = await Collector.StartAsync();
        var variable = ("OTEL_EXPORTER_OTLP_ENDPOINT", collector.Address);
        await using var serving = HhsProcess.StartWith(variable, "serve", "--listen", "ws://127.0.0.1:0", "--data", alice.Path, "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.Equal(0, (await bob.HhsAsync("join", id, "--peer", address, "--until-synced")).Code);
        await using var other = HhsProcess.StartWith(variable, "serve", "--peer", address, "--data", bob.Path);
        await other.LineWithAsync("1 peers");
        string entry = (await alice.HhsAsync("add", "shopping", "bread", "--json")).Json[0].GetProperty("entry").GetString()!;
        while (!(await bob.HhsAsync("show", id)).Output.Contains("bread", StringComparison.Ordinal)) await Task.Yield();
        serving.Signal("TERM");
        other.Signal("TERM");
        Assert.Equal((0, 0), (await serving.EndAsync(), await other.EndAsync()));

        // Each of them has told what it did, in the trace that the entry's hash names.
        string trace = Encoding.Latin1.GetString(Convert.FromBase64String(entry), 0, 16);
        Assert.Contains(trace, collector.Got, StringComparison.Ordinal);
        Assert.All(["hhs.write", "hhs.entry.receive", "hhs.entry.store", "hhs.journal.commits"], name => Assert.Contains(name, collector.Got, StringComparison.Ordinal));
        Assert.DoesNotContain(id, collector.Got, StringComparison.Ordinal);

        await using var wrong = HhsProcess.StartWith(("OTEL_EXPORTER_OTLP_ENDPOINT", "4317"), "serve", "--listen", "ws://127.0.0.1:0", "--data", alice.Path);
        Assert.Equal(2, await wrong.EndAsync());
        Assert.Contains("must be the address of a collector", wrong.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Top_without_a_terminal_prints_the_activity_of_the_node_once()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("shopping");
        Assert.Equal(3, (await alice.HhsAsync("top")).Code);
        await using var serving = alice.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await using var joined = bob.Start("join", id, "--peer", address);
        await joined.LineWithAsync("opened");

        // Written while it is looked: the look lasts a second, so writes go on until it is over.
        using var seen = new CancellationTokenSource();
        var writing = Task.Run(async () =>
        {
            for (int i = 0; !seen.IsCancellationRequested; i++) await alice.HhsAsync("add", "shopping", $"item {i}");
        }, TestContext.Current.CancellationToken);
        // On a slow machine a second can pass without a write.
        JsonElement top;
        do top = (await alice.HhsAsync("top", "--json")).Json[0];
        while (top.GetProperty("objects").GetArrayLength() == 0 || top.GetProperty("entriesPerSecond").GetDouble() == 0);
        var text = await alice.HhsAsync("top", "--once");
        await seen.CancelAsync();
        await writing;
        Assert.Equal((1, 1, 1), (top.GetProperty("sessionCount").GetInt32(), top.GetProperty("objectCount").GetInt32(), top.GetProperty("awake").GetInt32()));
        Assert.Equal(("shopping", id), (top.GetProperty("objects")[0].GetProperty("name").GetString(), top.GetProperty("objects")[0].GetProperty("id").GetString()));
        Assert.StartsWith("1 session, 1 object (1 loaded)", text.Output, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', text.Output);
    }
}

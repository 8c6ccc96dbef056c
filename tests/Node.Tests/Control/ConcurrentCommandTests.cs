using Hhs.Sqlite;

namespace Hhs.Node.Tests.Control;

/// <summary>Commands that meet at a store wait for one another.</summary>
public sealed class ConcurrentCommandTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Ten_concurrent_commands_on_one_store_all_succeed()
    {
        using var data = new DataFolder();
        var done = await Task.WhenAll(Enumerable.Range(0, 10).Select(i => data.HhsAsync("create", "counter", $"c{i}")));
        Assert.All(done, one => Assert.True(one.Code == 0, one.Errors));
        Assert.Equal(10, (await data.HhsAsync("list", "--json")).Json.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_id_commands_create_only_one_identity()
    {
        using var data = new DataFolder();
        var made = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => data.HhsAsync("id", "--json")));
        Assert.All(made, one => Assert.True(one.Code == 0, one.Errors));
        Assert.Single(made.Select(one => one.Json[0].GetProperty("keyId").GetString()).Distinct());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Commands_issued_while_a_node_starts_or_stops_are_executed_exactly_once()
    {
        Platform.NeedsUnix("signals");
        using var data = new DataFolder();
        Assert.Equal(0, (await data.HhsAsync("create", "counter", "c")).Code);
        await using var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await HasStoreAsync(data);
        var starting = IncrementAsync(data);
        await serving.LineWithAsync("listening");
        var stopping = IncrementAsync(data);
        serving.Signal("TERM");
        Assert.Equal(0, await serving.EndAsync());
        Assert.All((HhsProcess.Outcome[])[.. await starting, .. await stopping], one => Assert.True(one.Code == 0, one.Errors));
        Assert.Equal("12", (await data.HhsAsync("show", "c", "--json")).Json[0].GetProperty("value").GetString());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Commands_that_need_a_running_node_wait_for_a_node_that_is_starting()
    {
        using var data = new DataFolder();
        Assert.Equal(0, (await data.HhsAsync("create", "counter", "c")).Code);
        Assert.All(await AskNodeAsync(data), one => Assert.Equal((3, true), (one.Code, one.Errors.Contains("no node runs", StringComparison.Ordinal))));
        await using var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await HasStoreAsync(data);
        Assert.All(await AskNodeAsync(data), one => Assert.True(one.Code == 0, one.Errors));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Ctrl_C_ends_a_command_that_waits_for_a_locked_store()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var held = SqliteJournal.Open(data.Store);
        using var interrupt = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
        Assert.Equal(130, (await InProcess.RunAsync(["add", "s", "bread", "--data", data.Path], Hang.Wait, interrupt.Token)).Code);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_times_out_on_a_locked_store_names_the_process_that_holds_it()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var held = SqliteJournal.Open(data.Store);
        var outcome = await InProcess.RunAsync(["add", "s", "bread", "--data", data.Path], TimeSpan.FromMilliseconds(1), TestContext.Current.CancellationToken);
        Assert.Equal(4, outcome.Code);
        Assert.Contains($": process {Environment.ProcessId} (", outcome.Errors);
    }

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(10);

    // A node that starts has the store before it can be asked.
    private static async Task HasStoreAsync(DataFolder data)
    {
        while (File.ReadAllText(data.Store + ".holder").StartsWith($"{Environment.ProcessId} ", StringComparison.Ordinal)) await Task.Delay(Often, TestContext.Current.CancellationToken);
    }

    private static Task<HhsProcess.Outcome[]> AskNodeAsync(DataFolder data) =>
        Task.WhenAll(data.HhsAsync("top", "--once"), data.HhsAsync("actors"), data.HhsAsync("peers"));

    private static Task<HhsProcess.Outcome[]> IncrementAsync(DataFolder data) =>
        Task.WhenAll(Enumerable.Range(0, 6).Select(_ => data.HhsAsync("inc", "c")));
}

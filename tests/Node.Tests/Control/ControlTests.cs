using System.Net.Sockets;
using System.Text;

namespace Hhs.Node.Tests.Control;

/// <summary>Commands on a store that a running node holds.</summary>
public sealed class ControlTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_running_node_executes_commands_for_its_store_and_removes_its_socket_when_it_stops()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using (var serving = await ServeAsync(data))
        {
            var added = await data.HhsAsync("add", "s", "bread", "--json");
            Assert.True(added.Code == 0, added.Errors);
            Assert.Equal("bread", added.Json[0].GetProperty("added").GetString());
            Assert.Equal(0, (await data.HhsAsync("create", "counter", "c")).Code);
            Assert.Equal(0, (await data.HhsAsync("inc", "c", "41")).Code);
            Assert.Contains("41", (await data.HhsAsync("show", "c")).Output);
            Assert.Equal(2, (await data.HhsAsync("list", "--json")).Json.Count);
            serving.Signal("TERM");
            Assert.Equal(0, await serving.EndAsync());
        }
        Assert.False(File.Exists(Path.Combine(data.Path, "control.sock")));
        Assert.Contains("bread", (await data.HhsAsync("show", "s")).Output);
    }

    // Replacing the console while another thread writes to it can deadlock the process.
    [Fact(Timeout = Hang.Test)]
    public async Task A_node_does_not_replace_a_console_that_is_already_redirected()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        var console = Console.Out;
        await using var serving = data.StartHere(Serve);
        await serving.LineWithAsync("listening");
        Assert.Same(console, Console.Out);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_command_executed_by_a_running_node_gets_all_input_and_returns_all_output()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var serving = data.StartHere(Serve);
        await serving.LineWithAsync("listening");
        await using var adding = data.Start("add", "s", "--stdin", "--json");
        for (int i = 0; i < 2000; i++) await adding.Input.WriteLineAsync($"element {i}");
        adding.Input.Close();
        string output = await adding.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, await adding.EndAsync());
        Assert.Equal(2000, output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Invalid_commands_give_the_same_exit_codes_and_messages_with_and_without_a_running_node()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        string[][] mistakes = [["show", "nothing"], ["add", "s"], ["remove", "s", "what is not there"], ["inc", "s"], ["create", "set", "s"]];
        var without = new List<HhsProcess.Outcome>();
        foreach (string[] mistake in mistakes) without.Add(await data.HhsAsync(mistake));
        await using var serving = await ServeAsync(data);
        for (int i = 0; i < mistakes.Length; i++) Assert.Equal(without[i], await data.HhsAsync(mistakes[i]));
        Assert.All(without, outcome => Assert.NotEqual(0, outcome.Code));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_is_interrupted_leaves_the_node_running()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var serving = data.StartHere(Serve);
        await serving.LineWithAsync("listening");
        await using (var adding = data.Start("add", "s", "--stdin"))
        {
            await adding.Input.WriteLineAsync("one");
            await adding.LineWithAsync("added one");
            adding.Signal("INT");
            Assert.Equal(130, await adding.EndAsync());
        }
        Assert.Contains("one", (await data.HhsAsync("show", "s")).Output);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_leftover_socket_of_a_killed_node_blocks_neither_commands_nor_a_new_node()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using (var killed = await ServeAsync(data))
        {
            killed.Kill();
            await killed.EndAsync();
        }
        Assert.True(File.Exists(Path.Combine(data.Path, "control.sock")));
        Assert.Equal(0, (await data.HhsAsync("add", "s", "bread")).Code);
        await using var serving = await ServeAsync(data);
        Assert.Equal(0, (await data.HhsAsync("add", "s", "milk")).Code);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(1)]
    [InlineData(100)]
    [Trait("Category", "Long")]
    public async Task A_node_that_cannot_create_its_control_socket_still_starts_and_warns(int nameLength)
    {
        using var data = new DataFolder();
        string folder = Path.Combine(data.Path, new string('x', nameLength));
        if (nameLength == 1) Directory.CreateDirectory(Path.Combine(folder, "control.sock"));
        await using var serving = HhsProcess.Start([.. Serve, "--data", folder]);
        await serving.LineWithAsync("listening");
        serving.Signal("TERM");
        Assert.Equal(0, await serving.EndAsync());
        Assert.Contains("other commands cannot reach this node", serving.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Invalid_data_on_the_control_socket_closes_only_that_connection()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var serving = data.StartHere(Serve);
        await serving.LineWithAsync("listening");
        foreach (string rubbish in (string[])["\n", "{}\n", "{\"say\":\"run\"}\n", "[[[[\n", "{\"say\":\"run\",\"Arguments\":[\"serve\"]}\n"])
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Path.Combine(data.Path, "control.sock")), TestContext.Current.CancellationToken);
            await socket.SendAsync(Encoding.UTF8.GetBytes(rubbish), TestContext.Current.CancellationToken);
            using var reader = new StreamReader(new NetworkStream(socket));
            Assert.DoesNotContain("listening", await reader.ReadToEndAsync(TestContext.Current.CancellationToken));
        }
        Assert.Equal(0, (await data.HhsAsync("add", "s", "bread")).Code);
    }

    private static async Task<HhsProcess> ServeAsync(DataFolder data)
    {
        var serving = data.Start(Serve);
        await serving.LineWithAsync("listening");
        return serving;
    }

    private static readonly string[] Serve = ["serve", "--listen", "ws://127.0.0.1:0"];
}

using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Node.Tests.Commands;

/// <summary>Stores that an app holds with a node of its own, and objects that lack something for good.</summary>
public sealed class HeldStoreTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task What_an_app_has_open_is_read_from_a_copy()
    {
        using var data = new DataFolder();
        await using var app = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path });
        await (await app.MapAsync<Dictionary<string, string>>("todos")).PutAsync("1", new() { ["text"] = "bread" });
        var shown = await data.HhsAsync("show", "todos");
        Assert.True(shown.Code == 0, shown.Errors);
        Assert.Contains("bread", shown.Output);
        Assert.Contains("from a copy", shown.Errors);

        var refused = await InProcess.RunAsync(["set", "todos", "1/text", "milk", "--data", data.Path], TimeSpan.Zero, TestContext.Current.CancellationToken);
        Assert.Equal(4, refused.Code);
        Assert.Contains("another process has it open", refused.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Commands_that_need_a_running_node_do_not_wait_for_an_app_and_say_what_works()
    {
        using var data = new DataFolder();
        await using (await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path }))
        {
            foreach (string[] command in (string[][])[["peers"], ["actors"], ["top", "--once"], ["cluster", "status"]])
            {
                var refused = await WithEndlessPatienceAsync(command);
                Assert.Equal(4, refused.Code);
                Assert.Contains("'hhs backup' works", refused.Errors);
                Assert.Contains($"process {Environment.ProcessId} (", refused.Errors);
            }
        }
        Assert.Contains("no node runs", (await WithEndlessPatienceAsync(["peers"])).Errors);

        Task<HhsProcess.Outcome> WithEndlessPatienceAsync(string[] command) =>
            InProcess.RunAsync([.. command, "--data", data.Path], TimeSpan.MaxValue, TestContext.Current.CancellationToken);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Peers_in_the_folder_of_an_HhsPeer_does_not_advise_a_node_there()
    {
        using var data = new DataFolder();
        data.Write("store.hhs", "");
        Assert.Contains("HhsPeer.Connections", (await data.HhsAsync("peers")).Errors);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("show", "notes")]
    [InlineData("export", "notes")]
    [InlineData("query", "select * from notes")]
    public async Task A_private_object_that_an_app_has_open_is_read_by_the_identity_of_the_app(string command, string argument)
    {
        using var data = new DataFolder();
        await using var app = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path });
        await (await app.MapAsync<Dictionary<string, string>>("notes", isPrivate: true)).PutAsync("1", new() { ["text"] = "zebras" });
        var read = await InProcess.RunAsync([command, argument, "--data", data.Path], TimeSpan.Zero, TestContext.Current.CancellationToken);
        Assert.True(read.Code == 0, read.Errors);
        Assert.Contains("zebras", read.Output);
        Assert.Contains("from a copy", read.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_identity_is_made_in_the_folder_of_an_app_that_keeps_its_own_elsewhere()
    {
        using DataFolder data = new(), keys = new();
        await using var app = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path, IdentityPath = Path.Combine(keys.Path, "key.json") });
        await (await app.MapAsync<Dictionary<string, string>>("todos")).PutAsync("1", new() { ["text"] = "bread" });
        var shown = await InProcess.RunAsync(["show", "todos", "--data", data.Path], TimeSpan.Zero, TestContext.Current.CancellationToken);
        Assert.Contains("bread", shown.Output);
        Assert.False(File.Exists(Path.Combine(data.Path, IdentityFile.Name)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task What_lacks_its_capability_object_offline_is_refused_and_not_waited_for()
    {
        using var data = new DataFolder();
        string id, missing = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
        await using (var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path }))
        {
            var create = RecordPayloads.Create("guarded").With("capabilityRef", missing).With("capRequirements", Model.Json.Literal.Map.Of(("set", "write")));
            id = (await node.Objects.CreateAsync(create)).Id.ToString();
        }
        var shown = await data.HhsAsync("show", id);
        Assert.Equal(1, shown.Code);
        Assert.Contains($"object {missing} is not here", shown.Errors);
    }

    [Fact]
    public async Task A_configuration_includes_others_that_lie_beside_it()
    {
        using DataFolder data = new(), other = new();
        data.Write("common.conf", "hhs.sync { }\ninclude \"more.conf\"");
        data.Write("more.conf", "hhs.nonsense = 1");
        string config = data.Write("own.conf", "include \"common.conf\"");
        Assert.Contains("hhs.nonsense is not a setting", (await other.HhsAsync("list", "--config", config)).Errors);
        data.Write("more.conf", "include \"own.conf\"");
        Assert.Contains("includes itself", (await other.HhsAsync("list", "--config", config)).Errors);
        data.Write("more.conf", "include \"gone.conf\"");
        var gone = await other.HhsAsync("list", "--config", config);
        Assert.Equal(2, gone.Code);
        Assert.Contains("gone.conf", gone.Errors);
    }
}

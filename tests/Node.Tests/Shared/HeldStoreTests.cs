using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Types.Record;

namespace Hhs.Node.Tests.Commands;

/// <summary>Stores that an app holds with a node of its own, and objects that lack something for good.</summary>
public sealed class HeldStoreTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task While_an_app_has_the_store_open_show_reads_a_copy_and_set_is_refused()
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
    public async Task Commands_that_need_a_running_node_fail_at_once_if_an_app_holds_the_store_and_suggest_backup()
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
    public async Task The_peers_command_in_the_folder_of_an_HhsPeer_points_to_HhsPeer_Connections()
    {
        using var data = new DataFolder();
        data.Write("store.hhs", "");
        Assert.Contains("HhsPeer.Connections", (await data.HhsAsync("peers")).Errors);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("show", "notes")]
    [InlineData("export", "notes")]
    [InlineData("query", "select * from notes")]
    public async Task An_encrypted_object_that_an_app_has_open_is_read_by_the_identity_of_the_app(string command, string argument)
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
    public async Task Show_creates_no_identity_file_in_the_folder_of_an_app_that_keeps_its_identity_elsewhere()
    {
        using DataFolder data = new(), keys = new();
        await using var app = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path, IdentityPath = Path.Combine(keys.Path, "key.json") });
        await (await app.MapAsync<Dictionary<string, string>>("todos")).PutAsync("1", new() { ["text"] = "bread" });
        var shown = await InProcess.RunAsync(["show", "todos", "--data", data.Path], TimeSpan.Zero, TestContext.Current.CancellationToken);
        Assert.Contains("bread", shown.Output);
        Assert.False(File.Exists(Path.Combine(data.Path, IdentityFile.Name)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Show_fails_at_once_for_an_object_whose_permissions_object_is_missing()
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
    public async Task Configuration_includes_are_read_from_the_same_folder_and_cyclic_or_missing_includes_are_reported()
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

using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

/// <summary>Deleting whole objects by <c>hhs drop --whole</c>.</summary>
public sealed class DropCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Dropping_what_may_be_the_last_copy_of_an_object_requires_the_lose_changes_option()
    {
        using var alice = new DataFolder();
        await alice.CreateSetAsync("s", "--element", "bread");
        Assert.Contains("--whole", (await alice.HhsAsync("drop", "s", "--lose-changes")).Errors);
        var refused = await alice.HhsAsync("drop", "s", "--whole");
        Assert.Equal(1, refused.Code);
        Assert.Contains("the last copy", refused.Errors);
        Assert.Equal(0, (await alice.HhsAsync("show", "s")).Code);

        var dropped = await alice.HhsAsync("drop", "s", "--whole", "--lose-changes");
        Assert.True(dropped.Code == 0, dropped.Errors);
        Assert.Equal(3, (await alice.HhsAsync("drop", "s", "--whole", "--lose-changes")).Code);
        Assert.Equal("", (await alice.HhsAsync("list", "--json")).Output);
        await alice.CreateSetAsync("s");   // the name is free
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_sync_command_reports_an_attachment_that_the_peer_has_not_fetched_and_the_drop_command_names_it_as_the_last_copy()
    {
        using DataFolder phone = new(), laptop = new();
        string id = await laptop.CreateSetAsync("album"), config = laptop.Write("small.conf", "hhs.attachments.fetch-max = 0");
        await using var serving = laptop.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json", "--config", config);
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string[] sync = ["join", id, "--name", "album", "--peer", address, "--until-synced", "--json"];
        Assert.Equal(0, (await phone.HhsAsync(sync)).Code);
        Assert.Equal(0, (await phone.HhsAsync("add", "album", "--file", phone.Write("wedding.mp4", "a video"))).Code);

        var synced = await phone.HhsAsync(sync);
        Assert.Equal((6, 1), (synced.Code, synced.Json[^1].GetProperty("attachments").GetProperty("onlyHere").GetInt32()));
        var refused = await phone.HhsAsync("drop", "album", "--whole");
        Assert.Equal(1, refused.Code);
        Assert.Contains("the last copy: wedding.mp4", refused.Errors);
        Assert.Equal(0, (await phone.HhsAsync("drop", "album", "--whole", "--lose-changes")).Code);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_running_node_drops_an_object_without_the_lose_changes_option_if_a_connected_peer_has_a_copy()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s", "--element", "bread");
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        await using var joined = bob.StartHere("join", id, "--peer", address, "--json");
        await joined.LineWithAsync("opened");
        while ((await alice.HhsAsync("drop", "s", "--whole")).Code != 0) { }   // bob says in a moment what he has
        Assert.Equal("", (await alice.HhsAsync("list", "--json")).Output);
        Assert.Contains("bread", (await bob.HhsAsync("show", id)).Output);
    }
}

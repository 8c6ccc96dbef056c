using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

/// <summary><c>hhs join --with-items</c>.</summary>
public sealed class JoinWithItemsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Joining_with_the_with_items_option_copies_the_local_log_into_the_joined_log_only_once()
    {
        using DataFolder ann = new(), bob = new();
        foreach (var (data, record) in new[] { (ann, "bread"), (bob, "eggs") })
        {
            Assert.Equal(0, (await data.HhsAsync("create", "log", "notes")).Code);
            Assert.Equal(0, (await data.HhsAsync("do", "notes", "append", record)).Code);
        }
        await using var serving = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        JsonElement shared = (await ann.HhsAsync("share", "notes", "--json")).Json[0];
        string[] join = ["join", $"https://app.example/#{shared.GetProperty("invitation").GetString()}", "--until-synced"];
        Assert.Contains("needs the --name", (await bob.HhsAsync([.. join, "--with-items"])).Errors);
        Assert.Contains("belongs to object", (await bob.HhsAsync([.. join, "--name", "notes"])).Errors);

        for (int run = 0; run < 2; run++)
        {
            var joined = await bob.HhsAsync([.. join, "--name", "notes", "--with-items"]);
            Assert.True(joined.Code == 0, joined.Errors);
        }
        string shown = (await bob.HhsAsync("show", "notes")).Output;
        Assert.Contains("bread", shown);
        Assert.Equal(2, shown.Split("eggs").Length);
    }
}

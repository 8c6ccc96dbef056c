namespace Hhs.Node.Tests.Demo;

[Trait("Category", "Long")]
public sealed class DemoTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Three_demo_nodes_converge_and_lose_no_acknowledged_write_although_one_is_killed()
    {
        var demo = await HhsProcess.RunAsync("demo", "--entries", "200", "--keep", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        var result = demo.Json[0];
        string folder = result.GetProperty("kept").GetString()!;
        try
        {
            Assert.True(result.GetProperty("good").GetBoolean());
            Assert.True(result.GetProperty("acknowledged").GetInt32() >= 600);
            Assert.Equal(0, result.GetProperty("missing").GetInt32());
            var nodes = result.GetProperty("nodes").EnumerateArray().ToList();
            Assert.Equal(3, nodes.Count);
            Assert.Single(nodes.Select(n => n.GetProperty("frontierHash").GetString()).Distinct());
            Assert.Single(nodes.Select(n => n.GetProperty("contentsHash").GetString()).Distinct());

            // The stores are what they say: opened again by another process, one has the same contents.
            string data = Path.Combine(folder, "node-2");
            string id = (await HhsProcess.RunAsync("list", "--data", data, "--json")).Json[0].GetProperty("id").GetString()!;
            var shown = (await HhsProcess.RunAsync("show", id, "--data", data, "--json")).Json[0];
            Assert.Equal(nodes[1].GetProperty("contentsHash").GetString(), shown.GetProperty("contentsHash").GetString());
            Assert.Equal(nodes[1].GetProperty("entries").GetInt32(), shown.GetProperty("entries").GetInt32());
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_demo_prints_at_most_twenty_lines_without_commands_or_hashes()
    {
        var demo = await HhsProcess.RunAsync("demo", "--entries", "30");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        Assert.InRange(demo.Output.Split('\n').Length, 10, 20);
        Assert.Contains("Verdict: all nodes agree", demo.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\$ |[A-Za-z0-9+/]{43}=", demo.Output);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task In_the_permissions_demo_writes_concurrent_with_a_revocation_are_ignored_on_every_node()
    {
        var demo = await HhsProcess.RunAsync("demo", "permissions", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        var result = demo.Json[0];
        Assert.Contains("capability 'write'", result.GetProperty("refused").GetString(), StringComparison.Ordinal);
        var nodes = result.GetProperty("nodes").EnumerateArray().ToList();
        Assert.Equal(3, nodes.Count);
        Assert.Single(nodes.Select(n => n.GetProperty("frontierHash").GetString()).Distinct());
        Assert.All(nodes, node => Assert.Equal(
            [("1", true), ("2", true), ("3", false), ("4", false), ("5", true)],
            node.GetProperty("records").EnumerateArray().Select(r => (r.GetProperty("text").GetString()![..1], r.GetProperty("counts").GetBoolean()))));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task In_the_swarm_demo_no_change_is_missing_after_a_partition_and_a_killed_node()
    {
        var demo = await HhsProcess.RunAsync("demo", "swarm", "--nodes", "6", "--objects", "6", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        var result = demo.Json[0];
        Assert.Equal(0, result.GetProperty("missing").GetInt32());
        Assert.Equal(1, result.GetProperty("killed").GetInt32());
        Assert.Contains(result.GetProperty("spread").EnumerateArray(), row => row.GetProperty("of").GetString() == "hosted by all");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task In_the_archive_demo_a_partial_copy_that_was_edited_offline_converges_with_the_full_copies()
    {
        var demo = await HhsProcess.RunAsync("demo", "archive", "--entries", "3000", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        var result = demo.Json[0];
        var taken = result.GetProperty("taken").EnumerateArray().ToList();
        Assert.Equal([1, 30, 3022], taken.Select(t => t.GetProperty("held").GetInt32()));   // the whole has the create entry, and 21 changes of the archive
        Assert.Equal([false, false, true], taken.Select(t => t.GetProperty("isWhole").GetBoolean()));
        Assert.True(taken[1].GetProperty("bytes").GetInt64() < taken[2].GetProperty("bytes").GetInt64() / 2);
        var cards = result.GetProperty("cards").EnumerateArray().ToList();
        Assert.Equal(["archive", "phone", "copy"], cards.Select(c => c.GetProperty("node").GetString()));
        Assert.All(cards, c => Assert.Equal(32, c.GetProperty("found").GetInt32()));
        Assert.Single(cards.Select(c => c.GetProperty("hash").GetString()).Distinct());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Ctrl_C_ends_the_demo_with_all_its_processes_and_leaves_nothing_behind()
    {
        Platform.NeedsUnix("signals");
        using var temp = new DataFolder();
        await using var demo = HhsProcess.StartWith(("TMPDIR", temp.Path), "demo", "--entries", "100000", "--verbose");
        await demo.LineWithAsync("node 1$ hhs create set items");
        await demo.LineWithAsync("node 1$ hhs add items --stdin");
        Assert.NotEmpty(Directory.GetDirectories(temp.Path, "hhs-demo-*"));
        if (OperatingSystem.IsLinux()) Assert.Equal(3, ProcessesNaming(temp.Path));
        demo.Signal("INT");
        Assert.Equal(130, await demo.EndAsync());
        Assert.Empty(Directory.GetDirectories(temp.Path, "hhs-demo-*"));
        if (OperatingSystem.IsLinux()) Assert.Equal(0, ProcessesNaming(temp.Path));
    }

    private static int ProcessesNaming(string folder) => Directory.GetDirectories("/proc").Count(process =>
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline")).Contains(folder, StringComparison.Ordinal);
        }
        catch (Exception none) when (none is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    });
}

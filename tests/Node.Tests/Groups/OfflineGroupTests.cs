using Hhs.Actors.Node;

namespace Hhs.Node.Tests.Groups;

/// <summary>The commands on the folder of a founder who has no peer.</summary>
public sealed class OfflineGroupTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_founder_without_a_relay_seals_her_own_writes_and_each_reading_command_shows_them()
    {
        using var ann = new DataFolder();
        string id = await ann.FoundAsync();
        string entry = await ann.BookAsync("a1", "Ann");

        Assert.Equal(("live", true), await ann.FateAsync(entry[..8]));
        var status = await ann.StatusAsync();
        Assert.Equal(("own", 0, 0), (status.Text("right"), status.GetProperty("unsent").GetInt32(), status.GetProperty("unsealed").GetInt32()));
        Assert.Contains("this device", await ann.SaysAsync(0, "group", "status", "club"), StringComparison.Ordinal);
        Assert.True((await ann.JsonAsync("show", "club"))[0].GetProperty("items")[0].GetProperty("final").GetBoolean());
        var listed = Assert.Single(await ann.JsonAsync("list"));
        Assert.Equal((id, true), (listed.Text("id"), listed.GetProperty("private").GetBoolean()));
        Assert.Equal("own", Assert.Single(await ann.JsonAsync("members", "club")).Text("right"));
        Assert.Contains("a1,Ann", await ann.SaysAsync(0, "export", "club", "--map", "Seats"), StringComparison.Ordinal);
        string log = await ann.SaysAsync(0, "log", "club");
        Assert.All((string[])["create", entry, "Ann"], text => Assert.Contains(text, log, StringComparison.Ordinal));

        await ann.SaysAsync(ExitCode.Refused, "tx", "club", "--require", "Seats absent a1", "--do", "Seats delete a1");
        await ann.SaysAsync(0, "rules", "club", "--set", ann.Write("new.json", Club.Rules.Replace("Ask a", "Call a", StringComparison.Ordinal)));
        Assert.Contains("Call a manager.", await ann.SaysAsync(0, "rules", "club"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_group_of_format_1_keeps_its_items_and_takes_newer_rules_after_its_owner_has_raised_the_format()
    {
        using var ann = new DataFolder();
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = ann.Path, Introduce = false }))
            await FirstFormatGroup.FoundAsync(node, "club", Club.Rules, node.KeyId);
        await ann.BookAsync("a1", "Ann");
        string rules = ann.Write("new.json", Club.Rules.Replace("\"string\"", "\"string\", \"until\": \"time?\"", StringComparison.Ordinal));
        Assert.Contains("'hhs group raise-format club'", await ann.SaysAsync(0, "group", "status", "club"), StringComparison.Ordinal);
        Assert.Contains("raise its format", await ann.SaysAsync(ExitCode.Refused, "rules", "club", "--set", rules), StringComparison.Ordinal);

        Assert.Contains("has format 2", await ann.SaysAsync(0, "group", "raise-format", "club"), StringComparison.Ordinal);

        Assert.Contains("has format 2", await ann.SaysAsync(0, "group", "raise-format", "club"), StringComparison.Ordinal);
        Assert.DoesNotContain("raise-format", await ann.SaysAsync(0, "group", "status", "club"), StringComparison.Ordinal);
        await ann.SaysAsync(0, "rules", "club", "--set", rules);
        Assert.Equal(("live", true), await ann.FateAsync(await ann.BookAsync("a2", "Bob")));
        Assert.Matches("(?s)Ann.*Bob", await ann.SaysAsync(0, "show", "club"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_does_not_apply_to_a_group_names_the_one_that_does()
    {
        using var ann = new DataFolder();
        await ann.FoundAsync();
        string entry = await ann.BookAsync("a1", "Ann"), file = Path.Combine(ann.Path, "out");
        (string[] Command, string Advice)[] cases =
        [
            (["seal", "club"], "'hhs sync GROUP'"),
            (["members", "club", "undo"], "'hhs members GROUP remove KEYID'"),
            (["undo", "club", "--to", entry], "'hhs history'"),
            (["claim", "club"], "full copy"),
            (["tables", "add", "club", "--to", file], "'hhs query --group GROUP SQL'"),
            (["show", "club", "--at", entry], "Leave out --at"),
            (["log", "club", "--graph"], "Leave out --graph"),
            (["add", "club", "milk"], "'hhs tx'"),
        ];

        foreach (var (command, advice) in cases) Assert.Contains(advice, await ann.SaysAsync(ExitCode.BadInput, command), StringComparison.Ordinal);
        Assert.Contains("back up the whole store", await ann.SaysAsync(ExitCode.Refused, "export", "club", "--archive", file), StringComparison.Ordinal);
        Assert.False(File.Exists(file));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Creating_a_group_needs_rules_a_valid_sealer_and_a_free_name()
    {
        using var ann = new DataFolder();
        string rules = ann.Write("rules.json", Club.Rules);
        await ann.CreateSetAsync("shopping");

        Assert.Contains("--rules", await ann.SaysAsync(ExitCode.BadInput, "create", "group", "club"), StringComparison.Ordinal);
        await ann.SaysAsync(ExitCode.BadInput, "create", "group", "club", "--rules", rules, "--sealer", "ws://127.0.0.1:1");
        await ann.SaysAsync(ExitCode.Refused, "create", "group", "shopping", "--rules", rules);
        Assert.Contains("is for a group", await ann.SaysAsync(ExitCode.BadInput, "group", "status", "shopping"), StringComparison.Ordinal);
        Assert.Single(await ann.JsonAsync("list"));
    }
}

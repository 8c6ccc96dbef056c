namespace Hhs.Node.Tests.Commands;

/// <summary>What people call objects.</summary>
public sealed class ObjectNamesTests
{
    [Theory]
    [InlineData("Caf\u00e9", "Cafe\u0301")]
    [InlineData("Cafe\u0301", "Caf\u00e9")]
    [InlineData("Vi\u1ec7t \ud55c", "Vie\u0323\u0302t \u1112\u1161\u11ab")]
    public async Task A_name_is_found_however_its_accents_were_typed(string named, string asked)
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync(named);
        var added = await data.HhsAsync("add", asked, "bread");
        Assert.True(added.Code == 0, added.Errors);
        var taken = await data.HhsAsync("create", "set", asked);
        Assert.Equal(ExitCode.Refused, taken.Code);
        Assert.Contains(id, taken.Errors, StringComparison.Ordinal);

        Assert.Equal(0, (await data.HhsAsync("create", "space", "shop")).Code);
        Assert.Equal(0, (await data.HhsAsync("member", "shop", named, "counter")).Code);
        var sold = await data.HhsAsync("tx", "shop", "--do", $"{asked} add 1");
        Assert.True(sold.Code == 0, sold.Errors);
    }

    [Theory]
    [InlineData("shopping list", " shopping\u00a0list ")]
    [InlineData("\u200fשלום\u200e", "שלום")]
    [InlineData("\U0001f469\u200d\U0001f33e", "\u2066\U0001f469\u200d\U0001f33e\u2069")]
    public async Task Names_that_differ_only_in_invisible_characters_refer_to_the_same_object(string named, string asked)
    {
        using var data = new DataFolder();
        await data.CreateSetAsync(named);
        foreach (string name in (string[])[named, asked])
        {
            var added = await data.HhsAsync("add", name, "bread");
            Assert.True(added.Code == 0, added.Errors);
            Assert.Equal(ExitCode.Refused, (await data.HhsAsync("create", "set", name)).Code);
        }
        Assert.Equal(ExitCode.BadInput, (await data.HhsAsync("create", "set", " \u200b")).Code);
    }

    [Fact]
    public async Task Invisible_characters_around_ids_and_keys_are_ignored()
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync("list"), key = $"{new string('A', 43)}=";
        foreach (string[] command in (string[][])[["add", $"\u200b{id}\u200b", "bread"], ["show", $"\u2060{id[..8]}"], ["offer", "list", $"{key}\u200b"], ["block", $"\ufeff{key}"], ["share", id, "--peer", $"\u200b{key}@ws://127.0.0.1:4000\u200b"]])
        {
            var done = await data.HhsAsync(command);
            Assert.True(done.Code == 0, done.Errors);
        }
    }

    [Fact]
    public async Task Rename_replaces_the_name_of_an_object_and_refuses_a_name_that_is_taken()
    {
        using var data = new DataFolder();
        string id = await data.CreateSetAsync("shoping");
        await data.CreateSetAsync("taken");
        await RenameAsync("shoping", "shopping");
        Assert.Equal("shopping", await NamesAsync());
        await RenameAsync(id[..8], "Caf\u00e9");
        Assert.Equal("Caf\u00e9", await NamesAsync());
        await RenameAsync("Cafe\u0301", "Caf\u00e9");   // looks the same
        Assert.Equal("Caf\u00e9", await NamesAsync());
        var refused = await data.HhsAsync("rename", "Caf\u00e9", "taken");
        Assert.Equal((ExitCode.Refused, "Caf\u00e9"), (refused.Code, await NamesAsync()));
        Assert.Equal(ExitCode.NotFound, (await data.HhsAsync("rename", "shopping", "again")).Code);

        async Task RenameAsync(string from, string to)
        {
            var renamed = await data.HhsAsync("rename", from, to);
            Assert.True(renamed.Code == 0, renamed.Errors);
        }

        async Task<string> NamesAsync()
        {
            var listed = (await data.HhsAsync("list", "--json")).Json.Single(o => o.GetProperty("id").GetString() == id);
            return string.Join(", ", listed.GetProperty("names").EnumerateArray());
        }
    }
}

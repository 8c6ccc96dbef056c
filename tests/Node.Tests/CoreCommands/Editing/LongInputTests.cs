namespace Hhs.Node.Tests.Commands;

/// <summary>More than one operation holds, and what is told of it when it is stopped.</summary>
[Trait("Category", "Long")]
public sealed class LongInputTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_long_text_is_inserted_in_several_entries_without_splitting_a_character()
    {
        using var data = new DataFolder();
        string text = new string('a', 65_535) + "😀" + new string('b', 70_000);
        await TypeCommandsTests.Do(data, "create", "text", "novel");
        await TypeCommandsTests.Do(data, "insert", "novel", "0", "<>");
        await TypeCommandsTests.Do(data, "insert", "novel", "1", text);
        Assert.Equal($"<{text}>", await TextAsync(data));
        Assert.Equal(5, (await data.HhsAsync("log", "novel", "--json")).Json.Count);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Insert_takes_all_of_a_long_standard_input_into_a_text_or_list(bool served)
    {
        using var data = new DataFolder();
        string text = "\"--json\"\n" + string.Concat(Enumerable.Range(0, 20_000).Select(i => $"line = {i}:\n"));
        await TypeCommandsTests.Do(data, "create", "text", "novel");
        await TypeCommandsTests.Do(data, "create", "list", "lines");
        await using var serving = served ? await ServeAsync(data) : null;
        await InsertAsync(data, "novel", text);
        Assert.Equal(text, await TextAsync(data));
        await InsertAsync(data, "lines", text);
        Assert.Equal(20_001, (await data.HhsAsync("show", "lines", "--json")).Json[0].GetProperty("items").GetArrayLength());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Blank_input_lines_are_skipped_for_a_set_and_kept_for_a_log()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("list");
        await TypeCommandsTests.Do(data, "create", "log", "diary");
        foreach (string name in (string[])["list", "diary"])
        {
            await using var adding = data.Start("add", name, "--stdin");
            await adding.Input.WriteAsync("one\r\n\r\ntwo\r\n\r\n");
            adding.Input.Close();
            Assert.True(await adding.EndAsync() == 0, adding.Errors);
        }
        Assert.Equal(2, (await TypeCommandsTests.Show(data, "list")).GetProperty("elements").GetArrayLength());
        Assert.Equal(4, (await TypeCommandsTests.Show(data, "diary")).GetProperty("records").GetArrayLength());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_interrupted_import_reports_the_number_of_stored_lines(bool served)
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var serving = served ? await ServeAsync(data) : null;
        await using var adding = data.Start("add", "s", "--stdin");
        await adding.Input.WriteLineAsync("one\ntwo");
        await adding.LineWithAsync("added two");
        adding.Signal("INT");
        Assert.Equal(130, await adding.EndAsync());
        Assert.Contains("Stored before that: 2, the last of them two", adding.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_remove_that_is_refused_halfway_lists_exactly_the_removed_elements()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s", "--element", "a", "--element", "b", "--element", "c");
        var outcome = await data.HhsAsync("remove", "s", "a", "not there", "b", "c", "--json");
        Assert.Equal(1, outcome.Code);
        Assert.Contains("not removed: not there", outcome.Errors, StringComparison.Ordinal);
        var removed = outcome.Json.Select(line => line.GetProperty("removed").GetString());
        Assert.Equal(["a", "b", "c"], removed.Concat((await TypeCommandsTests.Show(data, "s")).GetProperty("elements").EnumerateArray().Select(e => e.GetProperty("element").GetString())).Order(StringComparer.Ordinal));
    }

    private static async Task<string?> TextAsync(DataFolder data) => (await TypeCommandsTests.Show(data, "novel")).GetProperty("text").GetString();

    private static async Task InsertAsync(DataFolder data, string name, string text)
    {
        await using var inserting = data.Start("insert", name, "-1", "--stdin");
        await inserting.Input.WriteAsync(text);
        inserting.Input.Close();
        Assert.True(await inserting.EndAsync() == 0, inserting.Errors);
    }

    private static async Task<HhsProcess> ServeAsync(DataFolder data)
    {
        var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await serving.LineWithAsync("listening");
        return serving;
    }
}

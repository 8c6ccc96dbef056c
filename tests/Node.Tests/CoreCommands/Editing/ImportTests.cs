using System.Text.RegularExpressions;

namespace Hhs.Node.Tests.Commands;

/// <summary>An import that was stopped is taken up again, and nothing of it is there twice.</summary>
[Trait("Category", "Long")]
public sealed partial class ImportTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Release")]
    public async Task An_interrupted_import_prints_the_name_that_resumes_it_without_duplicates(bool served)
    {
        using var data = new DataFolder();
        await TypeCommandsTests.Do(data, "create", "log", "diary");
        await using var serving = served ? await ServeAsync(data) : null;
        await using var adding = data.Start("add", "diary", "--stdin");
        await adding.Input.WriteLineAsync("one\ntwo\ntwo");
        for (int i = 0; i < 3; i++) await adding.LineWithAsync("added");
        adding.Signal("INT");
        Assert.Equal(130, await adding.EndAsync());
        string name = NameOfImport().Match(adding.Errors).Groups[1].Value;
        Assert.Equal(4, (await AddAsync(data, name, "one\ntwo\ntwo\nthree\n")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Equal(["one", "two", "two", "three"], await RecordsAsync(data));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_named_import_resumes_after_a_crash_without_duplicates(bool served)
    {
        using var data = new DataFolder();
        string[] lines = [.. Enumerable.Range(0, 3_000).Select(i => $"line {i / 2}")];   // each twice
        await TypeCommandsTests.Do(data, "create", "log", "diary");
        await using (var serving = served ? await ServeAsync(data) : null)
        {
            await using var adding = data.Start("add", "diary", "--stdin", "--import", "March 3");
            await adding.Input.WriteAsync(string.Join('\n', lines[..2_000]));
            await adding.Input.FlushAsync(TestContext.Current.CancellationToken);
            await adding.LineWithAsync("added line 100");
            (serving ?? adding).Kill();   // with some stored that nobody was told of
            await adding.Output.ReadToEndAsync(TestContext.Current.CancellationToken);   // the answers before that can be more than a pipe holds
            Assert.NotEqual(0, await adding.EndAsync());
        }
        await AddAsync(data, "March 3", string.Join('\n', lines));
        Assert.Equal(lines.Order(StringComparer.Ordinal), (await RecordsAsync(data)).Order(StringComparer.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Repeating_a_named_import_into_a_nested_object_adds_nothing()
    {
        using var data = new DataFolder();
        await TypeCommandsTests.Do(data, "create", "record", "page");
        string log = (await data.HhsAsync("add", "page", "notes=log", "--json")).Json[0].GetProperty("entry").GetString()!;
        for (int run = 0; run < 2; run++) await TypeCommandsTests.Do(data, "add", "page", "--child", log, "one", "two", "--import", "March");
        Assert.Equal(2, (await TypeCommandsTests.Show(data, "page", "--child", log)).GetProperty("records").GetArrayLength());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Repeating_add_remove_or_insert_with_the_same_import_name_writes_nothing_new()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        foreach (string kind in (string[])["list", "text", "record"]) await TypeCommandsTests.Do(data, "create", kind, kind);
        for (int run = 0; run < 2; run++)
        {
            await TypeCommandsTests.Do(data, "add", "s", "a", "b", "--import", "x");
            await TypeCommandsTests.Do(data, "remove", "s", "a", "--import", "x");
            await TypeCommandsTests.Do(data, "add", "record", "visits=counter", "--import", "x");
            await TypeCommandsTests.Do(data, "insert", "list", "0", "a", "b", "--import", "x");
            await TypeCommandsTests.Do(data, "insert", "text", "0", new string('a', 70_000), "--import", "x");
        }
        Assert.Equal((4, 2, 2, 3), (await EntriesAsync("s"), await EntriesAsync("record"), await EntriesAsync("list"), await EntriesAsync("text")));

        async Task<int> EntriesAsync(string name) => (await data.HhsAsync("log", name, "--json")).Json.Count;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_set_that_is_compatible_with_the_TypeScript_version_refuses_named_imports()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s", "--for-originals");
        var refused = await data.HhsAsync("add", "s", "a", "--import", "x");
        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.Contains("leave --import out", refused.Errors, StringComparison.Ordinal);
    }

    private static async Task<string> AddAsync(DataFolder data, string name, string input)
    {
        await using var adding = data.Start("add", "diary", "--stdin", "--import", name);
        var feeding = adding.Input.WriteAsync(input).ContinueWith(_ => adding.Input.Close(), TaskScheduler.Default);
        string output = await adding.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        await feeding;
        Assert.True(await adding.EndAsync() == 0, adding.Errors);
        return output;
    }

    private static async Task<IReadOnlyList<string?>> RecordsAsync(DataFolder data) =>
        [.. (await TypeCommandsTests.Show(data, "diary")).GetProperty("records").EnumerateArray().Select(record => record.GetProperty("value").GetString())];

    private static async Task<HhsProcess> ServeAsync(DataFolder data)
    {
        var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await serving.LineWithAsync("listening");
        return serving;
    }

    [GeneratedRegex(@"repeat the command with --import (\w+)")]
    private static partial Regex NameOfImport();
}

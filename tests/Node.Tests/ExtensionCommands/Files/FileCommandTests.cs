using System.Text.Json;

namespace Hhs.Node.Tests.Commands.Files;

/// <summary><c>hhs import</c> and <c>hhs export</c>, by themselves and through a node that has the store.</summary>
[Trait("Category", "Long")]
public sealed class FileCommandTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_imported_CSV_table_is_exported_with_the_same_rows_and_a_repeated_import_changes_only_edited_rows(bool served)
    {
        using var data = new DataFolder();
        await data.HhsAsync("create", "log", "cash");
        await using var serving = served ? await ServeAsync(data) : null;
        string file = data.Write("people.csv", "id;name;price\n1;Ann;1,5\n2;Bob;2,25\n");
        Assert.Equal((2, 0, 0), await ImportAsync(data, file));
        Assert.Equal((0, 0, 2), await ImportAsync(data, file));
        data.Write("people.csv", "id;name;price\n1;Ann;1,5\n2;Bob;3,25\n");
        Assert.Equal((0, 1, 1), await ImportAsync(data, file));
        Assert.Equal("id,name,price\n1,Ann,1.5\n2,Bob,3.25\n", (await RunAsync(data, "export", "people")).ReplaceLineEndings("\n"));
        string copy = Path.Combine(data.Path, "copy.json");
        await RunAsync(data, "export", "people", "--to", copy);
        Assert.Equal((0, 0, 2), await ImportAsync(data, copy, "--into", "people"));
        Assert.Equal("id,name,price\n1,Ann,1.5\n2,Bob,3.25\n", (await RunAsync(data, "export", "people", "--to", "-")).ReplaceLineEndings("\n"));
        Assert.Equal((2, 0, 0), await ImportAsync(data, file, "--into", "cash"));
        Assert.Contains("2    2   Bob   3.25", await RunAsync(data, "show", "people"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_imports_into_one_name_create_one_map()
    {
        using var data = new DataFolder();
        await using var serving = await ServeAsync(data);
        string file = data.Write("people.csv", "id,name\n1,Ann\n2,Bob\n");
        for (int i = 0; i < 5; i++) await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => ImportAsync(data, file, "--into", $"people {i}")));
        Assert.Equal(5, (await RunAsync(data, "list", "--json")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Export_and_backup_into_a_missing_folder_fail_and_name_the_folder()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("list");
        string folder = Path.Combine(data.Path, "none"), file = Path.Combine(folder, "list.csv");
        foreach (string[] command in (string[][])[["export", "list", "--to", file], ["export", "list", "--archive", file], ["backup", file]])
        {
            var refused = await data.HhsAsync(command);
            Assert.Equal((ExitCode.NotFound, true), (refused.Code, refused.Errors.Contains($"there is no folder {folder}: make it first", StringComparison.Ordinal)));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Importing_a_file_whose_name_is_longer_than_an_object_id_creates_a_map_of_that_name()
    {
        using var data = new DataFolder();
        const string Name = "Answers to the survey about the summer festival of 2026";
        for (int i = 0; i < 2; i++) await RunAsync(data, "import", data.Write($"{Name}.csv", "id,answer\n1,yes\n"));
        Assert.Equal("id,answer\n1,yes\n", (await RunAsync(data, "export", Name)).ReplaceLineEndings("\n"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Exporting_an_archive_to_standard_output_is_refused()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("list");
        var refused = await data.HhsAsync("export", "list", "--archive", "-");
        Assert.Equal((ExitCode.BadInput, true), (refused.Code, refused.Errors.Contains("name a file", StringComparison.Ordinal)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Show_prints_the_items_of_a_list_that_an_app_created_in_list_order()
    {
        using var data = new DataFolder();
        await using (var node = await Actors.Node.HhsNode.StartAsync(new() { DataDirectory = data.Path }))
        {
            var steps = await node.ListAsync<Dictionary<string, string>>("recipe");
            await steps.AddAsync(new() { ["step"] = "mix" });
            await steps.AddAsync(new() { ["step"] = "bake" });
            await steps.InsertAsync(1, new() { ["step"] = "knead" });
        }
        Assert.Matches(@"(?s)key +step.*mix.*knead.*bake.*3 items", await RunAsync(data, "show", "recipe"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("-", false)]
    [InlineData("-", true)]
    [InlineData("/dev/stdin", true)]
    [Trait("Category", "Release")]
    public async Task Import_reads_standard_input_and_deletes_only_its_own_leftover_temporary_files(string name, bool served)
    {
        if (name != "-") Platform.NeedsUnix(name);
        using var data = new DataFolder();
        await data.CreateSetAsync("list");
        await using var serving = served ? await ServeAsync(data) : null;
        // Of an import that was killed; and no folder for temporary files is there.
        string left = data.Write($"hhs-input-{new string('a', 32)}", "element\n");
        string[] own = [data.Write("hhs-input-notes", "mine"), data.Write("input-december.csv", "mine")];
        await using var importing = HhsProcess.StartWith(("TMPDIR", Path.Combine(data.Path, "none")), "import", name, "--into", "list", "--json", "--data", data.Path);
        await importing.Input.WriteAsync("element\nmilk\nbread\n");
        importing.Input.Close();
        string told = await importing.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.True(await importing.EndAsync() == 0, importing.Errors);
        Assert.Equal(2, JsonDocument.Parse(told).RootElement.GetProperty("added").GetInt32());
        Assert.False(File.Exists(left));
        Assert.Equal(own, Directory.GetFiles(data.Path, "*input-*").Order(StringComparer.Ordinal));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Release")]
    public async Task An_interrupted_import_reports_the_stored_rows_and_can_be_resumed(bool served)
    {
        using var data = new DataFolder();
        await using var serving = served ? await ServeAsync(data) : null;
        // One that was done before the signal came says nothing: the next one takes longer.
        int rows = Rows / 2, code;
        string log, file, errors;
        do
        {
            rows *= 2;
            (log, file) = ($"log {rows}", data.Write("many.csv", $"a,b\n{string.Join('\n', Enumerable.Range(0, rows).Select(i => $"{i},x"))}\n"));
            await data.HhsAsync("create", "log", log);
            await using var importing = data.Start("import", file, "--into", log, "--caller-terminal");
            await importing.ErrorWithAsync("rows");
            importing.Signal("INT");
            (code, errors) = (await importing.EndAsync(), importing.Errors);
        }
        while (code == ExitCode.Ok);
        Assert.Equal(ExitCode.Interrupted, code);
        Assert.Matches(@"interrupted\. Stored before that: \d+ records?(, up to line \d+)?\. To resume", errors);
        var (added, _, unchanged) = await ImportAsync(data, file, "--into", log);
        Assert.Equal(rows, added + unchanged);
    }

    [Theory]
    [InlineData("name,town\nAnn,Rome\n", "add --key name, or --key town")]
    [InlineData("id,First name,\n1,01/02/2024,\n", "add --dates day-first, or --dates month-first")]
    [InlineData("id;km\n1;1.234\n", "add --decimal point, or --decimal comma")]
    [InlineData("1;2\n3;4\n", "add --header 0 if there are none")]
    public async Task An_ambiguous_CSV_file_creates_no_object_and_the_error_names_the_option_to_add(string text, string told)
    {
        using var data = new DataFolder();
        var refused = await data.HhsAsync("import", data.Write("a.csv", text));
        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.Contains(told, refused.Errors, StringComparison.Ordinal);
        Assert.Empty((await data.HhsAsync("list", "--json")).Json);
    }

    [Fact]
    public async Task Import_reports_rejected_lines_and_exits_with_a_failure_code()
    {
        using var data = new DataFolder();
        string file = data.Write("a.csv", "id,name\n1,Ann\n,Bob\n1,Cid\n");
        var dry = await data.HhsAsync("import", file, "--dry-run");
        Assert.Contains("1 item would be added", dry.Output, StringComparison.Ordinal);
        var done = await data.HhsAsync("import", file);
        Assert.Equal(ExitCode.Failed, done.Code);
        Assert.Contains("line 3 is not imported: 'id' is empty", done.Errors, StringComparison.Ordinal);
        Assert.Contains("a: 1 item added, 0 changed, 0 unchanged, 2 not imported", done.Output, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_archive_carries_objects_with_their_names_to_another_store(bool served)
    {
        using DataFolder ann = new(), bob = new();
        string id = await ann.CreateSetAsync("list");
        await ann.HhsAsync("add", "list", "milk", "bread");
        await bob.CreateSetAsync("other");
        await using var serving = served ? await ServeAsync(bob) : null;
        string file = Path.Combine(ann.Path, "list.hhs");
        await RunAsync(ann, "export", "list", "--archive", file);
        await RunAsync(bob, "import", file);
        Assert.Contains("milk", await RunAsync(bob, "show", "list"), StringComparison.Ordinal);
        byte[] whole = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        await File.WriteAllBytesAsync(file, whole[..(whole.Length / 2)], TestContext.Current.CancellationToken);
        var cut = await ann.HhsAsync("import", file);
        Assert.Equal(ExitCode.Failed, cut.Code);
        Assert.Contains("The listed entries are stored", cut.Errors, StringComparison.Ordinal);
        Assert.Contains("leave --into out", (await bob.HhsAsync("import", file, "--into", "x")).Errors, StringComparison.Ordinal);
        Assert.Equal(id, (await bob.HhsAsync("show", "list", "--json")).Json[0].GetProperty("id").GetString());
    }

    private static async Task<(int Added, int Changed, int Unchanged)> ImportAsync(DataFolder data, string file, params string[] options)
    {
        var told = JsonDocument.Parse(await RunAsync(data, ["import", file, "--json", .. options])).RootElement;
        return (told.GetProperty("added").GetInt32(), told.GetProperty("changed").GetInt32(), told.GetProperty("unchanged").GetInt32());
    }

    private static async Task<string> RunAsync(DataFolder data, params string[] arguments)
    {
        var done = await data.HhsAsync(arguments);
        Assert.True(done.Code == 0, done.Errors);
        return done.Output;
    }

    private static async Task<HhsProcess> ServeAsync(DataFolder data)
    {
        var serving = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await serving.LineWithAsync("listening");
        return serving;
    }

    private const int Rows = 20_000;
}

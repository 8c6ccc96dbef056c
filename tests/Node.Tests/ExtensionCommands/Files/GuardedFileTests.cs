using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Files;

/// <summary>No command writes over the files of a node, by whatever name.</summary>
public sealed class GuardedFileTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Commands_beside_a_running_node_refuse_to_overwrite_the_files_of_that_node_or_of_another_node()
    {
        using DataFolder ann = new(), bob = new();
        await ann.CreateSetAsync("s", "--element", "bread");
        await bob.CreateSetAsync("other");
        var before = Contents(bob);
        await using var serving = await ServeAsync(ann);
        string[] names = ["store.db", "store.db-wal", "store.db-shm", "store.db-journal", "store.db.lock", "identity.json", "recovery.key", "control.sock"];
        foreach (string path in names.SelectMany(name => (string[])[Path.Combine(ann.Path, name), Path.Combine(bob.Path, name)]))
        {
            await RefusedAsync(ann, path);
            Assert.Equal(ExitCode.BadInput, (await ann.HhsAsync("backup", path)).Code);
        }
        await RefusedAsync(ann, Path.GetRelativePath(Environment.CurrentDirectory, ann.Store));
        await Fails(ann, ExitCode.BadInput, "is the store of a node", "import", ann.Store, "--into", "s");
        await Fails(ann, ExitCode.BadInput, "is the identity of a node", "import", Path.Combine(ann.Path, "identity.json"), "--into", "s");

        Assert.Equal(before, Contents(bob));
        await Do(ann, "add", "s", "milk");
        Assert.Equal(2, (await Show(ann, "s")).GetProperty("elements").GetArrayLength());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Commands_refuse_to_write_through_links_to_the_files_of_a_node()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "links take a privilege there");
        using DataFolder ann = new(), links = new();
        await ann.CreateSetAsync("s");
        await using var serving = await ServeAsync(ann);
        string deep = Directory.CreateDirectory(At("a/b")).FullName;
        File.CreateSymbolicLink(At("soft"), ann.Store);
        File.CreateSymbolicLink(At("dangling"), Path.Combine(ann.Path, "recovery.key"));
        Directory.CreateSymbolicLink(At("folder"), ann.Path);
        // By its text, this one leads one folder too high.
        Directory.CreateSymbolicLink(At("short"), deep);
        File.CreateSymbolicLink(Path.Combine(deep, "up"), "../../folder/store.db-journal");
        foreach (string name in (string[])["store.db", "identity.json"]) File.CreateHardLink(At($"hard-{name}"), Path.Combine(ann.Path, name));
        foreach (string name in (string[])["soft", "dangling", "folder/store.db-wal", "short/up", "hard-store.db", "hard-identity.json"])
            await RefusedAsync(ann, At(name));

        File.CreateSymbolicLink(At("circle"), At("circle"));
        await Fails(ann, ExitCode.Store, "circle", "export", "s", "--to", At("circle"));

        string At(string name) => Path.Combine(links.Path, name);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Export_overwrites_ordinary_files_but_not_SQLite_databases_or_part_files_of_other_programs()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s", "--element", "bread");
        await using var serving = await ServeAsync(data);
        string backup = data.Store + ".bak", tables = Path.Combine(data.Path, "shop.db"), csv = data.Write("out.csv", new string('x', 5000));
        string[] drafts = [data.Write("out.csv.part", "mine"), data.Write("store.db.bak.part", "mine")];
        await Do(data, "backup", backup);
        await Do(data, "tables", "add", "s", "--to", tables);
        await Do(data, "export", "s", "--to", csv);
        await Do(data, "export", "s", "--to", Path.Combine(Directory.CreateDirectory(Path.Combine(data.Path, "out")).FullName, "identity.json"));

        Assert.Contains("bread", File.ReadAllText(csv), StringComparison.Ordinal);
        Assert.Equal(drafts, Directory.GetFiles(data.Path, "*.part").Order(StringComparer.Ordinal));
        Assert.All(drafts, draft => Assert.Equal("mine", File.ReadAllText(draft)));
        await RefusedAsync(data, backup);
        await Fails(data, ExitCode.BadInput, "is a SQLite database", "export", "s", "--to", tables);
        await Fails(data, ExitCode.BadInput, "is a part of the database", "export", "s", "--to", tables + "-wal");
    }

    private static async Task RefusedAsync(DataFolder data, string path)
    {
        foreach (string[] command in (string[][])[["export", "s", "--format", "csv", "--to"], ["export", "s", "--archive"], ["tables", "add", "s", "--to"]])
        {
            // 'hhs tables' refuses a .json file by its ending.
            string says = command[0] == "tables" && path.EndsWith(".json", StringComparison.Ordinal) ? "SQLite file" : "name another file";
            await Fails(data, ExitCode.BadInput, says, [.. command, path]);
        }
    }

    private static async Task<InProcess.Ongoing> ServeAsync(DataFolder data)
    {
        var serving = data.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        return serving;
    }

    private static string[] Contents(DataFolder data) =>
        [.. Directory.GetFiles(data.Path).Order(StringComparer.Ordinal).Select(file => $"{file} {Convert.ToBase64String(File.ReadAllBytes(file))}")];
}

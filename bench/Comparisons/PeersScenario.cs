namespace Hhs.Bench.Peers;

/// <summary>What a log that everybody checks costs beside libraries that check less: the same data, in one run on one machine, by turns.</summary>
/// <remarks>
/// The libraries are npm packages of exact versions (package.json beside this file). Where they cannot be installed, our side is measured alone.
/// </remarks>
internal static class PeersScenario
{
    public static async Task<int> RunAsync(TextWriter output, params string[] rows)
    {
        if (rows is ["list"])
        {
            await output.WriteLineAsync(string.Join(' ', Rows.Keys));
            return 0;
        }
        if (rows.FirstOrDefault(r => !Rows.ContainsKey(r)) is { } unknown)
        {
            await output.WriteLineAsync($"no row '{unknown}': use some of {string.Join(", ", Rows.Keys)}, or none for all");
            return 2;
        }
        string? why = await Library.InstallAsync(output);
        if (why is not null) await output.WriteLineAsync($"ours alone, as the others cannot be run: {why}");
        var lines = new List<Comparison>();
        foreach (var (name, measure) in Rows.Where(r => rows.Length == 0 || rows.Contains(r.Key)))
        {
            string folder = Directory.CreateTempSubdirectory("hhs-bench-peers-").FullName;
            try
            {
                await output.WriteLineAsync($"measuring {name}");
                lines.AddRange(await measure(new Bench(folder, Others: why is null)));
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }
        Comparison.PrintTo(output, lines);
        return 0;
    }

    private static readonly OrderedDictionary<string, Func<Bench, Task<IEnumerable<Comparison>>>> Rows = new()
    {
        ["stored"] = TextRows.StoredAsync,
        ["keystroke"] = TextRows.KeystrokeAsync,
        ["load"] = TextRows.LoadAsync,
        ["wire"] = SyncRows.WireAsync,
        ["sync"] = SyncRows.SyncAsync,
        ["live"] = LiveRows.LiveAsync,
        ["idle"] = LiveRows.IdleAsync,
        ["cold-fetch"] = ColdRows.FetchAsync,
        ["cold-live"] = ColdRows.LiveAsync,
        ["cold-add"] = ColdRows.AddAsync,
        ["undo"] = HistoryRows.UndoAsync,
        ["rewind"] = HistoryRows.RewindAsync,
        ["history"] = HistoryRows.ReadAsync,
        ["key"] = EditorRows.KeyAsync,
        ["type"] = EditorRows.TypeAsync,
        ["steady"] = EditorRows.SteadyAsync,
        ["cursor"] = EditorRows.CursorAsync,
        ["crowd"] = CrowdRow.RunAsync,
        ["million"] = MillionRows.RunAsync,
    };
}

/// <summary>Where a row keeps its files, and whether the other libraries are there.</summary>
internal sealed record Bench(string Folder, bool Others)
{
    private int _folders;

    /// <summary>The libraries of these names, each in a process; none where they are not there.</summary>
    public IReadOnlyList<(string Name, Library Library)> Start(params string[] names) => Others ? [.. names.Select(n => (n, new Library(n)))] : [];

    /// <summary>The n-th small thing that is written, the same in all libraries; its digits do not compress.</summary>
    public static string Element(int i) => $"item {unchecked((uint)i * 2654435761):x8}";

    public string NewFolder() => Directory.CreateDirectory(Path.Combine(Folder, $"{++_folders}")).FullName;
}

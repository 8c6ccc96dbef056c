namespace Hhs.Bench.GroupAims;

/// <summary>The sizes, hosts and parts on the command line of <see cref="ContentsScenario"/>, and the ratios that follow from them.</summary>
internal sealed record ContentsOptions(int Items, int Characters, int Edits, int Writes, int Rounds, string[] Words)
{
    public string[] Hosts => Chosen(AllHosts);

    /// <summary>The ratios of each chosen part.</summary>
    public IEnumerable<WorkRatio[]> Parts => Chosen([.. AllParts.Keys]).Select(part => AllParts[part]);

    /// <summary>True if the app keeps tiered compilation. It then starts sooner, but its times vary more.</summary>
    public bool IsTiered => Words.Contains(TieredOption);

    /// <summary>Returns the reason why the scenario cannot run, or null.</summary>
    public string? FindError()
    {
        string[] known = [.. AllHosts, .. AllParts.Keys, TieredOption];
        if (Words.Except(known).FirstOrDefault() is { } unknown) return $"unknown '{unknown}': use {string.Join(", ", known)}";
        if (Items < 100 || Characters < 100) return "ITEMS and CHARACTERS must be at least 100";
        return Edits < 1 || Writes < 2 || Rounds < 1 ? "EDITS and ROUNDS must be at least 1, and WRITES at least 2" : null;
    }

    private OrderedDictionary<string, WorkRatio[]> AllParts => new()
    {
        ["text"] =
        [
            new("a typed letter, until another device shows it", "1 x", Of(WorkKind.Type, Short), "a private text", Of(WorkKind.TypePrivately, Short)),
            new($"a letter in {Characters:N0} characters", "2 x", Of(WorkKind.Type, Characters), $"in {Short:N0}", Of(WorkKind.Type, Short)),
            new($"another's letter, with {Edits:N0} offline edits pending", "2 x", Of(WorkKind.Return, Edits), "without", Of(WorkKind.Return, 0)),
        ],
        ["where"] = [new($"a write that counts in {Items:N0}", "1.2 x", Of(WorkKind.Book, Items), $"in {Items / 100:N0}", Of(WorkKind.Book, Items / 100))],
        ["import"] = [new($"importing {Items:N0} rows", "2 x", Of(WorkKind.Import, Items), "a plain map", Of(WorkKind.ImportPlainly, Items))],
        ["feed"] =
        [
            new($"an item's history among {Items:N0}", "3 x", Of(WorkKind.History, Items), "a tenth", Of(WorkKind.History, Items / 10)),
            new($"resuming a feed with {Items:N0} items", "3 x", Of(WorkKind.Resume, Items), "a tenth", Of(WorkKind.Resume, Items / 10)),
        ],
    };

    private int Short => Characters / 100;

    private Work Of(WorkKind kind, int size) => new(kind, size, kind is WorkKind.History or WorkKind.Resume ? KeptPerWrite * Writes : Writes);

    private string[] Chosen(string[] all) => Words.Any(all.Contains) ? [.. all.Where(Words.Contains)] : all;

    private const string TieredOption = "--tiered";
    private const int KeptPerWrite = 5;

    private static readonly string[] AllHosts = ["app", "page"];
}

/// <summary>The names of the works, which are also those of their functions in contents-page.mjs.</summary>
internal enum WorkKind { Type, TypePrivately, Return, Book, Import, ImportPlainly, History, Resume }

/// <summary>One side of a ratio.</summary>
/// <param name="Kind">The work.</param>
/// <param name="Size">The number of characters, offline edits or items.</param>
/// <param name="Writes">The number of letters, bookings or kept writes.</param>
internal sealed record Work(WorkKind Kind, int Size, int Writes)
{
    /// <summary>The number by which the time is divided.</summary>
    public int Repetitions => Kind is WorkKind.Type or WorkKind.TypePrivately or WorkKind.Return or WorkKind.Book ? Writes : 1;
}

/// <summary>One row of the table.</summary>
internal sealed record WorkRatio(string What, string Goal, Work Work, string BaselineName, Work Baseline);

using System.Globalization;
using System.Text.Json;

namespace Hhs.Node;

/// <summary>
/// One node's report on a space: each entry, whether it is committed or rolled back, and the resulting values.
/// Nodes that have the same entries must give identical reports.
/// </summary>
/// <param name="Entries">All entries in their total order.</param>
/// <param name="Shown">The JSON output of <c>hhs show</c>.</param>
internal sealed record SpaceDump(IReadOnlyList<SpaceEntry> Entries, JsonElement Shown)
{
    /// <summary>
    /// The whole report as one text, for comparing nodes. It has each entry with its outcome, in order, and then the values of the objects.
    /// </summary>
    public string Text => string.Join('\n', [.. Entries.Select(entry => entry.ToJson()), Shown.GetProperty("members").GetRawText()]);

    /// <summary>Waits until all nodes have the same entries, and returns their common report. Fails the demo if their reports differ.</summary>
    public static async Task<SpaceDump> AgreeAsync(IReadOnlyList<DemoNode> nodes, string space)
    {
        var dumps = await Task.WhenAll(nodes.Zip(await nodes.AgreeAsync(space), ReadAsync));
        foreach (var (node, dump) in nodes.Zip(dumps).Where(one => one.Second.Text != dumps[0].Text))
        {
            var (one, other) = dumps[0].Text.Split('\n').Zip(dump.Text.Split('\n')).First(lines => lines.First != lines.Second);
            throw DemoSteps.Failed($"{nodes[0].Name} and {node.Name} have the same entries, but report different results: {one} and {other}");
        }
        return dumps[0];

        async Task<SpaceDump> ReadAsync(DemoNode node, JsonElement shown)
        {
            var settled = await node.QueryAsync($"{DemoHelperCommand.Name} settled {space}");
            return new(settled.Last.GetProperty("entries").Deserialize<SpaceEntry[]>(JsonLine.Options)!, shown);
        }
    }

    /// <summary>Returns the value of a named object from the JSON output of <c>hhs show</c>, or null if the space has no such object.</summary>
    public static JsonElement? ValueOf(JsonElement shown, string name) =>
        shown.Items("members").Where(one => one.Text("name") == name).Select(one => (JsonElement?)one.GetProperty("value")).FirstOrDefault();

    /// <summary>Returns the total of a named counter from the JSON output of <c>hhs show</c>, or null if the space has no such object.</summary>
    public static long? TotalOf(JsonElement shown, string name) =>
        ValueOf(shown, name) is { } total ? long.Parse($"{total}", CultureInfo.InvariantCulture) : null;

    /// <summary>
    /// Samples a counter's value in past versions. For each entry, it reads the counter twice: at that entry, and after merging that entry with a random one.
    /// </summary>
    public async Task<List<long?>> PastTotalsAsync(DemoNode node, string space, string counter, Random random)
    {
        var totals = new List<long?>();
        foreach (var entry in Entries)
        {
            string own = $"--at {entry.Entry}", other = $"--at {Entries[random.Next(Entries.Count)].Entry}";
            totals.Add(TotalOf((await node.DoAsync($"show {space} {own}")).Last, counter));
            totals.Add(TotalOf((await node.DoAsync($"show {space} {own} {other}")).Last, counter));
        }
        return totals;
    }
}

/// <summary>
/// An entry of a space, with the fields of <c>hhs explain --json</c>. <paramref name="Failed"/> is the index of the precondition that failed, if any.
/// </summary>
internal sealed record SpaceEntry(
    string Entry, string Action, string Author, string Fate, bool Final, string? Why, int? Failed, string? Transaction,
    IReadOnlyList<string> Operations, IReadOnlyList<string> Winners, int WinnerCount, IReadOnlyList<string> Lost)
{
    public bool IsLive => Fate == "live";

    /// <summary>Returns the arguments of the entry's operations that begin with the given words, such as "stock add".</summary>
    public IEnumerable<string> ArgumentsOf(string words) =>
        Operations.Where(operation => operation.StartsWith($"{words} ", StringComparison.Ordinal)).Select(operation => operation[(words.Length + 1)..]);

    /// <summary>Returns the amount that the entry adds to a counter if the entry is committed.</summary>
    public long AddedTo(string counter) => ArgumentsOf($"{counter} add").Sum(amount => long.Parse(amount, CultureInfo.InvariantCulture));

    public string ToJson() => JsonSerializer.Serialize(this, JsonLine.Options);
}

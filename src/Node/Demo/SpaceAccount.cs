using System.Globalization;
using System.Text.Json;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

/// <summary>A space as one node sees it. Nodes with the same entries must give the same account.</summary>
/// <param name="Entries">All entries in their total order.</param>
/// <param name="Shown">The line of <c>hhs show</c>.</param>
internal sealed record SpaceAccount(IReadOnlyList<SpaceEntry> Entries, JsonElement Shown)
{
    /// <summary>Order, verdicts, reasons, winners and values as one text.</summary>
    public string Text => string.Join('\n', [.. Entries.Select(entry => entry.ToJson()), Shown.GetProperty("members").GetRawText()]);

    /// <summary>Waits until all have the same entries, and requires the same account from each.</summary>
    public static async Task<SpaceAccount> AgreeAsync(IReadOnlyList<DemoNode> nodes, string space)
    {
        var accounts = await Task.WhenAll(nodes.Zip(await nodes.AgreeAsync(space), ReadAsync));
        foreach (var (node, account) in nodes.Zip(accounts).Where(one => one.Second.Text != accounts[0].Text))
        {
            var (one, other) = accounts[0].Text.Split('\n').Zip(account.Text.Split('\n')).First(lines => lines.First != lines.Second);
            throw DemoTeam.Failed($"{nodes[0].Name} and {node.Name} have the same entries, and say different things: {one} and {other}");
        }
        return accounts[0];

        async Task<SpaceAccount> ReadAsync(DemoNode node, JsonElement shown)
        {
            var settled = await node.LookAsync($"{DemoOrders.Name} settled {space}");
            return new(settled.Last.GetProperty("entries").Deserialize<SpaceEntry[]>(JsonLine.Options)!, shown);
        }
    }

    /// <summary>The value of an object in a line of <c>hhs show</c>; null if the space has none of that name.</summary>
    public static JsonElement? ValueOf(JsonElement shown, string name) =>
        shown.Items("members").Where(one => one.Text("name") == name).Select(one => (JsonElement?)one.GetProperty("value")).FirstOrDefault();

    /// <summary>The same for a counter.</summary>
    public static long? TotalOf(JsonElement shown, string name) =>
        ValueOf(shown, name) is { } total ? long.Parse($"{total}", CultureInfo.InvariantCulture) : null;

    /// <summary>A counter's totals in past versions: that of each entry, and as many of two entries together.</summary>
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

/// <summary>An entry of a space, with the fields of <c>hhs explain --json</c>. <paramref name="Failed"/> is the index of a false precondition.</summary>
internal sealed record SpaceEntry(
    string Entry, string Action, string Author, string Fate, bool Final, string? Why, int? Failed, string? Transaction,
    IReadOnlyList<string> Operations, IReadOnlyList<string> Winners, int WinnerCount, IReadOnlyList<string> Lost)
{
    public bool IsLive => Fate == "live";

    /// <summary>The arguments of its operations that begin with some words, such as "stock add".</summary>
    public IEnumerable<string> ArgumentsOf(string words) =>
        Operations.Where(operation => operation.StartsWith($"{words} ", StringComparison.Ordinal)).Select(operation => operation[(words.Length + 1)..]);

    /// <summary>The sum that it adds to a counter if it is live.</summary>
    public long AddedTo(string counter) => ArgumentsOf($"{counter} add").Sum(amount => long.Parse(amount, CultureInfo.InvariantCulture));

    public string ToJson() => JsonSerializer.Serialize(this, JsonLine.Options);
}

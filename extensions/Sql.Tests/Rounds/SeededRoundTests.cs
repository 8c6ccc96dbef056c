using Hhs.Actors.Node;

namespace Hhs.Sql.Tests.Rounds;

/// <summary>Histories of one table from a seed: statements, changes on another node, kills after each step, power cuts and copies that are put back.</summary>
public sealed class SeededRoundTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public Task No_SQL_edit_is_lost_duplicated_or_misplaced_in_random_histories_with_crashes() => RunAsync(1, 4 * Subject.Count);

    /// <remarks>HHS_SEEDS=FIRST,COUNT runs others.</remarks>
    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task No_SQL_edit_is_lost_duplicated_or_misplaced_in_many_more_random_histories()
    {
        string chosen = Environment.GetEnvironmentVariable("HHS_SEEDS") ?? $"1000,{Edition.Of(2000, small: 200)}";
        int[] seeds = [.. chosen.Split(',').Select(number => int.Parse(number, null))];
        foreach (int[] some in Enumerable.Range(seeds[0], seeds[1]).Chunk(100)) await RunAsync(some[0], some.Length);
    }

    // The nodes are not connected: entries get from one to the other only when the seed says so.
    private static async Task RunAsync(int first, int count)
    {
        await using var ann = await HhsNode.StartAsync(new());
        await using var bob = await HhsNode.StartAsync(new());
        var failures = new List<string>();
        for (int seed = first; seed < first + count && failures.Count < 3; seed++)
        {
            await using var history = new History(seed, ann, bob);
            if (await Record.ExceptionAsync(history.RunAsync) is { } failure) failures.Add($"seed {seed}: {failure}\n{history.Trace}");
        }
        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }
}

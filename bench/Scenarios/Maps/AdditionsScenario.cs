using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Bench.Maps;

/// <summary>An addition in the map of <see cref="MapsScenario"/>, beside an ordinary update. They take turns, so each meets the same disk.</summary>
internal static class AdditionsScenario
{
    public static async Task MeasureAsync(TextWriter output, HhsNode node, string name, IReadOnlyList<string> keys, int rounds)
    {
        var (plain, counted) = (await node.MapAsync<Todo>(name), await node.MapAsync<Counted>(name));
        List<double> updated = [], added = [];
        for (int i = 0; i < rounds; i++)
        {
            string key = keys[i % keys.Count];
            updated.Add(await Milliseconds(() => plain.UpdateAsync(key, todo => todo with { Done = !todo.Done })));
            added.Add(await Milliseconds(() => counted.UpdateAsync(key, todo => todo with { Priority = todo.Priority + 1 })));
        }
        var (update, addition) = (Median(updated), Median(added));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"an addition: {addition:F2} ms, {addition / update:F2} x UpdateAsync ({update:F2} ms)"));
    }

    private static async Task<double> Milliseconds(Func<Task> action)
    {
        var clock = Stopwatch.StartNew();
        await action();
        return clock.Elapsed.TotalMilliseconds;
    }

    private static double Median(List<double> times) => times.Order().ElementAt(times.Count / 2);

    private sealed record Todo(string Text, bool Done, int Priority, DateTimeOffset Due, string Owner);

    private sealed record Counted(string Text, bool Done, [Counter] int Priority, DateTimeOffset Due, string Owner);
}

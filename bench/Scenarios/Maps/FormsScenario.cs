using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Bench.Maps;

/// <summary>
/// Saving a form in the map of <see cref="MapsScenario"/>, beside putting the item and reading it. They take turns, so each meets the same disk.
/// </summary>
internal static class FormsScenario
{
    public static async Task MeasureAsync(TextWriter output, HhsNode node, string name, IReadOnlyList<string> keys, int rounds)
    {
        var (plain, forms) = (await node.MapAsync<Todo>(name), await node.MapAsync<Form>(name));
        List<double> put = [], saved = [], stale = [], conflicting = [];
        for (int i = 0; i < rounds; i++)
        {
            string key = keys[i % keys.Count];
            var todo = (await plain.GetAsync(key))!;
            put.Add(await Milliseconds(async () =>
            {
                await plain.PutAsync(key, todo with { Done = !todo.Done });
                await plain.GetAsync(key);
            }));
            var form = (await forms.GetAsync(key))!;
            saved.Add(await Milliseconds(() => forms.SaveAsync(key, form with { Done = !form.Done })));
            stale.Add(await Milliseconds(() => forms.SaveAsync(key, form with { Priority = form.Priority + 1 })));
            conflicting.Add(await Milliseconds(() => forms.SaveAsync(key, form with { Priority = form.Priority + 2 })));
        }
        double beside = Median(put);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"SaveAsync: {Median(saved):F2} ms, {Median(saved) / beside:F2} x PutAsync and GetAsync ({beside:F2} ms); "
            + $"of a stale form {Median(stale) / beside:F2} x, with a conflict {Median(conflicting) / beside:F2} x"));
        double without = await Milliseconds(() => plain.ToDictionaryAsync()), with = await Milliseconds(() => forms.ToDictionaryAsync());
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"all items with their versions: {with:F0} ms, {with / without:F1} x without"));
    }

    private static async Task<double> Milliseconds(Func<Task> action)
    {
        var clock = Stopwatch.StartNew();
        await action();
        return clock.Elapsed.TotalMilliseconds;
    }

    private static double Median(List<double> times) => times.Order().ElementAt(times.Count / 2);

    private sealed record Todo(string Text, bool Done, int Priority, DateTimeOffset Due, string Owner);

    private sealed record Form(string Text, bool Done, int Priority, DateTimeOffset Due, string Owner, [Version] string? Version);
}

using System.Diagnostics;
using Hhs.Actors.Node;

namespace Hhs.Bench;

/// <summary>Cost of a new recovery phrase for a device with many small private objects, on a store on disk and without peers.</summary>
internal static class PhraseScenario
{
    public static async Task RunAsync(TextWriter output, int objects)
    {
        output.WriteLine($"| {objects} objects | s | KB for each |");
        output.WriteLine("|---|---:|---:|");
        foreach (bool move in (bool[])[false, true])
        {
            var folder = Directory.CreateTempSubdirectory("hhs-bench-");
            try
            {
                var (took, bytes) = await MeasureAsync(folder.FullName, objects, move);
                output.WriteLine($"| `--new-words{(move ? " --move" : "")}` | {took.TotalSeconds:0.0} | {bytes / 1000.0 / objects:0.0} |");
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }
    }

    private static async Task<(TimeSpan Took, long Bytes)> MeasureAsync(string folder, int objects, bool move)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder });
        for (int i = 0; i < objects; i++) await (await node.CreatePrivateTextAsync()).InsertAsync(0, $"note {i}");
        await node.PrivateIndex.UpdateAsync();
        long before = Stored();
        var clock = Stopwatch.StartNew();
        var outcomes = await node.UseNewWordsAsync(await node.NewWordsAsync(), move);
        if (outcomes.Count(one => one.NewWordsOpen && one.OldWordsOpen != move) != objects) throw new InvalidOperationException("not all objects were done");
        return (clock.Elapsed, Stored() - before);

        long Stored() => node.Journal.Objects.Sum(one => node.Journal.BytesOf(one.ObjectId));
    }
}

using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Bench;

/// <summary>
/// The trace of <see cref="TextScenario"/> as an editor would give it to a node: what is typed in one go is written as one entry, and all of it is on disk.
/// </summary>
public static class TypingScenario
{
    /// <summary>Runs it and prints what it took and takes.</summary>
    public static async Task RunAsync(TextWriter to, int edits)
    {
        string folder = Directory.CreateTempSubdirectory("hhs-bench-typing-").FullName;
        try
        {
            var watch = Stopwatch.StartNew();
            var (id, final, entries) = await TypeAsync(folder, edits);
            Print($"{edits} edits typed, signed and stored in {watch.Elapsed.TotalSeconds:F1} s: {entries} entries");
            long bytes = Directory.GetFiles(folder, "store.db*").Sum(f => new FileInfo(f).Length);
            Print($"stored: {bytes >> 10} KiB, {(double)bytes / edits:F1} bytes an edit");
            await using var again = await HhsNode.StartAsync(new() { DataDirectory = folder });
            watch.Restart();
            var opened = await again.OpenTextAsync(id);
            if (await opened.TextAsync() != final) throw new InvalidOperationException("the stored text differs");
            Print($"opened and read in {watch.Elapsed.TotalMilliseconds:F0} ms");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        void Print(string line) => to.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{line}"));
    }

    /// <summary>Types the trace into a new text of a new node in that folder; answers the text and its entries.</summary>
    internal static async Task<(ContentHash Id, string Text, int Entries)> TypeAsync(string folder, int edits)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder });
        var text = await node.CreateTextAsync();
        await TypeAsync(text, TextScenario.Trace(edits));
        return (text.Id, await text.TextAsync(), (await text.Object.StatusAsync()).Entries);
    }

    /// <summary>Types a part of the trace; done when it is stored.</summary>
    internal static async Task TypeAsync(TextHandle text, IEnumerable<(int Index, char? Inserted)> edits)
    {
        await using var typing = text.Typing(TimeSpan.FromHours(1));   // only where the cursor jumps
        int waiting = 0;
        foreach (var (index, inserted) in edits)
        {
            var stroke = inserted is { } unit ? typing.InsertAsync(index, unit.ToString()) : typing.DeleteAsync(index, 1);
            if (++waiting % 1000 == 0) await typing.SaveAsync();
            else _ = stroke;
        }
    }
}

using System.Diagnostics;
using System.IO.MemoryMappedFiles;
using Hhs.Fuzz.Tests;

namespace Hhs.Bench.Fuzz;

/// <summary>Process that fuzzes parsers whose assemblies are instrumented.</summary>
internal static class FuzzNode
{
    /// <summary>Fuzzes rows in turns.</summary>
    /// <returns>1 if something was found.</returns>
    public static int Run(TextWriter to, string kept, string row, double minutes)
    {
        // Whoever started this looks there if the process ends in the middle of an input.
        using var file = MemoryMappedFile.CreateFromFile(Path.Join(AppContext.BaseDirectory, LastInput), FileMode.Create, null, LastInputBytes);
        using var last = file.CreateViewAccessor();
        var edges = new Edges();
        int seed = Environment.ProcessId;
        var chosen = Parsers.All.Where(parser => row.Length == 0 || parser.Name == row);
        (Parser Parser, Fuzzing Fuzzing)[] rows = [.. chosen.Select(parser => (parser, new Fuzzing(parser, seed)
        {
            Covers = edges.Take,
            Trying = input =>
            {
                last.Write(0, input.Length);
                last.WriteArray(sizeof(int), input, 0, Math.Min(input.Length, LastInputBytes - 200));
            },
        }))];
        var found = new HashSet<string>(StringComparer.Ordinal);
        var clock = Stopwatch.StartNew();
        long tried = -1;
        using var watch = new Timer(_ =>
        {
            long now = rows.Sum(each => (long)each.Fuzzing.Tried);
            if (now == tried) Environment.Exit(Endless);
            tried = now;
        }, null, StuckMilliseconds, StuckMilliseconds);
        foreach (var (parser, fuzzing) in rows)
        {
            Say(parser, last);
            edges.Take();
            Tell(fuzzing.Begin(KeptInputs.Read(kept, parser.Name)));
        }
        while (clock.Elapsed.TotalMinutes < minutes)
        {
            foreach (var (parser, fuzzing) in rows)
            {
                Say(parser, last);
                edges.Take();
                for (long end = clock.ElapsedMilliseconds + TurnMilliseconds; clock.ElapsedMilliseconds < end;) Tell(fuzzing.Next());
                KeptInputs.Write(kept, parser.Name, fuzzing.Kept);
            }
        }
        foreach (var (parser, fuzzing) in rows)
        {
            to.WriteLine($"{parser.Name,-24} {fuzzing.Tried,12:n0} inputs {fuzzing.Taken,12:n0} read "
                + $"{fuzzing.Kept.Count(),6:n0} kept {fuzzing.Places,6:n0} reasons and shapes");
        }
        to.WriteLine($"{edges.Count:n0} edges, {found.Count} findings");
        return found.Count > 0 ? 1 : 0;

        void Tell(Finding? finding)
        {
            if (finding is null || found.Count > FindingsMax || !found.Add($"{finding.Parser} {finding.Kind}")) return;
            to.WriteLine(finding.Shrunk());
            to.Flush();
        }
    }

    /// <summary>What the process was doing when it ended.</summary>
    /// <param name="program">Its folder.</param>
    public static string Last(string program)
    {
        byte[] all = File.ReadAllBytes(Path.Join(program, LastInput));
        int length = Math.Min(BitConverter.ToInt32(all), LastInputBytes - 200);
        var parser = Parsers.Named(System.Text.Encoding.UTF8.GetString(all.AsSpan(LastInputBytes - 100)).TrimEnd('\0'));
        return new Finding(parser, all[sizeof(int)..(sizeof(int) + length)], "the process ended, or did not go on for half a minute").ToString();
    }

    private static void Say(Parser parser, MemoryMappedViewAccessor last)
    {
        byte[] name = new byte[100];
        System.Text.Encoding.UTF8.GetBytes(parser.Name, name);
        last.WriteArray(LastInputBytes - 100, name, 0, name.Length);
    }

    private const int Endless = 3, StuckMilliseconds = 30_000;
    private const string LastInput = "last-input";
    private const int LastInputBytes = 1 << 17, TurnMilliseconds = 500, FindingsMax = 100;
}

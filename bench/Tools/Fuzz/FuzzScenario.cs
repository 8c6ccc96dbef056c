using System.Diagnostics;
using System.Globalization;
using Hhs.Fuzz.Tests;
using SharpFuzz;

namespace Hhs.Bench.Fuzz;

/// <summary>Fuzzes parsers for as long as somebody wants, with copies of our assemblies that say where an input has led.</summary>
internal static class FuzzScenario
{
    /// <param name="to">Where it tells what it found.</param>
    /// <param name="arguments">A row of <see cref="Parsers"/>, for all of them nothing; and minutes.</param>
    /// <returns>1 if something was found.</returns>
    public static int Run(TextWriter to, string[] arguments)
    {
        string row = arguments.FirstOrDefault(argument => !char.IsAsciiDigit(argument[0])) ?? "";
        string minutes = arguments.FirstOrDefault(argument => char.IsAsciiDigit(argument[0])) ?? "1";
        if (row.Length > 0 && Parsers.All.All(parser => parser.Name != row))
        {
            to.WriteLine($"'{row}' is none of {string.Join(", ", Parsers.All)}");
            return 2;
        }
        string kept = Path.GetFullPath(Path.Join("artifacts", "fuzz")), program = Directory.CreateTempSubdirectory("hhs-fuzz").FullName;
        Directory.CreateDirectory(kept);
        try
        {
            Copy(AppContext.BaseDirectory, program);
            foreach (string name in Instrumented) Fuzzer.Instrument(Path.Join(program, name + ".dll"), _ => true, Options.Value);
            string duration = double.Parse(minutes, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);
            using var node = Process.Start(new ProcessStartInfo("dotnet", [Path.Join(program, "Hhs.Bench.dll"), "fuzz-node", kept, row, duration]))!;
            node.WaitForExit();
            if (node.ExitCode is 0 or 1) return node.ExitCode;
            to.WriteLine(FuzzNode.Last(program));
            return 1;
        }
        finally
        {
            Directory.Delete(program, recursive: true);
        }
    }

    private static void Copy(string from, string to)
    {
        foreach (string folder in Directory.EnumerateDirectories(from, "*", SearchOption.AllDirectories))
            Directory.CreateDirectory(Path.Join(to, Path.GetRelativePath(from, folder)));
        foreach (string file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
            File.Copy(file, Path.Join(to, Path.GetRelativePath(from, file)));
    }

    private static readonly string[] Instrumented =
        ["Hhs.Model", "Hhs.Protocols", "Hhs.Replicas", "Hhs.Groups", "Hhs.Sqlite", "Hhs.Loop", "Hhs.Login", "Hhs.Peer", "Hhs.Files", "Hhs.Actors",
            "Hhs.Cluster", "hhs"];
}

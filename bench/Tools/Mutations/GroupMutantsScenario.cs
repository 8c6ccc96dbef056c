using System.Diagnostics;

namespace Hhs.Bench.Mutations;

/// <summary>Switches the rules of groups off in turn, and runs the test class that has to notice each.</summary>
/// <remarks>All faults are in one copy of the sources, each behind a switch. Each suite that has to notice one is built once.</remarks>
internal static class GroupMutantsScenario
{
    /// <summary>Tries the faults whose names begin with one of the given ones, or all of them. Returns how many were missed.</summary>
    public static int Run(TextWriter to, string names)
    {
        var copy = new SourceCopy("group-mutants");
        var all = Mutation.Read(copy.Read("bench/Tools/Mutations/GroupMutations.txt"));
        var changed = all.GroupBy(one => one.File).ToDictionary(some => some.Key, some => some.Aggregate(copy.Read(some.Key), (text, one) => one.Apply(text)));
        copy.Restore([.. changed, Mutation.Switch]);

        var faults = all.Where(one => names.Split(',').Any(name => one.Name.StartsWith(name, StringComparison.Ordinal))).ToList();
        Dictionary<string, string> assemblies = [];
        foreach (var checkers in faults.Select(one => one.Checker).Distinct().GroupBy(checker => SuiteOf(checker, copy)))
        {
            string assembly = copy.BuildTests(checkers.Key);
            foreach (string checker in checkers) assemblies[checker] = assembly;
        }
        foreach (var (checker, tests) in assemblies)
        {
            if (FirstFailure(tests, checker, fault: "") is { } test) throw new InvalidOperationException($"{test} fails without any fault");
        }

        int missed = 0;
        foreach (var one in faults)
        {
            string? test = FirstFailure(assemblies[one.Checker], one.Checker, one.Name);
            if (test is null) missed++;
            to.WriteLine($"{one.Name,-30} {test ?? $"MISSED by {one.Checker}"}");
        }

        to.WriteLine($"{faults.Count - missed} of {faults.Count} noticed");
        return missed;
    }

    private static string SuiteOf(string checker, SourceCopy copy) =>
        Array.Find(Suites, suite => copy.FilesOf(suite).Any(file => Path.GetFileNameWithoutExtension(file) == checker))
        ?? throw new InvalidDataException($"no suite has the class {checker}");

    private static string? FirstFailure(string tests, string checker, string fault)
    {
        var start = new ProcessStartInfo("dotnet", [tests, "-noColor", "-stopOnFail", "-class", $"*.{checker}"]) { RedirectStandardOutput = true };
        start.Environment["HHS_FAULT"] = fault;
        using var process = Process.Start(start)!;
        string[] lines = process.StandardOutput.ReadToEnd().Split('\n');
        process.WaitForExit();
        string? failure = lines.FirstOrDefault(line => line.Contains("[FAIL]", StringComparison.Ordinal));
        return failure?.Replace("Hhs.Groups.Tests.", "", StringComparison.Ordinal).Trim();
    }

    private static readonly string[] Suites = ["tests/Groups.Tests", "tests/Model.Tests"];
}

using Hhs.Fuzz.Tests.Generator;
using Hhs.Simulation.Tests.Peers;

namespace Hhs.Bench.Mutations;

/// <summary>Mutation check of the hostile world: has it run with one deliberate fault after the other, and shows which seed and checker notice it.</summary>
/// <remarks>All faults are in one copy of the sources, each behind a switch, so that they are built once and run in one process.</remarks>
internal static class MutantsScenario
{
    /// <summary>Tries the faults of <c>bench/Tools/Mutations/Mutations.txt</c>, in a process of its own.</summary>
    /// <param name="names">Those to try, or how their names begin, with commas between; empty for all.</param>
    /// <param name="tried">How many of 300 seeds are run at most, those first that have what brings the fault to light.</param>
    /// <returns>How many were missed.</returns>
    public static int Run(string names, int tried)
    {
        var copy = new SourceCopy("mutants");
        var changed = Mutation.Read(copy.Read(Table)).GroupBy(one => one.File)
            .ToDictionary(some => some.Key, some => some.Aggregate(copy.Read(some.Key), (text, one) => one.Apply(text)));
        copy.Restore([.. changed, Mutation.Switch, new(Table, copy.Read(Table))]);
        copy.Build(SourceCopy.Projects[^1]);
        copy.Build("extensions/Hosting");   // The simulated server runs this project's rights and sockets.
        return copy.Run("mutants-world", names, $"{tried}");
    }

    /// <summary>The same in this process, which has the faults.</summary>
    /// <param name="to">Takes a line each: fault, seed, what was noticed.</param>
    /// <param name="names">As above.</param>
    /// <param name="tried">As above.</param>
    /// <returns>How many were missed.</returns>
    public static int RunHere(TextWriter to, string names, int tried)
    {
        var faults = Mutation.Read(File.ReadAllText(Table)).DistinctBy(one => one.Name)
            .Where(one => names.Split(',').Any(name => one.Name.StartsWith(name, StringComparison.Ordinal))).ToArray();
        var fault = Type.GetType("Hhs.Model.Fault, Hhs.Model", throwOnError: true)!;
        var (isOn, isReached) = (fault.GetField("On")!, fault.GetField("IsReached")!);
        var failing = new HashSet<int>();   // without any fault
        int missed = 0;
        foreach (var one in faults)
        {
            bool isForGenerator = one.Checker == "generator";
            var first = isForGenerator ? Generate(one, tried) : Simulate(one);
            if (first is null) missed++;
            string unreached = isForGenerator || isReached.GetValue(null) is true ? "" : ", never reached";
            to.WriteLine($"{one.Name,-28} {(first is { } noticed ? $"seed {noticed.Seed}: {noticed.Found}" : $"MISSED in {tried} seeds{unreached}")}");
        }
        to.WriteLine($"{faults.Length - missed} of {faults.Length} noticed");
        return missed;

        (int Seed, string Found)? Simulate(Mutation one)
        {
            (int Seed, string Found)? first;
            isReached.SetValue(null, false);
            do
            {
                isOn.SetValue(null, one.Name);
                first = HostileScenario.First(Seeds, one.Step ?? "", failing, tried);
                isOn.SetValue(null, null);
            }
            while (first is { } found && HostileScenario.FoundBy(found.Seed) is not null && failing.Add(found.Seed));
            return first;
        }
    }

    // A seed counts only if it passes without the fault.
    private static (int Seed, string Found)? Generate(Mutation one, int tried)
    {
        foreach (var found in SeedRunner.Failures(tried, first: 0, one.Name))
            if (!SeedRunner.Failures(1, found.Seed).Any()) return found;
        return null;
    }

    private const int Seeds = 300;
    private const string Table = "bench/Tools/Mutations/Mutations.txt";
}

namespace Hhs.Bench.Runner;

/// <summary>Prints the help, or finds the scenario or suite that a command line names and runs it.</summary>
/// <param name="groups">The scenarios, by their headings in the help. Each runs in a child process, under a <see cref="Supervisor"/>.</param>
/// <param name="helpers">Commands whose output another program reads. They run in this process, and print no conditions.</param>
internal sealed class ScenarioRunner(OrderedDictionary<string, Scenario[]> groups, Scenario[] helpers)
{
    public const string InProcess = "--in-process";

    public async Task<int> RunAsync(string[] words)
    {
        if (words is [] or ["help"] || words.Contains("--help") || words.Contains("-h")) return PrintHelp();
        if (Suite.All.FirstOrDefault(suite => suite.Name == words[0]) is { } named) return await RunSuiteAsync(named, words[1..]);

        bool isInProcess = words is [InProcess, _, ..];
        if (isInProcess) words = words[1..];
        if (Find(words[0]) is not { } scenario) return Refuse($"unknown scenario '{words[0]}': --help lists them");
        var arguments = new Arguments(scenario, words[1..]);
        if (arguments.Error is { } error) return Refuse($"{error}. Usage: {scenario.Usage}");
        if (isInProcess || helpers.Contains(scenario)) return await scenario.RunAsync(arguments);

        using var supervisor = new Supervisor();
        Conditions.PrintSetup(Console.Out);
        return await SuperviseAsync(supervisor, words, Timeout.InfiniteTimeSpan);
    }

    // A failed step does not end the suite, because the other figures are still of use.
    private async Task<int> RunSuiteAsync(Suite suite, string[] names)
    {
        string[] known = [.. suite.Steps.Select(step => step.Words[0]).Distinct()];
        if (names.Except(known).FirstOrDefault() is { } unknown) return Refuse($"{suite.Name} has no '{unknown}': use some of {string.Join(", ", known)}");

        using var supervisor = new Supervisor();
        Conditions.PrintSetup(Console.Out);
        List<string> failed = [];
        foreach (var step in suite.Steps.Where(step => names.Length == 0 || names.Contains(step.Words[0])))
        {
            int code = await SuperviseAsync(supervisor, step.Words, TimeSpan.FromMinutes(step.TimeoutMinutes));
            if (supervisor.IsInterrupted) return code;
            if (code != 0) failed.Add(step.Command);
        }
        if (failed.Count == 0) return 0;
        Console.Error.WriteLine($"FAILED: {string.Join("; ", failed)}");
        return 1;
    }

    private async Task<int> SuperviseAsync(Supervisor supervisor, string[] words, TimeSpan timeout)
    {
        Console.WriteLine();
        Console.WriteLine($"## {words[0]} {new Arguments(Find(words[0])!, words[1..])}");
        await Conditions.PrintLoadAsync(Console.Out);
        return await supervisor.RunAsync(words, timeout);
    }

    private Scenario? Find(string name) => helpers.Concat(groups.Values.SelectMany(group => group)).FirstOrDefault(scenario => scenario.Name == name);

    private int PrintHelp()
    {
        Console.WriteLine($"Usage: Hhs.Bench [{InProcess}] SCENARIO [ARGUMENT...]");
        Console.WriteLine("Arguments are positional, as in 'rush 100 22'. Their defaults are shown after '='.");
        Console.WriteLine($"A scenario runs in a child process. Use {InProcess} with a debugger or a profiler.");
        PrintGroup("Suites", Suite.All.Select(suite => ($"{suite.Name} SCENARIO...", suite.Summary)));
        foreach (var (heading, scenarios) in groups) PrintGroup(heading, scenarios.Select(scenario => (scenario.Usage, scenario.Summary)));
        return 0;
    }

    private static void PrintGroup(string heading, IEnumerable<(string Usage, string Summary)> lines)
    {
        Console.WriteLine();
        Console.WriteLine($"{heading}:");
        foreach (var (usage, summary) in lines) Console.WriteLine($"  {usage,-50} {summary}");
    }

    private static int Refuse(string reason)
    {
        Console.Error.WriteLine(reason);
        return 2;
    }
}

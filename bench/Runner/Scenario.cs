namespace Hhs.Bench.Runner;

/// <summary>One command of this program.</summary>
/// <param name="Usage">The name and the positional parameters: <c>ITEMS=100</c> has a default, <c>FILE</c> is required, <c>ROW...</c> takes the rest.</param>
/// <param name="Summary">One line for the help.</param>
/// <param name="RunAsync">Runs the scenario in this process, and returns the exit code.</param>
internal sealed record Scenario(string Usage, string Summary, Func<Arguments, Task<int>> RunAsync)
{
    public Scenario(string usage, string summary, Func<Arguments, int> run)
        : this(usage, summary, arguments => Task.FromResult(run(arguments)))
    {
    }

    public Scenario(string usage, string summary, Func<Arguments, Task> run)
        : this(usage, summary, async arguments => { await run(arguments); return 0; })
    {
    }

    public Scenario(string usage, string summary, Action<Arguments> run)
        : this(usage, summary, arguments => { run(arguments); return 0; })
    {
    }

    public string Name => Usage.Split(' ')[0];

    public string[] Parameters => Usage.Split(' ')[1..];
}

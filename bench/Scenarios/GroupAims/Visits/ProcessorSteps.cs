namespace Hhs.Bench.GroupAims;

/// <summary>Records this process's processor time for each call of a visit.</summary>
internal sealed class ProcessorSteps
{
    private readonly List<string> _steps = [];

    public static double Seconds() => Environment.CpuUsage.TotalTime.TotalSeconds;

    public async Task<T> RunAsync<T>(string name, Func<Task<T>> work)
    {
        double before = Seconds();
        var result = await work();
        _steps.Add($"{name} {1000 * (Seconds() - before):0}");
        return result;
    }

    public override string ToString() => $"processor ms: {string.Join(", ", _steps)}";
}

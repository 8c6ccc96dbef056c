namespace Hhs.Bench.Company;

/// <summary>Lets several kinds of work take turns, so that a change of the machine's speed affects them alike.</summary>
/// <param name="WarmUps">The first turns, which do not count.</param>
/// <param name="Count">The turns that count.</param>
/// <param name="Quiet">The time for which a server must be idle at the end of a turn.</param>
internal sealed record Turns(int WarmUps, int Count, TimeSpan Quiet)
{
    public static readonly Turns Long = new(WarmUps: 1, Count: 5, TimeSpan.FromMilliseconds(500));

    /// <summary>For work of a few milliseconds, in which one garbage collection would dominate five turns.</summary>
    public static readonly Turns Short = Long with { WarmUps = 3, Count = 15 };

    /// <summary>Only shows that a scenario works.</summary>
    public static readonly Turns Trial = new(WarmUps: 0, Count: 1, TimeSpan.FromMilliseconds(20));

    public int Total => WarmUps + Count;

    /// <summary>Calls each kind with the number of the turn, and returns the costs of each kind.</summary>
    public async Task<List<Cost>[]> TakeAsync(params Func<int, Task<Cost>>[] kinds)
    {
        List<Cost>[] costs = [.. kinds.Select(_ => new List<Cost>())];
        for (int turn = 0; turn < Total; turn++)
        {
            foreach (var (kind, ofKind) in kinds.Zip(costs))
            {
                var cost = await kind(turn);
                if (turn >= WarmUps) ofKind.Add(cost);
            }
        }
        return costs;
    }

    /// <summary>Measures some work of an idle server, until that is idle again.</summary>
    public async Task<Cost> MeasureAsync(CompanyServer server, Func<Task> work)
    {
        await WhenIdleAsync(server);
        return await Cost.MeasureAsync(server, async () =>
        {
            await work();
            await WhenIdleAsync(server);
        });
    }

    // A longer wait would add more of the idle server's own time to both sides, and so move their ratio towards 1.
    private async Task WhenIdleAsync(CompanyServer server)
    {
        for (int sample = 0; sample < SamplesMax; sample++)
        {
            var before = Cost.ProcessorTime(server);
            await Task.Delay(Quiet);
            if (Cost.ProcessorTime(server) - before < IdleTimeMax) return;
        }
        throw new TimeoutException("the server does not become idle");
    }

    private const int SamplesMax = 1000;
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromMilliseconds(10);
}

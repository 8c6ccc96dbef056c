namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Repeats some forged entries 3, 9, 27 times and so on. A history keeps growing while its work for each byte rises.</summary>
internal sealed class WorkLaw
{
    private readonly Func<IEnumerable<Step>, History> _play;
    private readonly HashSet<int> _repeated;
    private readonly bool _areAllSiblings;
    private readonly int _entriesMin;

    public WorkLaw(Func<IEnumerable<Step>, History> play, IReadOnlyList<Step> steps, History history, Dice dice)
    {
        var forged = BeforeRemoval(steps).Where(step => step.Forger is not null).Select(step => step.Number);
        _play = play;
        _repeated = [.. dice.Shuffled(forged.Intersect(history.EffectiveSteps)).Take(dice.Pick(1, 2, 4, 6, 12, 100))];
        _areAllSiblings = _repeated.Count > 1 && !dice.OneIn(3);
        // A deep recursion shows no rising work before it overflows the stack, so some histories grow regardless.
        _entriesMin = _repeated.Count <= 2 && dice.OneIn(4) ? 600 : 100;
    }

    /// <summary>Enlarges the history, and returns its last steps. <paramref name="onGrowth"/> gets each list of steps before it is played.</summary>
    public IReadOnlyList<Step> Check(IReadOnlyList<Step> steps, Action<IReadOnlyList<Step>>? onGrowth = null)
    {
        var smaller = Cost.Of(_play(BeforeRemoval(Repeat(steps, 1))));
        double[]? earlierRates = null;
        for (int copies = Factor; copies * _repeated.Count <= EntriesMax; copies *= Factor)
        {
            steps = Repeat(steps, copies);
            onGrowth?.Invoke(steps);
            var cost = Cost.Of(_play(BeforeRemoval(steps)));
            if (cost.Entries <= smaller.Entries || cost.Bytes <= smaller.Bytes) break;
            double[] rates = cost.RatesSince(smaller);
            bool isRising = earlierRates is null || CheckRise(earlierRates, rates, cost);
            if (cost.Bytes > BytesMax || (!isRising && cost.Entries >= _entriesMin)) break;
            (smaller, earlierRates) = (cost, rates);
        }
        return steps;
    }

    // Linear work keeps its rate, and quadratic work triples it. Returns true if a rate rises enough to try a larger history.
    private static bool CheckRise(double[] before, double[] now, Cost cost)
    {
        bool isRising = false;
        foreach (var (phase, name) in Cost.Phases.Index())
        {
            bool isExcessive = now[phase] > 2 * before[phase] && (double)cost.Work[phase] / cost.Bytes > FreeRates[phase];
            Violation.Require(!isExcessive, Law.Work,
                $"{name} grows faster than the log: from {before[phase]:F0} to {now[phase]:F0} bytes for each byte, at {cost.Entries} entries");
            isRising |= now[phase] > 1.4 * before[phase] && now[phase] > FreeRates[phase] / 10;
        }
        return isRising;
    }

    private Step[] Repeat(IReadOnlyList<Step> steps, int copies) => [.. steps.Select(step => Repeat(step, copies))];

    private Step Repeat(Step step, int copies) =>
        step.Copies > 0 && _repeated.Contains(step.Number) ? step with { Copies = copies, IsChain = step.IsChain && !_areAllSiblings } : step;

    private static IEnumerable<Step> BeforeRemoval(IEnumerable<Step> steps) => steps.TakeWhile(step => !step.IsRequired);

    // For each phase, the allocated bytes for each byte of the log that pass however they grow.
    private static readonly double[] FreeRates = [1000, 200, 500];

    private const int Factor = 3, EntriesMax = 1_000, BytesMax = 600_000;
}

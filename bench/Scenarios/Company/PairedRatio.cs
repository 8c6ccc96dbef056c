namespace Hhs.Bench.Company;

/// <summary>The ratio between two servers' processor times, from turns that they took side by side.</summary>
/// <param name="Value">The ratio over all turns.</param>
/// <param name="Lowest">The lowest ratio in a fifth of the run.</param>
/// <param name="Highest">The highest ratio in a fifth of the run.</param>
internal sealed record PairedRatio(double Value, double Lowest, double Highest)
{
    public static PairedRatio Of(List<Cost> ours, List<Cost> theirs)
    {
        (Cost Ours, Cost Theirs)[] turns = [.. ours.Zip(theirs)];
        double[] fifths = [.. turns.Chunk((turns.Length + 4) / 5).Select(RatioOf)];
        return new(RatioOf(turns), fifths.Min(), fifths.Max());
    }

    public override string ToString() => FormattableString.Invariant($"{Value:0.00} ({Lowest:0.00} to {Highest:0.00})");

    private static double RatioOf((Cost Ours, Cost Theirs)[] turns) =>
        turns.Sum(turn => turn.Ours.Processor.TotalSeconds) / turns.Sum(turn => turn.Theirs.Processor.TotalSeconds);
}

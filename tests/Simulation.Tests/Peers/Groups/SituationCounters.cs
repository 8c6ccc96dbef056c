namespace Hhs.Simulation.Tests.Peers;

/// <summary>Counts the situations that runs have reached. A law that no run puts to the test proves nothing.</summary>
internal sealed class SituationCounters
{
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);

    public int this[string situation] => _counts.GetValueOrDefault(situation);

    public void Add(string situation, int count = 1) => _counts[situation] = this[situation] + count;

    public void Add(SituationCounters other)
    {
        foreach (var (situation, count) in other._counts) Add(situation, count);
    }

    public override string ToString() => string.Concat(_counts.Select(pair => $"{pair.Value,9} {pair.Key}\n"));
}

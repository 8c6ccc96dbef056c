using System.Globalization;

namespace Hhs.Bench.Peers;

/// <summary>One line of the table: the medians of some rounds, and what is aimed at.</summary>
/// <param name="What">What was measured, with its unit.</param>
/// <param name="Goal">At most so much; with an x, of the ratio.</param>
/// <param name="Ours">Our figures.</param>
/// <param name="Theirs">Those of others; the first is the one that we are compared with.</param>
internal sealed record Comparison(string What, string Goal, Figures Ours, params IReadOnlyList<(string Library, Figures Figures)> Theirs)
{
    /// <summary>The text of the ratio, if it is not that of the two medians.</summary>
    public string? Ratio { get; init; }

    public static void PrintTo(TextWriter output, IEnumerable<Comparison> lines)
    {
        output.WriteLine();
        output.WriteLine("| | ours | theirs | ratio | goal | others |");
        output.WriteLine("|---|---:|---:|---:|---:|---|");
        foreach (var line in lines) output.WriteLine(line);
    }

    public override string ToString()
    {
        var first = Theirs.Where(t => t.Figures.Any).Select(t => ((string, Figures)?)t).FirstOrDefault();
        string theirs = first is var (library, figures) ? $"{library} {Text(figures.Median)}" : "";
        string ratio = first is (_, { Median: > 0 } other) ? Text(Ours.Median / other.Median) : "";
        string others = string.Join(", ", Theirs.Where(t => t.Figures.Any).Skip(1).Select(t => $"{t.Library} {Text(t.Figures.Median)}"));
        return $"| {What} | {Text(Ours.Median)} | {theirs} | {Ratio ?? ratio} | {Goal} | {others} |";
    }

    private static string Text(double value) => value.ToString(value >= 100 ? "N0" : value >= 10 ? "0.#" : "0.##", CultureInfo.InvariantCulture);
}

/// <summary>What some rounds measured.</summary>
internal sealed class Figures
{
    private readonly List<double> _all = [];

    public bool Any => _all.Count > 0;

    public double Median => _all.Order().ElementAt(_all.Count / 2);

    public void Add(double figure) => _all.Add(figure);

    /// <summary>One figure: so many percent of these are below it.</summary>
    public Figures Percentile(int percent) => Any ? Of(_all.Order().ElementAt(_all.Count * percent / 100)) : this;

    public static Figures Of(double figure)
    {
        var one = new Figures();
        one.Add(figure);
        return one;
    }
}

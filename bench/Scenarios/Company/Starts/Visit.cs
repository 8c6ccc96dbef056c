namespace Hhs.Bench.Company;

/// <summary>One start of an app or a page, or the medians of several.</summary>
/// <param name="Shown">The milliseconds until the first list, which may be a stored result.</param>
/// <param name="Current">The milliseconds until the list comes from the store itself.</param>
/// <param name="Titles">The titles in that list.</param>
/// <param name="PeakMiB">The peak memory of the app's process, or of the page's renderer.</param>
internal sealed record Visit(double Shown, double Current, string[] Titles, double PeakMiB)
{
    public static async Task<Visit> RepeatAsync(int rounds, Func<Task<Visit>> start)
    {
        List<Visit> visits = [];
        for (int round = 0; round < rounds; round++) visits.Add(await start());
        return MedianOf(visits);
    }

    /// <summary>Lets two sides take turns, and returns their medians. Both must show the same list.</summary>
    public static async Task<(Visit Ours, Visit Baseline)> CompareAsync(int rounds, Func<Task<Visit>> ours, Func<Task<Visit>> baseline)
    {
        var medians = await AlternateAsync(rounds, ours, baseline);
        medians.Ours.RequireSameList(medians.Baseline);
        return medians;
    }

    /// <summary>Lets two sides take turns, and returns their medians.</summary>
    public static async Task<(Visit Ours, Visit Baseline)> AlternateAsync(int rounds, Func<Task<Visit>> ours, Func<Task<Visit>> baseline)
    {
        List<Visit> ourVisits = [], baselineVisits = [];
        for (int round = 0; round < rounds; round++)
        {
            ourVisits.Add(await ours());
            baselineVisits.Add(await baseline());
        }
        return (MedianOf(ourVisits), MedianOf(baselineVisits));
    }

    public void RequireSameList(Visit baseline)
    {
        if (!Titles.SequenceEqual(baseline.Titles))
            throw new InvalidOperationException($"the list is [{string.Join(", ", Titles)}], but the baseline has [{string.Join(", ", baseline.Titles)}]");
    }

    private static Visit MedianOf(List<Visit> visits)
    {
        foreach (var visit in visits) visit.RequireSameList(visits[^1]);
        return new(Median(visit => visit.Shown), Median(visit => visit.Current), visits[^1].Titles, Median(visit => visit.PeakMiB));

        double Median(Func<Visit, double> figure) => visits.Select(figure).Order().ElementAt(visits.Count / 2);
    }
}

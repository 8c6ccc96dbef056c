namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Draws the plans of the seeds from <see cref="Plan.FirstWithRuledSpace"/> on.</summary>
/// <remarks>The first line of such a plan has the seed and the number of devices, which includes the cheating ones.</remarks>
internal static class RuledPlan
{
    public static Plan Draw(int seed)
    {
        var random = new Random(seed);
        int devices = random.Pick([4, 4, 5, 5, 6]);
        var steps = new List<Step>();
        Add(WriteSteps.Write, random.Next(5, 11));
        Add(WriteSteps.Race, random.Next(1, 3));
        Add(WriteSteps.Resolve, random.Next(1, 4));
        Add(CheatSteps.BreakRule, random.Next(2, 7));
        if (random.Next(5) == 0) Add(CheatSteps.Replaced, 1);
        Add(MemberSteps.Join, devices - Town.Founding.Length, Seconds / 3);
        foreach (string step in WriteSteps.Rare.Concat(CheatSteps.Rare).Where(_ => random.Next(2) == 0)) Add(step, random.Pick([1, 1, 2]));
        foreach (string step in MemberSteps.Rare.Concat(FaultSteps.All).Where(_ => random.Next(3) == 0)) Add(step, random.Pick([1, 1, 2]));
        return new(seed, devices, Kind, "town", [.. steps.OrderBy(step => step.At)]);

        void Add(string name, int times, double within = Seconds)
        {
            for (int i = 0; i < times; i++) steps.Add(new(Math.Round(random.NextDouble() * within, 2), name, random.Next()));
        }
    }

    public const string Kind = "ruled-space";

    /// <summary>The time within which all steps start. It is long enough for several automatic seals.</summary>
    public const double Seconds = 16;
}

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Draws the plans of the seeds from <see cref="Plan.FirstWithGroup"/> on.</summary>
/// <remarks>The first line of such a plan has the seed, the number of devices, and the sealer.</remarks>
internal static class GroupPlan
{
    public static Plan Draw(int seed)
    {
        var random = new Random(seed);
        int devices = random.Next(3, 6);
        var steps = new List<Step>();
        Add(ClubWrites.Write, random.Next(8, 20));
        Add(ClubWrites.Race, random.Next(1, 3));
        Add(ClubMembers.Join, 1, within: 1);
        Add(ClubMembers.Join, devices - random.Next(2, 4), within: Seconds / 2);
        foreach (string step in ClubMembers.Rare.Concat(ClubFaults.All).Where(_ => random.Next(5) < 2)) Add(step, random.Pick([1, 1, 2, 3]));
        string sealer = random.Next(3) == 0 ? DeviceSeals : RelaySeals;
        Add(ClubForgetting.Forget, random.Pick([0, 0, 1, 1, 2]));
        Add(ClubForgetting.Absence, random.Pick([0, 0, 0, 1]));
        Add(ClubMove.Move, random.Pick([0, 0, 0, 1]));
        Add(ClubFaults.NoticedRestore, random.Pick([0, 0, 0, 1, 2]));
        Add(ClubFaults.OnlyRelay, random.Pick([0, 0, 1]), within: 0);
        return new(seed, devices, Kind, sealer, [.. steps.OrderBy(step => step.At)]);

        void Add(string name, int times, double within = Seconds)
        {
            for (int i = 0; i < times; i++) steps.Add(new(Math.Round(random.NextDouble() * within, 2), name, random.Next()));
        }
    }

    public const string Kind = "group", RelaySeals = "relay-seals", DeviceSeals = "device-seals";

    /// <summary>The time within which all steps start.</summary>
    private const double Seconds = 24;
}

namespace Hhs.Bench.GroupAims;

/// <summary>The command line of <see cref="RelayCostScenario"/>. <c>Writes</c> and <c>LoneWrites</c> count those of one device in one round.</summary>
internal sealed record RelayCostOptions(int Devices, int Writes, int LoneWrites, int Rounds, string[] Words)
{
    /// <summary>True to leave Hocuspocus out.</summary>
    public bool IsAlone => Words.Contains(AloneOption);

    /// <summary>Returns the reason why the scenario cannot run, or null.</summary>
    public string? FindError()
    {
        if (Words.FirstOrDefault(word => word != AloneOption) is { } unknown) return $"unknown '{unknown}': use {AloneOption}";
        if (Devices is < 1 or > 1_000) return "DEVICES must be from 1 to 1000";
        return Writes < 1 || LoneWrites < 1 || Rounds < 1 ? "WRITES, LONE-WRITES and ROUNDS must be at least 1" : null;
    }

    private const string AloneOption = "--alone";
}

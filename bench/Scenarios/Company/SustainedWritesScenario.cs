namespace Hhs.Bench.Company;

/// <summary>On a new server, all devices write as fast as it confirms: first to their own collections, and then to a shared one.</summary>
/// <remarks>
/// Both libraries get the same number of writes, and a shared round lasts until every device has every write. So they do the same work at any speed.
/// A device's first write to a collection is measured apart, because it happens only once.
/// </remarks>
internal static class SustainedWritesScenario
{
    public static async Task RunAsync(TextWriter output, int devices, int ownWrites, int sharedWrites, CompanyOptions options)
    {
        Round[] own = ownWrites == 0 ? [] :
        [
            new("the first write to an own map", IsShared: false, WritesPerDevice: 1, Aim: ""),
            new("own writes, on a new server", IsShared: false, ownWrites, Aim: "4x"),
            new("own writes, again", IsShared: false, ownWrites, Aim: "4x"),
        ];
        Round[] shared = sharedWrites == 0 ? [] :
        [
            new("the first write to a shared map", IsShared: true, WritesPerDevice: 1, Aim: "4x"),
            new("shared writes", IsShared: true, sharedWrites, Aim: "1.5x"),
        ];
        Round[] rounds = [.. own, .. shared];

        bool hasHocuspocus = await options.InstallHocuspocusAsync();
        foreach (int size in options.Sizes(devices))
        {
            var ours = await MeasureAsync(new HhsCompany(size, jobsPerDevice: 1, options), size, rounds);
            var theirs = hasHocuspocus ? await MeasureAsync(new HocuspocusCompany(size, jobsPerDevice: 1), size, rounds) : null;
            var report = new Report(output, $"{size} devices");
            foreach (var (index, round) in rounds.Index())
            {
                int writes = size * round.WritesPerDevice;
                report.ProcessorTime(round.Name, "ms each", ours[index], theirs?[index], time => time.TotalMilliseconds / writes, round.Aim);
                report.BesideHocuspocus($"{round.Name}, in a second", ours[index], theirs?[index], cost => writes / cost.Elapsed.TotalSeconds);
            }
        }
    }

    private static async Task<List<Cost>> MeasureAsync(ICompany company, int devices, Round[] rounds)
    {
        await using (company)
        {
            await company.PrepareAsync();
            await company.FirstSyncAsync();
            List<Cost> costs = [];
            foreach (var round in rounds) costs.Add(await Cost.MeasureAsync(company.Server, () => round.RunAsync(company, devices)));
            return costs;
        }
    }

    private sealed record Round(string Name, bool IsShared, int WritesPerDevice, string Aim)
    {
        public Task RunAsync(ICompany company, int devices) =>
            IsShared ? company.WriteSharedAsync(devices, WritesPerDevice) : company.WriteOwnAsync(devices, WritesPerDevice);
    }
}

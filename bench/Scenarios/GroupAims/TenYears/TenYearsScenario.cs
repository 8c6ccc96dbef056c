using Hhs.Bench.Peers;
using Hhs.Groups.Tests.Forgetting;

namespace Hhs.Bench.GroupAims;

/// <summary>Compares a group after ten years with a fresh one that has the same items. See bench/README.md#a-groups-ten-years.</summary>
internal static class TenYearsScenario
{
    public static async Task<int> RunAsync(TextWriter output, int members, int departures, int transactions, int items)
    {
        if (members is < GroupLife.MembersMin or > 2_000 || departures < 0 || items < 10 || transactions < items)
        {
            Console.Error.WriteLine($"MEMBERS must be from {GroupLife.MembersMin} to 2000, DEPARTURES at least 0, and ITEMS from 10 to TRANSACTIONS");
            return 2;
        }
        var (shape, folder) = (new LifeShape(members, departures, transactions, items, Days: 3_652), Directory.CreateTempSubdirectory("hhs-bench-"));
        try
        {
            var old = await LifeFigures.MeasureAsync(output, shape, Path.Combine(folder.FullName, "old"));
            var fresh = await LifeFigures.MeasureAsync(output, shape.Fresh(), Path.Combine(folder.FullName, "fresh"));
            Comparison.PrintTo(output, LinesOf(old, fresh));
            return 0;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Comparison[] LinesOf(LifeFigures old, LifeFigures fresh)
    {
        return
        [
            Line("the roster's blocks and snapshot, MB", "", life => life.RelayBytes.Roster / Megabyte),
            Line("the relay's other logs and snapshot, MB", "", life => life.RelayBytes.Rest / Megabyte),
            Line("a device's other logs and snapshot, MB", "", life => life.DeviceBytes.Rest / Megabyte),
            .. Pair("the relay's store", "MB", life => life.RelayDisk, Megabyte),
            .. Pair("a device's store", "MB", life => life.DeviceDisk, Megabyte),
            .. Pair("a newcomer's replica", "ms", life => life.Newcomer, 1),
            .. Pair("a replica's next start", "ms", life => life.Start, 1),
            new("an app's first sync, with the roster, s", "", old.AppFirstSync, ("fresh", fresh.AppFirstSync)),
            new("an app's next start, with the roster, s", "", old.AppNextStart, ("fresh", fresh.AppNextStart)),
            new("all running replicas in the tenth year, s", "", Figures.Of(old.Tenths[^1]), ("the second year", Figures.Of(old.Tenths[1]))),
        ];

        Comparison[] Pair(string what, string unit, Func<LifeFigures, SplitCost> cost, double scale) =>
        [
            Line($"{what}, apart from the roster, {unit}", "2 x", life => cost(life).Rest / scale),
            Line($"the same with the roster, {unit}", "", life => cost(life).Total / scale),
        ];

        Comparison Line(string what, string goal, Func<LifeFigures, double> figure) =>
            new(what, goal, Figures.Of(figure(old)), ("fresh", Figures.Of(figure(fresh))));
    }

    private const double Megabyte = 1e6;
}

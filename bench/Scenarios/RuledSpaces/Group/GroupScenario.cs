using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.RuledSpaces;

/// <summary>Compares the first sync and next visit of a group's space with their baselines. See bench/README.md#a-groups-space.</summary>
internal sealed class GroupScenario(GroupDevices devices, GroupShape shape, int visits, GroupOptions options, string folder)
{
    private readonly List<Comparison> _lines = [];
    private string? _releasedProgram;

    public static async Task<int> RunAsync(TextWriter output, int posts, int visits, string[] words)
    {
        var options = new GroupOptions(words);
        if (options.FindError(posts) is { } error)
        {
            Console.Error.WriteLine(error);
            return 2;
        }
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        var devices = new GroupDevices(output, options.Stores ?? folder.FullName);
        var scenario = new GroupScenario(devices, new(posts, options.Guests), visits, options, folder.FullName);
        try
        {
            foreach (string row in options.Rows) await scenario.MeasureAsync(row);
            return 0;
        }
        finally
        {
            Comparison.PrintTo(output, scenario._lines);   // The finished rows are of use after a failure too.
            await devices.DisposeAsync();
            folder.Delete(recursive: true);
        }
    }

    private async Task MeasureAsync(string row)
    {
        switch (row)
        {
            case "visit":
                var founderOnly = await devices.PageAsync("ten posts without guests", new(Posts: 10, Guests: 0));
                await CompareVisitsAsync("a page's next visit", "1.3 x", await PageAsync(), await TenPostsAsync(), founderOnly);
                break;
            case "sync":
                GroupDevice[] released = options.IsAlone ? [] : [await devices.PageAsync("release", shape, PreviousRelease.PageFiles)];
                CompareFirstSyncs("a page's first sync", "0.4 x", [await PageAsync(), .. released]);
                break;
            case "jazz":
                GroupDevice[] pair = [await PageAsync(), await devices.JazzAsync(shape)];
                CompareFirstSyncs("a page's first sync", "", pair);
                await CompareVisitsAsync("a page's next visit", "1 x", pair);
                break;
            case "map":
                await CompareWithTenPostsAsync("a private map", "1.5 x", shape with { IsMap = true });
                break;
            case "unsealed":
                await CompareWithTenPostsAsync($"{shape.Posts / 10:N0} unsealed", "2 x", shape with { Unsealed = shape.Posts / 10 });
                break;
            case "seals":
                await CompareWithTenPostsAsync("a seal for each post", "2 x", shape with { PerSeal = 1 });
                break;
            case "sealer":
                await CompareSealersAsync("a page's next visit", "1.3 x", await PageAsync(), await TenPostsAsync());
                break;
            case "app":
                await CompareAppsAsync();
                break;
            case "memory":
                await CompareMemoryAsync(10 * shape.Posts);
                break;
            default:
                throw new UnreachableException(row);
        }
    }

    private Task<GroupDevice> PageAsync() => devices.PageAsync("page", shape);

    private Task<GroupDevice> TenPostsAsync() => devices.PageAsync("ten posts", shape with { Posts = 10 });

    private async Task<GroupDevice[]> StartAppsAsync(GroupShape size)
    {
        var ours = await devices.AppAsync("app", size, AppContext.BaseDirectory);
        if (options.IsAlone) return [ours];
        _releasedProgram ??= await PreviousRelease.CopyProgramAsync(Path.Combine(folder, "program"));
        return [ours, await devices.AppAsync("release", size, _releasedProgram)];
    }

    private async Task CompareWithTenPostsAsync(string name, string goal, GroupShape variant) =>
        await CompareVisitsAsync($"a page's next visit, {name}", goal, await devices.PageAsync(name, variant), await TenPostsAsync());

    private async Task CompareAppsAsync()
    {
        var apps = await StartAppsAsync(shape);
        CompareFirstSyncs("an app's first sync", "0.85 x", apps);
        await CompareVisitsAsync("an app's next start", "0.3 x", apps);
        await CompareSealersAsync("an app's next start", "0.3 x", apps);
    }

    private async Task CompareMemoryAsync(int posts)
    {
        var apps = await StartAppsAsync(shape with { Posts = posts });
        AddMemory($"an app's first sync of {posts:N0}", "0.7 x", FirstSyncsOf(apps));
        AddMemory($"an app's next start with {posts:N0}", "0.35 x", await TakeTurnsAsync(apps, turns: 1));
    }

    private async Task CompareSealersAsync(string work, string goal, params GroupDevice[] sides)
    {
        if (visits == 0) return;
        foreach (var side in sides) await side.BecomeSealerAsync();
        await CompareVisitsAsync($"{work}, as the sealer", goal, sides);
    }

    private async Task CompareVisitsAsync(string work, string goal, params GroupDevice[] sides)
    {
        if (visits > 0) AddTimes(work, goal, await TakeTurnsAsync(sides, visits));
    }

    private void CompareFirstSyncs(string work, string goal, GroupDevice[] sides) => AddTimes(work, goal, FirstSyncsOf(sides));

    private static Side[] FirstSyncsOf(GroupDevice[] sides) => [.. sides.Select(device => new Side(device, [device.FirstSync]))];

    private static async Task<Side[]> TakeTurnsAsync(GroupDevice[] compared, int turns)
    {
        Side[] sides = [.. compared.Select(device => new Side(device, []))];
        for (int turn = 0; turn < turns; turn++)
        {
            foreach (var side in sides) side.Visits.Add(await side.Device.VisitAgainAsync());
        }
        return sides;
    }

    private void AddTimes(string work, string goal, Side[] sides)
    {
        AddLine($"{work}, s", goal, sides, visit => visit.Seconds);
        AddLine("the same until idle, s", "", sides, visit => visit.SecondsUntilIdle);
    }

    private void AddMemory(string work, string goal, Side[] sides)
    {
        AddLine($"the heap after {work}, MiB", goal, sides, visit => visit.HeapMiB);
        AddLine("its peak working set, MiB", "", sides, visit => visit.PeakMiB);
    }

    private void AddLine(string what, string goal, Side[] sides, Func<GroupVisit, double> figure) =>
        _lines.Add(new(what, goal, sides[0].FiguresOf(figure), [.. sides[1..].Select(side => (side.Device.Name, side.FiguresOf(figure)))]));

    private sealed record Side(GroupDevice Device, List<GroupVisit> Visits)
    {
        public Figures FiguresOf(Func<GroupVisit, double> figure)
        {
            var figures = new Figures();
            foreach (var visit in Visits) figures.Add(figure(visit));
            return figures;
        }
    }
}

using System.Text.Json;
using Hhs.Bench.Peers;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures the first sync of a group's new page and app, also just before a new base. See bench/README.md#a-groups-newcomer.</summary>
internal sealed class NewcomerScenario(TextWriter output, NewcomerOptions options, string folder)
{
    private readonly ClubHistories _histories = new(output, options.Histories ?? folder);
    private readonly GroupShape _shape = new(options.Posts, options.Members);
    private readonly List<Comparison> _lines = [];

    public static async Task<int> RunAsync(TextWriter output, NewcomerOptions options)
    {
        if (options.FindError() is { } error)
        {
            Console.Error.WriteLine(error);
            return 2;
        }
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        var (scenario, baselines) = (new NewcomerScenario(output, options, folder.FullName), new GroupDevices(output));
        try
        {
            if (options.Has("page")) await scenario.MeasurePagesAsync(baselines);
            if (options.Has("app")) await scenario.MeasureAppsAsync();
            return 0;
        }
        finally
        {
            Comparison.PrintTo(output, scenario._lines);   // The finished rows are of use after a failure too.
            await baselines.DisposeAsync();
            folder.Delete(recursive: true);
        }
    }

    private async Task MeasurePagesAsync(GroupDevices baselines)
    {
        Side usual = new(), worst = new(), tenPosts = new(), jazz = new();
        for (int round = 0; round < options.Rounds; round++)
        {
            usual.Add(await PageAsync(_shape, options.Since));
            worst.Add(await PageAsync(_shape, options.SinceMax));
            tenPosts.Add(await PageAsync(new(GroupScreen.PageSize, Guests: 0), since: null));
            if (options.Other is null) continue;
            double[] seconds = await OtherNewcomers.MeasureAsync(output, options, Path.Combine(options.Histories ?? folder, "other"));
            usual.OtherBuild.Add(seconds[0]);
            worst.OtherBuild.Add(seconds[1]);
        }
        if (options.Has("jazz")) jazz.Add(await baselines.JazzAsync(_shape));

        foreach (var (work, side) in CasesOf("a page's", usual, worst))
        {
            _lines.Add(new($"{work}, s", "2 x", side.Shown, ("ten posts", tenPosts.Shown), ("Jazz", jazz.Shown)));
            if (side.OtherBuild.Any) _lines.Add(new("the same beside another build, s", "0.5 x", side.Shown, ("other build", side.OtherBuild)));
            _lines.Add(new("the same until idle, s", "", side.UntilIdle, ("ten posts", tenPosts.UntilIdle)));
            if (jazz.UntilIdle.Any) _lines.Add(new("the same beside Jazz, s", "1 x", side.UntilIdle, ("Jazz", jazz.UntilIdle)));
        }
    }

    private async Task MeasureAppsAsync()
    {
        Side usual = new(), worst = new();
        for (int round = 0; round < options.Rounds; round++)
        {
            usual.Add(await AppAsync(options.Since));
            worst.Add(await AppAsync(options.SinceMax));
        }
        foreach (var (work, side) in CasesOf("an app's", usual, worst))
        {
            _lines.Add(new($"{work}, s", "", side.Shown));
            _lines.Add(new("the same until idle, s", "", side.UntilIdle));
        }
    }

    private (string Work, Side Side)[] CasesOf(string whose, Side usual, Side worst) =>
    [
        ($"{whose} first sync, with {options.Since:N0} posts after the base", usual),
        ($"{whose} first sync just before a new base, with {options.SinceMax:N0}", worst),
    ];

    private async Task<GroupDevice> PageAsync(GroupShape shape, int? since)
    {
        await using var devices = new GroupDevices(output);
        var (browser, origin) = await devices.BrowserAsync("visitGroup");
        await using var club = await Club.StartAsync(_histories.Of(shape, since), origin);
        return await JoinAsync(club, new(output, NameOf("page", shape, since), Club.ScreenOf(shape), browser.VisitAsync));
    }

    private async Task<GroupDevice> AppAsync(int since)
    {
        await using var club = await Club.StartAsync(_histories.Of(_shape, since));
        return await JoinAsync(club, new(output, NameOf("app", _shape, since), Club.ScreenOf(_shape), VisitAsync));

        async Task<GroupVisit> VisitAsync(VisitKind kind, string invitation)
        {
            using var app = new ColdProcess(OwnProcess.WithDefaultSettings("group-newcomer-app", Path.Combine(folder, $"{Guid.NewGuid()}"), invitation));
            return JsonSerializer.Deserialize<GroupVisit>(await app.LineAsync())!;
        }
    }

    private static async Task<GroupDevice> JoinAsync(Club club, GroupDevice device)
    {
        await device.JoinAsync(await club.InviteAsync());
        return await club.HasNewBaseAsync() ? throw new InvalidOperationException("the founder has written a base during the measurement") : device;
    }

    private static string NameOf(string device, GroupShape shape, int? since) =>
        $"{device} with {shape.Posts:N0} posts, {since ?? shape.Posts:N0} after the base";

    private sealed class Side
    {
        public Figures Shown { get; } = new();

        public Figures UntilIdle { get; } = new();

        public Figures OtherBuild { get; } = new();

        public void Add(GroupDevice device)
        {
            Shown.Add(device.FirstSync.Seconds);
            UntilIdle.Add(device.FirstSync.SecondsUntilIdle);
        }
    }
}

using Hhs.Bench.GroupAims;
using Hhs.Bench.Peers;

namespace Hhs.Bench.ReturnVisit;

/// <summary>Measures a post below a long list, and a search, in the co-op's page. See bench/README.md#a-long-forum.</summary>
internal static class LongForumScenario
{
    public static async Task<int> RunAsync(TextWriter output, int posts, int shown, int rounds, string[] options)
    {
        string? histories = ClubHistories.FolderIn(options);
        if (options.Any(option => option != ClubHistories.Option + histories) || shown <= GroupScreen.PageSize || posts < 2 * shown || rounds is < 1 or > 9)
        {
            Console.Error.WriteLine($"SHOWN must be above ten and at most half of POSTS, ROUNDS from 1 to 9, and the option is {ClubHistories.Option}FOLDER");
            return 2;
        }
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            await using var timer = new VisitTimer(folder.FullName);
            await timer.StartAsync();
            await using var site = new CoopSite("co-op", folder.FullName, timer);
            var history = new ClubHistories(output, histories ?? folder.FullName).Of(new(posts, Math.Min(posts / 10, GuestsMax)));
            await using var club = await Club.StartAsync(history, site.Address.TrimEnd('/'));
            site.FurtherProbe = timer.Script("long-forum.mjs").Replace("{{relay}}", club.Address, StringComparison.Ordinal);
            await site.StartAsync(posts: "{}");
            await timer.VisitAsync(site.Name, $"{site.Address}#join={await club.InviteAsync()}", "visit", SnapshotPause);
            await timer.VisitAsync(site.Name, site.Address, "visit", SnapshotPause);
            Comparison.PrintTo(output, await MeasureAsync(timer, site, posts, shown, rounds));
            return 0;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<Comparison[]> MeasureAsync(VisitTimer timer, CoopSite site, int posts, int shown, int rounds)
    {
        var visits = new Figures();
        for (int round = 1; round < rounds; round++) visits.Add((await timer.VisitAsync(site.Name, site.Address, "visit"))["visit"].Milliseconds);
        var marks = await timer.VisitAsync(site.Name, $"{site.Address}?shown={shown}&rounds={rounds}", "done");
        visits.Add(marks["visit"].Milliseconds);
        return
        [
            new($"a post until it is final, with {shown:N0} posts shown, ms", "1.5 x", FiguresOf("long"), ("ten", FiguresOf("short"))),
            new($"a search among {posts:N0} posts, ms", "0.1 x", FiguresOf("search"), ("a return visit", visits)),
        ];

        Figures FiguresOf(string work)
        {
            var figures = new Figures();
            for (int round = 1; round <= rounds; round++) figures.Add(marks[$"{work}-{round}"].Milliseconds - marks[$"before-{work}-{round}"].Milliseconds);
            return figures;
        }
    }

    private const int GuestsMax = 60;

    // A page saves its snapshot after a pause.
    private static readonly TimeSpan SnapshotPause = TimeSpan.FromSeconds(6);
}

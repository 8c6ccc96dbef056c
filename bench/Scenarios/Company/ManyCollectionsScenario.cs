using Hhs.CompanyApp;

namespace Hhs.Bench.Company;

/// <summary>The server creates many small collections. Then its start is compared with that of an empty store, and its feed is timed.</summary>
internal static class ManyCollectionsScenario
{
    public static async Task RunAsync(TextWriter output, int collections, int starts, CompanyOptions options)
    {
        foreach (int size in options.Sizes(collections))
        {
            var report = new Report(output, $"{size} collections");
            using var server = new CompanyServer(options);
            await server.StartAsync();   // The first start also creates the store, so it is no baseline.
            var empty = await MeasureStartAsync(server, starts);

            var creation = await Cost.MeasureAsync(server, () => server.CallAsync($"create-jobs/{size}"));
            report.ProcessorTime("creating them", "ms each", creation, null, time => time.TotalMilliseconds / size, aim: "2");
            report.Row("creating them, in a second", size / creation.Elapsed.TotalSeconds);
            report.Row("creating them, peak MiB", creation.PeakMiB);

            var full = await MeasureStartAsync(server, starts);
            report.Row("the start, s", full.Seconds, "1.5x", "an empty store", empty.Seconds);
            report.Row("the start, peak MiB", full.PeakMiB, "1.5x", "an empty store", empty.PeakMiB);

            var feed = await server.CallAsync<FeedTimes>($"time-feed/{size}");
            report.Row("a new feed catches up, s", feed.CatchUp.TotalSeconds);
            report.Row("a write to a new collection reaches the feed, ms", MedianMilliseconds(feed.NewCollection), "30",
                "a known collection", MedianMilliseconds(feed.KnownCollection));
        }
    }

    private static async Task<(double Seconds, double PeakMiB)> MeasureStartAsync(CompanyServer server, int starts)
    {
        List<TimeSpan> times = [];
        for (int i = 0; i < starts; i++) times.Add(await server.RestartAsync());
        return (MedianMilliseconds(times) / 1000, Cost.PeakOf(server));
    }

    private static double MedianMilliseconds(List<TimeSpan> times) => times.Order().ElementAt(times.Count / 2).TotalMilliseconds;
}

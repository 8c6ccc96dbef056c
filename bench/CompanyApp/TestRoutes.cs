using System.Diagnostics;
using System.Text.Json;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.CompanyApp;

/// <summary>The routes through which a scenario fills the server's store, and reads it.</summary>
public static class TestRoutes
{
    /// <summary>The number of items with which a job is created.</summary>
    public const int ItemsPerJob = 3;

    internal static void Map(WebApplication app)
    {
        IReplicatedMaps<Item> Family(string name) => app.Services.GetRequiredKeyedService<IReplicatedMaps<Item>>(name);

        app.MapGet("/fill/{family}/{key}/{count}", (string family, string key, int count) => Family(family)[key].PutAsync(Item.Many(count, firstSeed: 0)));
        app.MapGet("/count/{family}/{key}", (string family, string key) => Family(family)[key].CountAsync());
        app.MapGet("/create-jobs/{count}", (int count) => CreateJobsAsync(Family("jobs"), count));
        app.MapGet("/time-feed/{jobCount}", (int jobCount) => TimeFeedAsync(Family("jobs"), jobCount));

        // The baselines download the current items as JSON, which is ready in memory.
        byte[] download = [];
        app.MapGet("/prepare-download/{family}/{key}", async (string family, string key) => { download = await SerializeAsync(Family(family)[key]); });
        app.MapGet("/download", () => Results.Bytes(download, "application/json"));
    }

    private static async Task<byte[]> SerializeAsync(IReplicatedMap<Item> map) =>
        JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, Item>(await map.ToDictionaryAsync()), CompanyJson.Default.DictionaryStringItem);

    private static Task CreateJobsAsync(IReplicatedMaps<Item> jobs, int count) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 16 },
            async (job, cancel) => await jobs[$"{job}"].PutAsync(Item.Many(ItemsPerJob, job * ItemsPerJob), cancel));

    // Reads the feed to its end, and then times single writes until the feed has them.
    private static async Task<FeedTimes> TimeFeedAsync(IReplicatedMaps<Item> jobs, int jobCount)
    {
        var clock = Stopwatch.StartNew();
        await using var feed = jobs.FeedAsync(new Dictionary<string, string>()).GetAsyncEnumerator();
        HashSet<string> names = [];
        while (names.Count < jobCount && await feed.MoveNextAsync()) names.Add(feed.Current.Name);

        var times = new FeedTimes(clock.Elapsed, [], []);
        for (int round = 0; round < 5; round++)
        {
            times.KnownCollection.Add(await TimeWriteAsync($"{round * jobCount / 5}"));
            times.NewCollection.Add(await TimeWriteAsync($"new-{round}"));
        }
        return times;

        async Task<TimeSpan> TimeWriteAsync(string job)
        {
            string key = $"{Guid.NewGuid():N}";
            clock.Restart();
            var next = feed.MoveNextAsync();
            await jobs[job].PutAsync(key, Item.Of(1));
            while (await next && !feed.Current.Changes.Any(change => change.Key == key)) next = feed.MoveNextAsync();
            return clock.Elapsed;
        }
    }
}

/// <summary>The time that a new worker needs to catch up, and the delays of later writes.</summary>
public sealed record FeedTimes(TimeSpan CatchUp, List<TimeSpan> KnownCollection, List<TimeSpan> NewCollection);

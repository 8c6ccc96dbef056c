using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Bench.Tab;
using Hhs.Browser.Tests.Chromium;
using Hhs.Peer;

namespace Hhs.Bench.RuledSpaces;

/// <summary>A space with rules beside a private map with as many writes: a first sync and a next start, in an app and in a page.</summary>
/// <remarks>Each start is a new process or tab, and ends when it shows the newest posts. The two kinds take turns.</remarks>
internal static class RuledSpaceScenario
{
    public static async Task RunAsync(TextWriter output, int count, int rounds)
    {
        await using var site = Site.Folder is null ? null : await Site.StartAsync();
        await using var node = await HhsNode.StartAsync(
            new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = site is null ? [] : [site.Origin] } });
        var map = node.Map<Post>(Map, isPrivate: true);
        var (space, small) = (await node.RuledSpaceAsync<Forum>(Space, Town.Rules), await node.RuledSpaceAsync<Forum>("small", Town.Rules));
        string me = await space.AuthorAsync();
        output.WriteLine($"Writing {count:N0} posts to each, with a seal for every {PerSeal}.");
        await FillAsync(map, me, count);
        await FillAsync(space, me, count);
        await FillAsync(small, me, count / 10);

        Invitations invitations = new(await map.InviteAsync(MemberRight.Write, 2 * rounds), await space.InviteAsync(MemberRight.Write, 2 * rounds));
        List<Comparison> rows = [.. await CompareAsync("app", rounds, invitations, (kind, invitation) => StartAppTwiceAsync(kind, invitation, count))];
        if (site is null) output.WriteLine("Pages are left out: they need the files of 'dotnet publish src/Tab -c Release -o artifacts/tab'.");
        else rows.AddRange(await CompareAsync("page", rounds, invitations, (kind, invitation) => StartPageTwiceAsync(site, kind, invitation, count)));
        rows.AddRange(await CompareSizesAsync(space.Map(forum => forum.Posts), small.Map(forum => forum.Posts), me, count));
        Comparison.PrintTo(output, rows);
    }

    /// <summary>The measured app: shows the newest posts once it has all, and prints its peak memory.</summary>
    public static async Task ShowAsync(TextWriter output, string kind, string folder, int count, string invitation)
    {
        await using var peer = new HhsPeer { Folder = folder };
        var posts = kind == Map ? peer.Map<Post>(Map, isPrivate: true) : (await OpenSpaceAsync()).Map(forum => forum.Posts);
        if (kind == Map && invitation.Length > 0) await posts.JoinAsync(invitation);
        await foreach (var newest in Newest(posts).WatchAsync())
        {
            if (newest is [{ Value.Day: var day }, ..] && day == count - 1) break;
        }
        using var self = Process.GetCurrentProcess();
        output.WriteLine(self.PeakWorkingSet64 >> 20);

        Task<IRuledSpace<Forum>> OpenSpaceAsync() =>
            invitation.Length > 0 ? peer.JoinSpaceAsync<Forum>(Space, invitation) : peer.RuledSpaceAsync<Forum>(Space);
    }

    // Each write is awaited, so that it gets an entry of its own.
    private static async Task FillAsync(IReplicatedMap<Post> posts, string me, int count)
    {
        for (int i = 0; i < count; i++) await posts.PutAsync(Town.KeyOf(i), new(me, Town.TextOf(i), i));
    }

    private static async Task FillAsync(IRuledSpace<Forum> space, string me, int count)
    {
        var (posts, handle) = (space.Map(forum => forum.Posts), await space.SpaceAsync());
        for (int i = 0; i < count; i++)
        {
            await posts.PutAsync(Town.KeyOf(i), new(me, Town.TextOf(i), i));
            if ((i + 1) % PerSeal == 0) await handle.SealAsync();
        }
    }

    private static async Task<Comparison[]> CompareAsync(string host, int rounds, Invitations invitations, Func<string, string, Task<double[]>> startTwice)
    {
        string[] names = ["first sync, s", "first sync, MiB", "next start, s", "next start, MiB"];
        Figures[] map = [.. names.Select(_ => new Figures())], space = [.. names.Select(_ => new Figures())];
        for (int round = 0; round < rounds; round++)
        {
            foreach (var (figures, figure) in map.Zip(await startTwice(Map, invitations.ToMap))) figures.Add(figure);
            foreach (var (figures, figure) in space.Zip(await startTwice(Space, invitations.ToSpace))) figures.Add(figure);
        }
        return [.. names.Select((name, i) => new Comparison($"{host}: {name}", "2 x", space[i], ("private map", map[i])))];
    }

    private static async Task<double[]> StartAppTwiceAsync(string kind, string invitation, int count)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            return [.. await StartAsync(invitation), .. await StartAsync("")];
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        async Task<double[]> StartAsync(string link)
        {
            var clock = Stopwatch.StartNew();
            using var app = new ColdProcess("rules-app", kind, folder.FullName, $"{count}", link);
            double peak = (await app.FiguresAsync())[0];
            return [clock.Elapsed.TotalSeconds, peak];
        }
    }

    private static async Task<double[]> StartPageTwiceAsync(Site site, string kind, string invitation, int count)
    {
        await using var browser = await TabScenario.LaunchAsync();
        return [.. await StartAsync(invitation), .. await StartAsync("")];

        async Task<double[]> StartAsync(string link)
        {
            var clock = Stopwatch.StartNew();
            await using var page = (await TabScenario.OpenAsync(browser, site)).Page;
            await page.EvaluateFunctionAsync(ShowInPage, kind, link, count);
            double seconds = clock.Elapsed.TotalSeconds;
            return [seconds, await page.Workers[0].EvaluateExpressionAsync<double>("getDotnetRuntime(0).localHeapViewU8().length") / (1 << 20)];
        }
    }

    // The node stores in memory, so that the time of a flush does not hide the work.
    private static async Task<Comparison[]> CompareSizesAsync(IReplicatedMap<Post> large, IReplicatedMap<Post> small, string me, int count)
    {
        Figures largeWrites = new(), smallWrites = new(), largeQueries = new(), smallQueries = new();
        for (int i = count; i < count + Writes; i++)
        {
            await MeasureAsync(large, i, largeWrites, largeQueries);
            await MeasureAsync(small, i, smallWrites, smallQueries);
        }
        return
        [
            new($"a write at {count:N0} posts, ms", "2 x", largeWrites, ("at a tenth", smallWrites)),
            new($"a query at {count:N0} posts, ms", "2 x", largeQueries, ("at a tenth", smallQueries)),
        ];

        async Task MeasureAsync(IReplicatedMap<Post> posts, int number, Figures writes, Figures queries)
        {
            var clock = Stopwatch.StartNew();
            await posts.PutAsync(Town.KeyOf(number), new(me, Town.TextOf(number), number));
            writes.Add(clock.Elapsed.TotalMilliseconds);
            clock.Restart();
            if ((await Newest(posts).ToListAsync())[0].Value.Day != number) throw new InvalidOperationException("the query misses the last write");
            queries.Add(clock.Elapsed.TotalMilliseconds);
        }
    }

    private static MapQuery<Post> Newest(IReplicatedMap<Post> posts) => posts.OrderByDescending(post => post.Day).Take(20);

    private sealed record Post(string By, string Text, int Day, string? ReplyTo = null);

    private sealed record Forum(MapMember<Post> Posts);

    private sealed record Invitations(string ToMap, string ToSpace);

    private const string ShowInPage = """
        async (kind, invitation, count) => {
          const options = invitation ? { invitation } : {};
          const posts = kind === 'space' ? (await h.space(kind, options)).map('Posts') : await h.map(kind, options);
          const day = kind === 'space' ? 'day' : 'Day';
          for await (const newest of posts.watch({ orderBy: { [day]: 'desc' }, take: 20 })) if ([...newest.values()][0]?.[day] === count - 1) return;
        }
        """;

    private const string Map = "map", Space = "space";
    private const int PerSeal = 10;
    private const int Writes = 300;
}

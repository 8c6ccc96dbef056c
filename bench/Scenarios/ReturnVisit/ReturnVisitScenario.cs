using System.Text.Json.Nodes;
using Hhs.Bench.GroupAims;
using Hhs.Bench.Peers;
using Hhs.Browser.Tests;

namespace Hhs.Bench.ReturnVisit;

/// <summary>Measures a member's later visit to samples/Coop. See bench/README.md#a-return-visit.</summary>
internal sealed class ReturnVisitScenario(TextWriter output, string folder, VisitTimer timer, JsonObject posts, int rounds)
{
    private readonly Side _online = new(), _offline = new(), _other = new();
    private readonly Figures _plain = new(), _jazz = new();

    public static async Task<int> RunAsync(TextWriter output, int posts, int rounds, string[] options)
    {
        if (options.Any(option => option != Alone && !IsOther(option)))
        {
            Console.Error.WriteLine($"the options are {Alone} and {Other}FOLDER");
            return 2;
        }
        using var other = Array.Find(options, IsOther) is { } given ? new OtherBuild(given[Other.Length..]) : null;
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            await using var timer = new VisitTimer(folder.FullName);
            await timer.StartAsync();
            var scenario = new ReturnVisitScenario(output, folder.FullName, timer, MakePosts(posts), rounds);
            await scenario.MeasureAsync(options.Contains(Alone), other);
            scenario.Print();
            return 0;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static bool IsOther(string option) => option.StartsWith(Other, StringComparison.Ordinal);

    private static JsonObject MakePosts(int count)
    {
        var random = new Random(1);
        string Text() => string.Join(' ', Enumerable.Range(0, 24).Select(_ => random.GetString("abcdefghijklmnopqrstuvwxyz", 7)));
        JsonNode Post(int number) => new JsonObject { ["at"] = 1_700_000_000_000 + 1000L * number, ["text"] = Text() };
        return new(Enumerable.Range(0, count).Select(number => KeyValuePair.Create($"{number}", (JsonNode?)Post(number))));
    }

    // The sides take turns, because a machine's speed can drift by more than their difference.
    private async Task MeasureAsync(bool isAlone, OtherBuild? build)
    {
        if (!isAlone && await Library.InstallAsync(output) is { } why) throw new InvalidOperationException($"Jazz could not be installed: {why}");
        await using var online = await JoinAsync(new("ours", folder, timer), _online);
        await using var offline = await JoinAsync(new("ours-stopped", folder, timer), _offline);
        await offline.DisposeAsync();
        await using var other = build is null ? null : await JoinAsync(new("other", folder, timer, build), _other);
        using var jazz = isAlone ? null : new Library("jazz");
        string? jazzPage = jazz is null ? null : await JoinJazzAsync(jazz);
        string plainPage = await WritePlainPageAsync();
        await timer.VisitAsync("plain", plainPage, "content");

        for (int round = 0; round < rounds; round++)
        {
            _plain.Add((await timer.VisitAsync("plain", plainPage, "content"))["content"].Milliseconds);
            await ReturnAsync(online, _online);
            if (other is not null) await ReturnAsync(other, _other);
            await ReturnAsync(offline, _offline, isOnline: false);
            if (jazzPage is not null) _jazz.Add((await timer.VisitAsync("Jazz", jazzPage, "done"))["content"].Milliseconds);
        }
    }

    /// <summary>Returns the address of the page.</summary>
    private async Task<string> JoinJazzAsync(Library jazz)
    {
        var invitation = await jazz.AskAsync("found", ("posts", posts), ("page", $$"""
            <!DOCTYPE html><link rel="icon" href="data:,"><script type="module">{{timer.Script("visit-probe.mjs")}}
            import { visitMap } from './group-page.mjs'
            const finish = await visitMap(location.hash ? 'Join' : 'Next', decodeURIComponent(location.hash.slice(1)))
            mark('content')
            if (location.hash) await finish()
            mark('done')
            </script>
            """));
        string address = $"http://127.0.0.1:{invitation["port"]}/";
        await timer.VisitAsync("Jazz", $"{address}#{Uri.EscapeDataString(invitation.ToJsonString())}", "done");
        await timer.VisitAsync("Jazz", address, "done");
        return address;
    }

    private async Task<CoopSite> JoinAsync(CoopSite site, Side side)
    {
        await site.StartAsync(posts.ToJsonString());
        var founded = await timer.VisitAsync($"{site.Name}, founder", $"{site.Address}found.html", "invitation");
        site.TakeTraffic();
        await timer.VisitAsync(site.Name, $"{site.Address}#join={founded["invitation"].Text}", "final", LateWork);
        double kilobytes = site.TakeTraffic().Bytes / 1000.0;
        output.WriteLine($"{site.Name}: the first visit has downloaded {kilobytes:0} kB");
        side.DownloadKilobytes.Add(kilobytes);
        await timer.VisitAsync(site.Name, site.Address, "final", LateWork);
        return site;
    }

    private async Task ReturnAsync(CoopSite site, Side side, bool isOnline = true)
    {
        site.TakeTraffic();
        var marks = await timer.VisitAsync(site.Name, site.Address, isOnline ? "final" : "write", isOnline ? LateWork : default);
        int requests = site.TakeTraffic().Requests + (isOnline ? WebSockets : 0);
        var times = marks.OrderBy(mark => mark.Value.Milliseconds).Select(mark => $"{mark.Key} {mark.Value.Milliseconds:0} ms");
        output.WriteLine($"{site.Name}, {(isOnline ? "online" : "offline")}: {string.Join(", ", times)}, {requests} requests");
        foreach (var (name, mark) in marks) side[name].Add(mark.Milliseconds);
        side.Requests.Add(requests);
    }

    private async Task<string> WritePlainPageAsync()
    {
        File.Copy(Checkout.At("src/Tab/wwwroot/group-app/style.css"), Path.Combine(folder, "style.css"));
        var newest = posts.TakeLast(GroupScreen.PageSize).Select(post => $"""<article><p class="message">{post.Value!["text"]}</p></article>""");
        await File.WriteAllTextAsync(Path.Combine(folder, "plain.html"), $"""
            <!DOCTYPE html><meta charset="utf-8"><link rel="icon" href="data:,"><script>{timer.Script("visit-probe.mjs")}</script>
            <link rel="stylesheet" href="style.css">{string.Concat(newest)}
            """);
        return $"{timer.Origin}/plain.html";
    }

    private void Print() => Comparison.PrintTo(output,
    [
        .. LinesOf("online", _online, _other),
        new("the same until it is final, ms", "0.67 x", _online["final"], (OtherName, _other["final"])),
        .. LinesOf("offline", _offline, other: new()),
        new("requests of a visit", "5", _online.Requests, (OtherName, _other.Requests)),
        new("download of the first visit, kB", "0.75 x", _online.DownloadKilobytes, (OtherName, _other.DownloadKilobytes)),
    ]);

    private Comparison[] LinesOf(string network, Side side, Side other) =>
    [
        new($"first content, {network}, ms", "2 x", side["content"], ("plain HTML", _plain), (OtherName, other["content"])),
        new("the same beside Jazz, ms", "0.5 x", side["content"], ("Jazz", _jazz)),
        new($"a post is shown as unsent, {network}, ms", "2 x", side["unsent"], ("first content", side["content"])),
        new($"first write, {network}, ms", "", side["write"], (OtherName, other["write"])),
    ];

    private const string Alone = "--alone", Other = "--other=", OtherName = "other build";
    private const int WebSockets = 1;

    // The page and the browser look for updates some seconds after the start, and those requests count too. The browser then also stores compiled code.
    private static readonly TimeSpan LateWork = TimeSpan.FromSeconds(6);

    private sealed class Side
    {
        private readonly Dictionary<string, Figures> _times = [];

        /// <summary>The milliseconds until a mark of visit-probe.mjs.</summary>
        public Figures this[string mark] => _times.TryGetValue(mark, out var known) ? known : _times[mark] = new();

        public Figures Requests { get; } = new();

        public Figures DownloadKilobytes { get; } = new();
    }
}

using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Bench.ReturnVisit;
using Hhs.Bench.Tab;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures a group's texts, searches, imports, history and feed, in an app and in a page. See bench/README.md#a-groups-contents.</summary>
/// <remarks>
/// Both hosts get the same rules and the same list of <see cref="Work"/>. Each does a work through its own API, in <see cref="ContentsApp"/> and in
/// contents-page.mjs. Driving a page call by call from here would add the debugger's time to both sides of a ratio.
/// </remarks>
internal static class ContentsScenario
{
    public const string Rules = """
        { "maps": {
          "Agenda": { "fields": { "notes": "text" }, "add": {}, "edit": {} },
          "Bookings": { "fields": { "by": "string", "start": "time" }, "add": {}, "edit": {},
            "check": { "You have three.": "new.Bookings.where('by', after.by).filter(b, b.start > now).size() <= 3" } },
          "Expenses": { "fields": { "date": "string", "category": "string", "text": "string", "amount": "decimal(2)", "paidBy": "string" },
            "add": {}, "edit": {}, "check": { "An amount is positive.": "after.amount > 0" } } } }
        """;

    public static async Task<int> RunAsync(TextWriter output, ContentsOptions options)
    {
        if (options.FindError() is { } error)
        {
            Console.Error.WriteLine(error);
            return 2;
        }
        if (options.Hosts.Contains("page") && TabScenario.FilesOrComplain() is null) return 2;
        if (!options.IsTiered) OwnProcess.OptimizeAtOnce();

        // Each part has a new process or browser, so that no background work of another part counts.
        List<Comparison> lines = [];
        try
        {
            foreach (string host in options.Hosts)
            {
                foreach (var ratios in options.Parts)
                {
                    Work[] works = [.. ratios.SelectMany(ratio => new[] { ratio.Baseline, ratio.Work }).Distinct()];
                    var ms = await (host == "app" ? MeasureAppAsync(works, options.Rounds) : MeasurePageAsync(works, options.Rounds));
                    lines.AddRange(ratios.Select(ratio =>
                        new Comparison($"{host}: {ratio.What}, ms", ratio.Goal, ms[ratio.Work], (ratio.BaselineName, ms[ratio.Baseline]))));
                }
            }
            return 0;
        }
        finally
        {
            Comparison.PrintTo(output, lines);   // The finished rows are of use after a failure too.
        }
    }

    public static Task<HhsNode> StartRelayAsync(params string[] origins) =>
        HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true }, Transport = new() { Origins = origins } });

    private static async Task<Dictionary<Work, Figures>> MeasureAppAsync(Work[] works, int rounds)
    {
        await using var relay = await StartRelayAsync();
        using var app = new ColdProcess("group-contents-app", $"{relay.Address()}");
        return await TakeTurnsAsync(works, rounds, async work => (await app.AskAsync($"{work.Kind} {work.Size} {work.Writes}"))[0]);
    }

    private static async Task<Dictionary<Work, Figures>> MeasurePageAsync(Work[] works, int rounds)
    {
        await using var site = await Site.StartAsync();
        await using var relay = await StartRelayAsync(site.Origin);
        await using var browser = await TabScenario.LaunchAsync();
        var (page, clock) = (await browser.NewPageAsync(), new ThreadClock(browser.Process.Id));
        page.DefaultTimeout = 0;
        await page.GoToAsync(new Uri(site.Address, "blank.html").AbsoluteUri);
        string script = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "contents-page.mjs"));
        await page.EvaluateFunctionAsync(Start, script, $"{relay.Address()}", Rules);
        return await TakeTurnsAsync(works, rounds, async work =>
        {
            await page.EvaluateExpressionAsync($"works.{work.Kind}({work.Size}, {work.Writes}).then(work => {{ window.work = work; }})");
            await IdleWait.ForAsync(quietSeconds: 1, () => clock.Milliseconds() / 1000);
            double before = clock.Milliseconds();
            await page.EvaluateExpressionAsync("work()");
            return clock.Milliseconds() - before;
        });
    }

    // The works take turns, because a machine's speed drifts. The first round warms up.
    private static async Task<Dictionary<Work, Figures>> TakeTurnsAsync(Work[] works, int rounds, Func<Work, Task<double>> measure)
    {
        var ms = works.ToDictionary(work => work, _ => new Figures());
        for (int round = -1; round < rounds; round++)
        {
            foreach (var work in works) (round < 0 ? new() : ms[work]).Add(await measure(work) / work.Repetitions);
        }
        return ms;
    }

    private const string Start = """
        async (script, relay, rules) => {
          const { worksOf } = await import(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })));
          window.works = worksOf(relay, rules);
        }
        """;
}

using Hhs.Bench.Peers;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures pages: the next visit, a removal, and the first sync's cost of each member.</summary>
internal sealed class PageRows(TextWriter output, GroupAimsOptions options, ClubHistories histories) : IAsyncDisposable
{
    private readonly GroupDevices _devices = new(output);

    public async Task<Comparison[]> MeasureVisitsAsync()
    {
        var page = (await JoinAsync(new(options.Posts, options.Members))).Page;
        var tenPosts = (await JoinAsync(new(TenPosts, Guests: 0))).Page;
        Figures visits = new(), untilIdle = new(), theirVisits = new(), theirsUntilIdle = new();
        for (int round = 0; round < options.Rounds; round++)
        {
            Add(await page.VisitAgainAsync(), visits, untilIdle);
            Add(await tenPosts.VisitAgainAsync(), theirVisits, theirsUntilIdle);
        }
        return
        [
            new($"a page's next visit, with {options.Posts:N0} posts and {options.Members:N0} members, s", "1.2 x", visits, ("ten posts", theirVisits)),
            new("the same until idle, s", "", untilIdle, ("ten posts", theirsUntilIdle)),
        ];

        static void Add(GroupVisit visit, Figures shown, Figures idle)
        {
            shown.Add(visit.Seconds);
            idle.Add(visit.SecondsUntilIdle);
        }
    }

    /// <summary>Measures a group with half the members, because each of them has two readers: a device and a recovery phrase.</summary>
    public async Task<Comparison[]> MeasureRemovalsAsync()
    {
        // The history has removed the first guest.
        int[] removed = [.. Enumerable.Range(2, options.Rounds)];
        var shape = new GroupShape(options.Posts, Guests: Math.Max(options.Members / 2, removed[^1]));
        var (page, browser, club) = await JoinAsync(shape);
        Figures visits = new(), removals = new();
        for (int round = 0; round < options.Rounds; round++) visits.Add((await page.VisitAgainAsync()).Seconds);
        foreach (double seconds in await browser.MeasureRemovalsAsync(removed, club.RemoveAsync))
        {
            output.WriteLine($"{page.Name}, a removal: {seconds:0.00} s");
            removals.Add(seconds);
        }
        return [new($"a page's work for one removal among {2 * shape.Guests:N0} readers, s", "0.25 x", removals, ("its next visit", visits))];
    }

    /// <summary>Compares first syncs of ten posts with and without guests.</summary>
    public async Task<Comparison[]> MeasureFirstSyncsAsync()
    {
        var (crowded, empty) = ((await JoinAsync(new(TenPosts, options.Members))).Page, (await JoinAsync(new(TenPosts, Guests: 0))).Page);
        var cost = Figures.Of(1000 * (crowded.FirstSync.Seconds - empty.FirstSync.Seconds) / options.Members);
        return [new("a page's first sync, for each earlier member, ms", "", cost)];
    }

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    private async Task<(GroupDevice Page, GroupBrowser Browser, Club Club)> JoinAsync(GroupShape shape)
    {
        var (browser, origin) = await _devices.BrowserAsync("visitGroup");
        var club = _devices.Own(await Club.StartAsync(histories.Of(shape), origin));
        var page = new GroupDevice(output, $"group of {shape.Posts:N0} posts and {shape.Guests:N0} guests", Club.ScreenOf(shape), browser.VisitAsync);
        return (await page.JoinAsync(await club.InviteAsync()), browser, club);
    }

    private const int TenPosts = GroupScreen.PageSize;
}

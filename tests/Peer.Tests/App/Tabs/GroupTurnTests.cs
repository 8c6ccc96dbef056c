using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Hosting.Tests.Tabs;
using Hhs.Peer.Tests.Rules;

namespace Hhs.Peer.Tests.App;

/// <summary>A group in the turns of several tabs. Each turn has new versions.</summary>
[Trait("Category", "Long")]
public sealed class GroupTurnTests : Apps
{
    private readonly FakeBrowser _browser = new();

    [Fact(Timeout = Hang.Test)]
    public async Task A_stream_reports_each_write_and_removal_of_another_tab_once()
    {
        var (first, second) = (NewTab(), NewTab());
        var town = await first.Groups.OpenAsync<Town>("town", Town.Rules, cancel: Cancel);
        var posts = town.Map(maps => maps.Posts);
        await posts.PutAsync("kept", new(town.Me, "kept"), Cancel);
        await using var changes = posts.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.Equal(["+kept"], await TakeAsync(changes, 1));
        await posts.PutAsync("removed", new(town.Me, "removed"), Cancel);
        Assert.Equal(["+removed"], await TakeAsync(changes, 1));

        // These versions displace the one that the stream has shown last.
        for (int i = 0; i < 300; i++) await town.Map(maps => maps.Votes).PutAsync($"{i}{town.Me}", new(), Cancel);
        var others = (await second.Groups.OpenAsync<Town>("town", cancel: Cancel)).Map(maps => maps.Posts);
        await others.RemoveAsync("removed", Cancel);
        await others.PutAsync("added", new(town.Me, "added"), Cancel);
        await posts.CountAsync(Cancel);
        Assert.Equal(["+added", "-removed"], await TakeAsync(changes, 2));

        await others.CountAsync(Cancel);
        await posts.PutAsync("own", new(town.Me, "own"), Cancel);
        Assert.Equal(["+own"], await TakeAsync(changes, 1));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_paused_tab_learns_that_its_person_was_removed_during_the_turn_of_another_tab()
    {
        var relay = await RelayAsync();
        var anns = await Start("ann", relay).Groups.OpenAsync<Town>("town", Town.Rules, cancel: Cancel);
        var (first, second) = (NewTab(), NewTab());
        var town = await first.Groups.JoinAsync<Town>("town", await anns.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await using var statuses = town.WatchStatusAsync(Cancel).GetAsyncEnumerator(Cancel);
        await statuses.MoveNextAsync();
        Assert.Equal(MemberAccess.Write, statuses.Current.Access);

        var other = await second.Groups.OpenAsync<Town>("town", cancel: Cancel);
        await anns.RemoveAsync(town.Me, cancel: Cancel);
        await Eventually.Holds(async () => (await other.StatusAsync(Cancel)).Access == MemberAccess.Ended, "the second tab knows of the removal");
        await second.DisposeAsync();
        await first.OpenAsync(Cancel);
        while (statuses.Current.Access != MemberAccess.Ended) Assert.True(await statuses.MoveNextAsync());
    }

    private static async Task<string[]> TakeAsync(IAsyncEnumerator<ItemChange<Post>> changes, int count)
    {
        List<string> taken = [];
        while (taken.Count < count && await changes.MoveNextAsync()) taken.Add($"{(changes.Current.IsRemoved ? '-' : '+')}{changes.Current.Key}");
        return [.. taken.Order(StringComparer.Ordinal)];
    }

    private HhsPeer NewTab()
    {
        var app = Start("tab");
        TabLifetime.Attach(app, _browser.NewTab(),
            new() { Linger = TimeSpan.Zero, ReadDelay = TimeSpan.Zero, RecallLimit = Hang.Wait, StealAfter = Hang.Wait });
        return app;
    }
}

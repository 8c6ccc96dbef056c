using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Hosting.Tests.Tabs;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Counts the work that a tab does in a private map between two chances of the browser to paint.</summary>
[Trait("Category", "Long")]
public sealed class SteppedDecryptionTests : Apps
{
    private readonly FakeBrowser _browser = new();

    [Fact(Timeout = Hang.Test)]
    public async Task A_first_sync_and_a_start_without_a_snapshot_work_in_short_steps()
    {
        var founder = Ended(await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false }));
        var founded = founder.Map<string>("posts", isPrivate: true);
        for (int i = 0; i < Posts; i++) await founded.PutAsync($"{i}", "hello");
        var id = (await founded.RecordAsync()).Object.Id;

        var (first, joining) = await OpenTabAsync(id);
        var peer = first.Opened;
        await peer.Loop.InvokeAsync(() => ((FullCopyDriver)peer.Replicas.Follow(id)).Machine.Snapshots.Stop());
        var joined = first.Map<string>("posts", isPrivate: true);
        await joined.JoinAsync(await founded.InviteAsync(MemberRight.Write));
        Assert.Equal(Posts, await joined.CountAsync());
        Assert.False(await peer.Loop.GetAsync(() => ReferenceMarkers.Has(peer.Journal, id)), "each turn would open the map to scan it");
        await first.DisposeAsync();
        await founder.DisposeAsync();
        Assert.InRange(joining.Admitted.Most, 1, StepMax);
        AssertReadInSteps(joining);

        var (second, starting) = await OpenTabAsync(id);
        var handle = await second.FollowAsync(id);
        await using var changes = handle.Host.ChangesAsync(id, new ObjectMessages.Something(), null, Cancel).GetAsyncEnumerator(Cancel);
        var changed = changes.MoveNextAsync();
        var posts = second.Map<string>("posts", isPrivate: true);
        await posts.PutAsync("mine", "hello");
        Assert.True(await changed);
        Assert.Equal(Posts + 1, await posts.CountAsync());
        AssertReadInSteps(starting);
        Assert.DoesNotContain(Warnings, warning => warning.Contains("failed", StringComparison.Ordinal));
    }

    private static void AssertReadInSteps(Work work)
    {
        Assert.InRange(work.Decrypted.Total, Posts, 2 * Posts);
        Assert.InRange(work.Decrypted.Most, 1, StepMax);
    }

    private async Task<(HhsPeer App, Work Work)> OpenTabAsync(ContentHash id)
    {
        var (app, tab, work) = (Start("tab"), _browser.NewTab(), new Work(new(), new()));
        TabLifetime.Attach(app, tab, new());
        await app.OpenAsync(Cancel);
        var objects = app.Opened.Replicas;
        await objects.Loop.InvokeAsync(() => (objects.DecryptionWaitMax, tab.OnYield) = (Hang.Wait, Count));
        return (app, work);

        void Count()
        {
            if (objects.FindOpen(id) is not { Object: PrivateObject obj, Local.Members: not null }) return;
            work.Admitted.Reach(obj.Scope.Log.Count);
            work.Decrypted.Reach(obj.Decryptions);
        }
    }

    private sealed record Work(Counter Admitted, Counter Decrypted);

    private sealed class Counter
    {
        private int? _total;   // Background work can begin before the first count.

        public int Total => _total ?? 0;

        public int Most { get; private set; }

        public void Reach(int total) => (Most, _total) = (Math.Max(Most, total - (_total ?? total)), total);
    }

    private const int Posts = 600, StepMax = 4 * SteppedDecryption.StepEntries;
}

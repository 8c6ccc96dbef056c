using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Loop;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The steps that the tests of lost relays and leaving owners share.</summary>
public abstract class TroubledClubs : Clubs
{
    /// <summary>Starts a device, runs a visit of its user, and stops it. The visit ends when a peer has all that the device has.</summary>
    protected async Task<T> VisitAsync<T>(string name, HhsNode relay, Func<HhsPeer, IGroup<Club>, Task<T>> visit)
    {
        await using var device = Start(name, relay);
        var result = await visit(device, await OpenAsync(device.Groups));
        await SyncAsync(device);
        return result;
    }

    protected Task VisitAsync(string name, HhsNode relay, Func<IGroup<Club>, Task> visit) => VisitAsync(name, relay, async (_, club) =>
    {
        await visit(club);
        return true;
    });

    /// <summary>Lets Ann found the group, and the guests join. All devices are stopped afterwards. Returns the guests' ids.</summary>
    protected Task<List<string>> FoundAsync(HhsNode relay, params string[] guests) => VisitAsync("ann", relay, async (_, club) =>
    {
        await FinalAsync(PostAsync(club, "first"));
        List<string> ids = [];
        foreach (string name in guests)
        {
            await using var guest = Start(name, relay);
            ids.Add((await AdmitAsync(club, guest.Groups)).Me);
            await SyncAsync(guest);
        }
        return ids;
    });

    protected static async Task SyncAsync(HhsPeer device)
    {
        await device.Opened.PrivateIndex.Home.UpdateAsync();
        Assert.True(await device.SyncAsync(Hang.Wait, Cancel));
    }

    protected static async Task TakeOverAsync(HhsPeer device, IGroup<Club> club, HhsNode? sealer, string? words = null) =>
        await GroupTakeover.TakeOverAsync(await device.FollowAsync(club.Id, Cancel), sealer?.Address().ToString(), words, Cancel);

    protected static async Task<GroupTrouble> TroubleAsync(IGroup<Club> club, GroupTroubleKind kind) =>
        (await WhenAsync(club, status => status.Troubles.Any(trouble => trouble.Kind == kind))).Troubles.First(trouble => trouble.Kind == kind);

    protected static Task ShowsFinalAsync(IGroup<Club> club, params string[] texts) => Eventually.Holds(
        async () => (await club.ReadFinalAsync(all => all.Posts, Cancel)).Keys.Order().SequenceEqual(texts.Order()), $"{string.Join(", ", texts)} are final");

    /// <summary>Waits until the review lists an undone post, and puts it back.</summary>
    protected static async Task PutBackAsync(IGroup<Club> club, string text)
    {
        var entries = club.WatchReviewAsync(Cancel).SelectMany(review => review);
        await (await entries.FirstAsync(entry => entry.ItemsOf(all => all.Posts).Any(post => post.Value.Text == text))).RetryAsync(Cancel);
    }

    /// <summary>Acts on a device's replica past its API, as a changed app would.</summary>
    private protected static async Task<T> OnReplicaAsync<T>(HhsPeer device, IGroup<Club> club, Func<GroupReplica, T> act)
    {
        var peer = device.Opened;
        var result = await peer.Loop.GetAsync(() =>
            act(((GroupMachine)((FullCopyDriver)peer.Replicas.GetOrOpen(club.Id)).Machine.Group!.Machine).Context!.Replica));
        await club.StatusAsync(Cancel);   // This causes the group's next step.
        return result;
    }
}

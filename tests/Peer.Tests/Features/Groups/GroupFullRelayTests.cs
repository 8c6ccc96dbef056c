using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A group reaches its relay's quota, and frees room without the relay's operator.</summary>
public sealed class GroupFullRelayTests : Albums
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_group_whose_history_fills_the_quota_goes_on_by_itself_once_a_manager_is_online()
    {
        var (relay, ann, bob) = await StartAsync();
        var ofBob = await AdmitAsync(await OpenAlbumAsync(ann), bob);
        await ann.DisposeAsync();
        await FinalAsync(PutNotesAsync(ofBob, 4));
        await FinalAsync(DeleteNotesAsync(ofBob, 4));
        await FinalAsync(PutNotesAsync(ofBob, 2));
        await WhenFullAsync(ofBob, isFull: true);
        var waiting = await PutAsync(ofBob, "waiting", new());

        var ofAnn = await OpenAlbumAsync(Start("ann", relay));

        Assert.True(await waiting.WhenFinalAsync(Cancel));
        await WhenFullAsync(ofBob, isFull: false);
        await Eventually.Holds(async () => (await ofAnn.ReadAsync(all => all.Photos, Cancel)).Keys.Order().SequenceEqual(["0", "1", "waiting"]), "all is here");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_group_whose_items_fill_the_quota_gets_room_by_deleting(bool ownerForgets)
    {
        var (relay, ann, bob) = await StartAsync();
        var ofAnn = await OpenAlbumAsync(ann);
        var ofBob = await AdmitAsync(ofAnn, bob);
        await FinalAsync(PutNotesAsync(ofBob, 8));
        await Eventually.Holds(() => WithReplicaAsync(ann, ofAnn, replica => replica.Sync.Peers is [{ Status.FirstChapter: > 0 }]), "the relay has dropped");
        await WhenFullAsync(ofBob, isFull: true);
        var waiting = await PutAsync(ofBob, "waiting", new());

        // A manager's next base would wait for ten seconds, unless her app has started since.
        await ann.DisposeAsync();
        if (!ownerForgets) await FinalAsync(DeleteNotesAsync(ofBob, 8));
        ann = Start("ann", relay);
        ofAnn = await OpenAlbumAsync(ann);
        if (ownerForgets) await DeleteNotesAsync(ofAnn, 8);
        if (ownerForgets) await ForgetAsync(ann, ofAnn);

        await WhenFullAsync(ofBob, isFull: false);
        Assert.True(await waiting.WhenFinalAsync(Cancel));
        Assert.Equal(["waiting"], (await ofBob.ReadAsync(all => all.Photos, Cancel)).Keys);
    }

    private async Task<(HhsNode Relay, HhsPeer Ann, HhsPeer Bob)> StartAsync()
    {
        var relay = Ended(await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true, Quotas = new() { ObjectBytesMax = QuotaBytes } },
        }));
        return (relay, Start("ann", relay), Start("bob", relay));
    }

    private static Task<TransactionOutcome> PutNotesAsync(IGroup<Album> album, int count) => album.TransactAsync(
        (all, tx) => { for (int key = 0; key < count; key++) tx.Put(all.Photos, $"{key}", new(Note: new('x', QuotaBytes / 8))); }, Cancel);

    private static Task<TransactionOutcome> DeleteNotesAsync(IGroup<Album> album, int count) =>
        album.TransactAsync((all, tx) => { for (int key = 0; key < count; key++) tx.Remove(all.Photos, $"{key}"); }, Cancel);

    private static ValueTask<GroupStatus> WhenFullAsync(IGroup<Album> album, bool isFull) =>
        album.WatchStatusAsync(Cancel).FirstAsync(status => status.Troubles.Any(trouble => trouble.Kind == GroupTroubleKind.Full) == isFull, Cancel);

    private const int QuotaBytes = 400_000;
}

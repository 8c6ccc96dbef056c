using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

[Trait("Category", "Long")]
public sealed class TransferTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task One_node_transfers_attachments_with_a_peer_that_is_connected_to_another()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.OfAsync(2);
        var list = await cluster[0].Objects.CreateAsync<LogHandle>("list");
        await using var peer = await HhsNode.StartAsync(new() { Peers = [cluster[1].Address()] });
        await peer.OpenAsync<LogHandle>(list.Id, cancel);
        await Eventually.Holds(async () => (await cluster[0].AttachmentPeers.SyncingPeersAsync(list.Id, cancel)).Contains(peer.KeyId), "the peer takes part");
        var whole = new Transfer(TransferOutcome.Whole, PeerHasAll: true);
        for (int i = 0; i < 3; i++)   // their ids decide which node has them
        {
            var photo = await peer.Attachments.AddAsync(new MemoryStream(new byte[70_000]), "photo.jpg", cancel: cancel);
            Assert.Equal(new(TransferOutcome.No), await cluster[0].AttachmentPeers.FetchAsync(photo.Id, 1, peer.KeyId, cancel));
            await Eventually.Holds(async () => await cluster[0].AttachmentPeers.FetchAsync(photo.Id, 2, peer.KeyId, cancel) == whole, "it has come");
            Assert.Equal(whole, await peer.AttachmentPeers.OfferAsync(photo.Id, cluster[1].KeyId, cancel));
        }
    }
}

using Hhs.Actors;
using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>One node of a cluster keeps the attachments of all.</summary>
[Trait("Category", "Long")]
public sealed class KeptAttachmentsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Attachments_sync_through_a_node_that_does_not_manage_them_also_after_the_managing_node_leaves()
    {
        await using var cluster = await TestCluster.OfAsync(2, settings => settings with { Attachments = new() { FetchMax = 1000 } });
        var younger = cluster[1];
        await using var phone = await HhsNode.StartAsync(new() { Peers = [younger.Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        var record = await younger.Objects.CreateAsync<RecordHandle>();
        var copy = new RecordHandle(await phone.OpenAsync(record.Id));
        await ExchangeAsync();
        Assert.NotEqual(cluster[0].Kept.IsStarted, younger.Kept.IsStarted);
        await cluster.LeaveAsync(cluster[0]);
        await ExchangeAsync();

        async Task ExchangeAsync()
        {
            var small = await phone.Attachments.AddAsync(new MemoryStream(new byte[1000]), "small.jpg");
            var large = await phone.Attachments.AddAsync(new MemoryStream(new byte[1001]), "large.jpg", preview: small);
            await copy.SetAsync("of the phone", large.ToLiteral());
            await Eventually.Holds(async () => (await younger.Attachments.StatusAsync(small)).Here == small.Size, "the small one has come unasked");
            using (younger.Kept.RequestDownload(large))
                await Eventually.Holds(async () => (await younger.Attachments.StatusAsync(large)).Here == large.Size, "the large one has come");
            var own = await younger.Attachments.AddAsync(new MemoryStream(new byte[10]), "own.jpg");
            await record.SetAsync("of the cluster", own.ToLiteral());
            await Eventually.Holds(async () => (await younger.Attachments.StatusAsync(own)).IsElsewhere, "the phone has the cluster's");
            Assert.Equal([large, own, small], (await younger.Kept.ListAsync(record.Id)).Select(kept => kept.Attachment));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_does_not_manage_attachments_serves_a_file_only_to_peers_on_the_allow_list()
    {
        await using var cluster = await TestCluster.OfAsync(2, settings => settings);
        var younger = cluster[1];
        await using var eve = await HhsNode.StartAsync(new() { Peers = [younger.Address()], Attachments = new() { FetchMax = 0 } });
        var board = await younger.Objects.CreateAsync<RecordHandle>();
        await eve.FollowAsync(board.Id);
        await Eventually.Holds(async () => await eve.AttachmentPeers.SyncingPeersAsync(board.Id, default) is [_], "Eve has the board");
        await younger.Peers.OfferToAsync(board.Id, new Audience.Keys([younger.KeyId]));
        await Eventually.Holds(async () => await eve.AttachmentPeers.SyncingPeersAsync(board.Id, default) is [], "Eve is removed");
        var plan = await younger.Attachments.AddAsync(new MemoryStream(new byte[100]), "plan.pdf");
        await board.SetAsync("plan", plan.ToLiteral());
        await Eventually.Holds(() => new AttachmentRecords(younger.Journal).Find(plan.Id) is { Referrers: [_] }, "the board names the plan");
        Assert.Equal(TransferOutcome.No, await FetchAsync());
        await younger.Peers.OfferToAsync(board.Id, new Audience.Keys([eve.KeyId]));
        await Eventually.Holds(async () => await FetchAsync() == TransferOutcome.Whole, "Eve has the plan");

        async Task<TransferOutcome> FetchAsync() => (await eve.AttachmentPeers.FetchAsync(plan.Id, 1, younger.KeyId, default)).Outcome;
    }
}

using Hhs.Actors;
using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A file goes only to peers that may download an object that names it, over real sockets.</summary>
public sealed class AllowListTests
{
    private static readonly HhsSettings Listening = new() { Listen = [new("ws://127.0.0.1:0")], Attachments = new() { FetchMax = 0 } };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_peer_removed_from_the_allow_list_gets_an_attachment_only_after_being_allowed_again(bool isPage)
    {
        await using var eve = await HhsNode.StartAsync(Listening);
        await using var node = isPage ? null : await HhsNode.StartAsync(new() { Peers = [eve.Address()] });
        await using var page = isPage ? new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync) : null;
        page?.AddPeer(eve.Address());
        var (files, key, journal) = isPage ? (new(page!), page!.Identity.KeyId, page.Journal) : (node!.Attachments, node.KeyId, node.Journal);
        var board = isPage ? new RecordHandle(await page!.CreateAsync(RecordPayloads.Create("board")))
            : await node!.Objects.CreateAsync<RecordHandle>("board");
        await OfferAsync(eve.KeyId);
        await eve.FollowAsync(board.Id, Cancel);
        await Eventually.Holds(async () => await eve.AttachmentPeers.SyncingPeersAsync(board.Id, Cancel) is [_], "Eve has the board");
        await OfferAsync(key);
        await Eventually.Holds(async () => await eve.AttachmentPeers.SyncingPeersAsync(board.Id, Cancel) is [], "Eve is removed");

        var plan = await files.AddAsync(new MemoryStream(new byte[100]), "plan.pdf");
        Assert.Equal(TransferOutcome.No, await FetchAsync());
        await board.SetAsync("plan", plan.ToLiteral());
        await Eventually.Holds(() => new AttachmentRecords(journal).Find(plan.Id) is { Referrers: [_] }, "the board names the plan");
        Assert.Equal(TransferOutcome.No, await FetchAsync());
        await OfferAsync(eve.KeyId);
        await Eventually.Holds(async () => await FetchAsync() == TransferOutcome.Whole, "Eve has the plan");

        Task OfferAsync(KeyId to) => isPage ? page!.SetAllowListAsync(board.Id, [to]) : node!.Peers.OfferToAsync(board.Id, new Audience.Keys([to]));

        async Task<TransferOutcome> FetchAsync() => (await eve.AttachmentPeers.FetchAsync(plan.Id, 1, key, Cancel)).Outcome;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_gets_only_the_attachments_of_objects_whose_allow_list_includes_it()
    {
        await using var relay = await HhsNode.StartAsync(Listening with { Relay = new() { Enabled = true } });
        await using var ann = await HhsNode.StartAsync(new());
        var (album, papers) = (await ann.Objects.CreateAsync<RecordHandle>("album"), await ann.Objects.CreateAsync<RecordHandle>("papers"));
        await ann.Peers.OfferToAsync(papers.Id, new Audience.Keys([ann.KeyId]));
        ann.Peers.Add(relay.Address());
        await Eventually.Holds(async () => await ann.AttachmentPeers.SyncingPeersAsync(album.Id, Cancel) is [_], "the relay has the album");
        ContentHash scan = await AddAsync(papers), photo = await AddAsync(album);
        await Eventually.Holds(() => relay.Journal.ReadIndex(photo).Count() == 2, "the relay has the photo");
        await Eventually.Holds(async () => (await ann.Kept.PendingAsync(null)).IsDone, "nothing more is offered");
        Assert.False(relay.Journal.Contains(scan, scan));

        await ann.Peers.OfferToAsync(papers.Id, new Audience.Keys([relay.KeyId]));
        await Eventually.Holds(() => relay.Journal.ReadIndex(scan).Count() == 2, "the relay has the scan, too");

        async Task<ContentHash> AddAsync(RecordHandle to)
        {
            var file = await ann.Attachments.AddAsync(new MemoryStream(new byte[100]), "file.jpg");
            await to.SetAsync("file", file.ToLiteral());
            return file.Id;
        }
    }
}

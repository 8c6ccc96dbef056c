using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments;

/// <summary>Transfers of a node and of a page.</summary>
public sealed class TransferTests : IAsyncDisposable
{
    private static readonly Transfer Whole = new(TransferOutcome.Whole, PeerHasAll: true), No = new(TransferOutcome.No);

    private readonly Stack<IAsyncDisposable> _running = [];
    private readonly RelayClock _clock = new();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_device_fetches_an_attachment_from_a_peer_but_not_an_unknown_id_an_ordinary_object_or_a_file_of_the_wrong_size(bool isPage)
    {
        var ann = await NodeAsync(new());
        var heard = new ConcurrentQueue<DiscoveryProtocol.Carried>();
        ann.Peers.AddDiscovery(ann.System.ActorOf(Props.Create(() => new Source(heard))), priority: 1);
        var (photo, other) = (await AddAsync(Unkept.FilesOf(ann.Runtime.Host), 3), await AddAsync(Unkept.FilesOf(ann.Runtime.Host), 2));
        var (list, unasked) = (await ann.Objects.CreateAsync<LogHandle>("list"), await ann.Objects.CreateAsync<LogHandle>("unasked"));
        var bob = await DeviceAsync(isPage, ann);
        var joins = new ConcurrentQueue<KeyId>();
        bob.Peers.PeerJoined += joins.Enqueue;
        Assert.Empty(await bob.Peers.SyncingPeersAsync(list.Id, Cancel));
        await bob.Follow(list.Id);
        await Eventually.Holds(async () => joins.Contains(ann.KeyId) && await bob.Peers.SyncingPeersAsync(list.Id, Cancel) is [_], "Ann takes part");

        Assert.Equal(No, await bob.Peers.FetchAsync(ContentHash.Of("nothing"u8), 1, ann.KeyId, Cancel));
        Assert.Equal(No, await bob.Peers.FetchAsync(unasked.Id, 1, ann.KeyId, Cancel));
        Assert.Equal(No, await bob.Peers.FetchAsync(other.Id, 1, ann.KeyId, Cancel));
        Assert.Equal(new(TransferOutcome.Silent), await bob.Peers.FetchAsync(photo.Id, 3, new(list.Id), Cancel));
        Assert.Equal(Whole, await bob.Peers.FetchAsync(photo.Id, 3, ann.KeyId, Cancel));
        Assert.Equal(Whole, await bob.Peers.FetchAsync(photo.Id, 3, ann.KeyId, Cancel));
        Assert.Equal(Whole, await bob.Peers.OfferAsync(photo.Id, ann.KeyId, Cancel));
        Assert.Equal(No, await bob.Peers.OfferAsync((await AddAsync(bob.Files, 1)).Id, ann.KeyId, Cancel));   // Ann is no relay

        Assert.Equal(photo.Size, (await bob.Files.StatusAsync(photo, Cancel)).Here);
        Assert.DoesNotContain(bob.Journal.Objects, one => one.EntryCount > 0 && (one.ObjectId == unasked.Id || one.ObjectId == other.Id));
        await Eventually.Holds(async () => await ann.AttachmentPeers.SyncingPeersAsync(photo.Id, Cancel) is [], "Bob has left");
        await Eventually.Holds(() => heard.Any(carried => carried.Topics.Contains(unasked.Id)), "discovery has heard of the lists");
        Assert.DoesNotContain(photo.Id, heard.SelectMany(carried => carried.Topics));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_relay_accepts_offered_attachments_within_its_quota_and_expires_those_that_no_peer_still_needs(bool isPage)
    {
        var quotas = new RelayQuotaSettings
        {
            BytesPerKeyMax = 20 * PieceCodec.Bytes, ObjectBytesMax = PieceCodec.Bytes, ObjectsPerKeyMax = 2, Retain = TimeSpan.FromDays(90),
        };
        var relay = await NodeAsync(new() { Relay = new() { Enabled = true, Quotas = quotas, SweepEvery = TimeSpan.FromMilliseconds(10) }, Clock = _clock });
        var (ann, bob) = (await DeviceAsync(isPage, relay), await DeviceAsync(isPage, relay));
        var (needed, replaced, film) = (await AddAsync(ann.Files, 3), await AddAsync(ann.Files, 1), await AddAsync(ann.Files, 40));
        Assert.Equal(Whole, await ann.Peers.OfferAsync(needed.Id, relay.KeyId, Cancel));
        await HostsAsync(needed);
        Assert.Equal(Whole, await ann.Peers.OfferAsync(replaced.Id, relay.KeyId, Cancel));
        await HostsAsync(needed, replaced);
        Assert.Equal(new(TransferOutcome.Declined), await ann.Peers.OfferAsync(film.Id, relay.KeyId, Cancel));
        await HostsAsync(needed, replaced);

        await _clock.RunAsync(relay.Journal, days: 70);
        Assert.True(await bob.Peers.RemindAsync(needed.Id, relay.KeyId, Cancel));
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Any(one => one.LastUsed == _clock.GetUtcNow()), "the relay has counted the use");
        Assert.Equal(0, bob.Journal.BytesOf(needed.Id));
        await _clock.RunAsync(relay.Journal, days: 70);   // attachments stay for 121
        await HostsAsync(needed);
        Assert.Equal(Whole, await bob.Peers.FetchAsync(needed.Id, 3, relay.KeyId, Cancel));

        Task HostsAsync(params Attachment[] all) => Eventually.Holds(async () =>
        {
            var left = (await relay.Peers.HostedAsync()).Select(one => one.Users == 0 ? one.Id : default).ToHashSet();
            return left.SetEquals(all.Select(one => one.Id)) && left.SetEquals(AttachmentIndex.All(relay.Journal).Keys);
        }, $"the relay has {all.Length} attachments, and everybody has left them");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_simultaneous_fetch_and_offer_of_one_attachment_both_complete(bool isPage)
    {
        var ann = await NodeAsync(new());
        var bob = await DeviceAsync(isPage, ann);
        var photo = await AddAsync(bob.Files, 4);
        var fetch = ann.AttachmentPeers.FetchAsync(photo.Id, 4, bob.Key, Cancel);
        await Eventually.Holds(() => ann.Journal.BytesOf(photo.Id) > 0, "it has begun");
        Assert.Equal(Whole, await bob.Peers.OfferAsync(photo.Id, ann.KeyId, Cancel));
        Assert.Equal(Whole, await fetch);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_restart_no_attachment_is_loaded_or_asked_for()
    {
        var folder = Directory.CreateTempSubdirectory("hhs-quiet");
        try
        {
            var relay = await NodeAsync(new() { Relay = new() { Enabled = true } });
            Attachment photo;
            await using (var before = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName })) photo = await AddAsync(Unkept.FilesOf(before.Runtime.Host), 1);
            await using var ann = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName, Peers = [relay.Address()] });
            await Eventually.Holds(async () => await ann.AttachmentPeers.PersistentPeersAsync(Cancel) is [_], "Ann is connected");
            var list = await ann.Objects.CreateAsync<LogHandle>("list");   // asked for after all that was stored
            await Eventually.Holds(() => relay.Journal.BytesOf(list.Id) > 0, "the relay has the list");
            Assert.Equal(list.Id, Assert.Single(await relay.Peers.HostedAsync()).Id);
            Assert.DoesNotContain(ObjectsActor.ActorName(photo.Id), ann.Actors("objects")!.Children.Select(child => child.Name));
            Assert.Equal(Whole, await ann.AttachmentPeers.OfferAsync(photo.Id, relay.KeyId, Cancel));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var one in _running) await one.DisposeAsync();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static Task<Attachment> AddAsync(AttachmentStore to, int pieces) => to.AddAsync(new MemoryStream(new byte[pieces * PieceCodec.Bytes]), "photo.jpg");

    private async Task<HhsNode> NodeAsync(HhsSettings settings)
    {
        var node = await HhsNode.StartAsync(settings with { Listen = [new("ws://127.0.0.1:0")], Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } });
        _running.Push(node);
        return node;
    }

    private async Task<Device> DeviceAsync(bool isPage, HhsNode peer)
    {
        Device device;
        if (isPage)
        {
            var page = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
            _running.Push(page);
            page.AddPeer(peer.Address());
            device = new(page.Identity.KeyId, page.AttachmentPeers, Unkept.FilesOf(page), page.Journal, page.FollowAsync);
        }
        else
        {
            var node = await NodeAsync(new() { Peers = [peer.Address()] });
            device = new(node.KeyId, node.AttachmentPeers, Unkept.FilesOf(node.Runtime.Host), node.Journal, id => node.FollowAsync(id));
        }
        await Eventually.Holds(async () => (await device.Peers.PersistentPeersAsync(Cancel)).Contains(peer.KeyId), "it is connected");
        await Eventually.Holds(async () => (await peer.Peers.ListAsync()).Any(one => one.KeyId == device.Key), "the peer knows so");
        return device;
    }

    private sealed record Device(KeyId Key, IAttachmentPeers Peers, AttachmentStore Files, IJournal Journal, Func<ContentHash, Task> Follow);

    private sealed class Source : ReceiveActor
    {
        public Source(ConcurrentQueue<DiscoveryProtocol.Carried> heard)
        {
            Receive<DiscoveryProtocol.Carried>(heard.Enqueue);
            ReceiveAny(_ => { });
        }
    }
}

using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>Nodes and pages get attachments by themselves, over real sockets.</summary>
public sealed class AttachmentDownloadTests
{
    private static readonly byte[] Bytes = [.. Enumerable.Range(0, 70_000).Select(i => (byte)(i % 251))];
    private static readonly HhsSettings Listening = new() { Listen = [new("ws://127.0.0.1:0")] };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task Two_nodes_get_each_others_photos_and_know_that_the_other_has_them()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new()
        {
            Peers = [ann.Address()], Attachments = new() { FetchMax = 1000 }, Objects = new() { FetchTimeout = Hang.Wait },
        });
        var hers = await ann.Objects.CreateAsync<RecordHandle>("hers");
        var preview = await ann.Attachments.AddAsync(new MemoryStream(Bytes[..1000]), "small.jpg");
        var fern = await ann.Attachments.AddAsync(new MemoryStream(Bytes), "fern.jpg", preview: preview);
        await hers.SetAsync("fern", fern.ToLiteral());
        var his = new RecordHandle(await bob.OpenAsync(hers.Id));
        var ivy = await bob.Attachments.AddAsync(new MemoryStream(Bytes), "ivy.jpg");
        await his.SetAsync("ivy", ivy.ToLiteral());

        await Eventually.Holds(async () => await bob.Attachments.StatusAsync(preview) == new AttachmentStatus(1000, IsElsewhere: true), "the preview has come");
        await Eventually.Holds(async () => (await bob.Attachments.StatusAsync(ivy)).IsElsewhere, "Ann has Bob's photo");
        Assert.Equal(0, (await bob.Attachments.StatusAsync(fern)).Here);
        Assert.Equal(Bytes, await ReadAsync(bob.Attachments, fern));
        await Eventually.Holds(async () => (await ann.Attachments.StatusAsync(fern)).IsElsewhere, "Ann knows that Bob has hers");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Opening_a_large_attachment_downloads_it_through_a_node_to_which_both_devices_are_connected()
    {
        var settings = new HhsSettings
        {
            Introduce = false, Attachments = new() { FetchMax = 1000, FreeMin = 0 }, Objects = new() { FetchTimeout = Hang.Wait },
        };
        await using var hub = await HhsNode.StartAsync(settings with { Listen = Listening.Listen });
        settings = settings with { Peers = [hub.Address()] };
        await using HhsNode ann = await HhsNode.StartAsync(settings), bob = await HhsNode.StartAsync(settings);
        var (album, film) = (await hub.Objects.CreateAsync<RecordHandle>(), await ann.Attachments.AddAsync(new MemoryStream(Bytes), "party.mp4"));
        await new RecordHandle(await ann.OpenAsync(album.Id)).SetAsync("party", film.ToLiteral());
        await bob.OpenAsync(album.Id);
        await Eventually.Holds(async () => await bob.Kept.ListAsync(album.Id) is [_], "Bob has the reference");
        Assert.Equal(Bytes, await ReadAsync(bob.Attachments, film));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Full_and_partial_copies_download_a_photo_from_a_relay_after_the_uploading_page_has_left()
    {
        await using var relay = await HhsNode.StartAsync(Listening with { Relay = new() { Enabled = true } });
        Attachment photo;
        ObjectHandle log;
        await using (var phone = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync))
        {
            log = await phone.CreateAsync(LogPayloads.Create("photos"));
            photo = await phone.AttachmentWriter.AddAsync(new MemoryStream(Bytes), "fern.jpg", type: null, preview: null, progress: null, Cancel);
            await new LogHandle(log).AppendAsync(photo.ToLiteral());
            phone.AddPeer(relay.Address());
            await Eventually.Holds(async () => (await phone.AttachmentReader.StatusAsync(photo, Cancel)).IsElsewhere, "the relay has the photo");
            await Eventually.Holds(() => relay.Journal.ReadIndex(log.Id).Count() == 2, "the relay has the log");
        }
        await using LoopPeer laptop = new(new MemoryJournal(), WebSocketFrames.ConnectAsync), kiosk = new(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        await laptop.FollowAsync(log.Id);
        await kiosk.FollowPartialCopyAsync(log.Id, new([Actors.Parts.PartSelection.All], [relay.KeyId]));
        foreach (var page in (LoopPeer[])[laptop, kiosk])
        {
            page.AddPeer(relay.Address());
            await Eventually.Holds(async () => await page.AttachmentReader.StoredBytesAsync(photo, Cancel) == Bytes.Length, "the photo has come unasked");
            Assert.Equal(Bytes, await ReadAsync(new(page), photo));
        }
        Assert.Equal(0, (await relay.Kept.FreeAsync(Cancel)).Count);
        Assert.Empty(relay.Journal.Settings(StoreKeys.Attachment));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_listening_node_with_a_full_disk_evicts_a_photo_that_a_relay_has_even_if_the_relay_has_the_lower_key()
    {
        SecretKey[] keys = [.. Enumerable.Range(0, 2).Select(_ => SecretKey.Generate(SystemRandom.Instance)).OrderBy(key => key.KeyId)];
        await using var relay = await HhsNode.StartAsync(Listening with { Relay = new() { Enabled = true }, Identity = keys[0] });
        var patient = Listening with { Objects = new() { FetchTimeout = Hang.Wait } };
        await using var ann = await HhsNode.StartAsync(patient with { Peers = [relay.Address()], Identity = keys[1] });
        var plants = await ann.Objects.CreateAsync<RecordHandle>("plants");
        var photo = await ann.Attachments.AddAsync(new MemoryStream(Bytes[..100]), "fern.jpg");
        await plants.SetAsync("fern", photo.ToLiteral());
        await Eventually.Holds(async () => await ann.Kept.ListAsync(plants.Id) is [{ IsElsewhere: true }], "the relay has the photo");
        await Eventually.Holds(async () => await ann.AttachmentPeers.SyncingPeersAsync(plants.Id, Cancel) is [_], "the relay takes part");
        ann.Kept.OnWriteRefused();
        await Eventually.Holds(() => !ann.Journal.Contains(photo.Id, photo.Id), "it has given way");
        Assert.Equal(Bytes[..100], await ReadAsync(ann.Attachments, photo));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task DropIfSyncedAsync_refuses_while_a_video_exists_only_locally_and_succeeds_once_a_peer_has_it(bool isPage)
    {
        var patient = Listening with { Objects = new() { FetchTimeout = Hang.Wait } };
        await using var laptop = await HhsNode.StartAsync(patient with { Attachments = new() { FetchMax = 0 } });
        await using var node = isPage ? null : await HhsNode.StartAsync(new() { Peers = [laptop.Address()] });
        await using var page = isPage ? new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync) : null;
        page?.AddPeer(laptop.Address());
        var album = isPage ? new RecordHandle(await page!.CreateAsync(RecordPayloads.Create("album")))
            : await node!.Objects.CreateAsync<RecordHandle>("album");
        var video = await (isPage ? new(page!) : node!.Attachments).AddAsync(new MemoryStream(Bytes), "wedding.mp4");
        await album.SetAsync("video", video.ToLiteral());
        await laptop.OpenAsync(album.Id);
        await Eventually.Holds(async () => await album.Object.ProgressAsync() is { Peers: 1, Untaken: 0 }, "the laptop has the album");
        Assert.Contains("wedding.mp4", (await Assert.ThrowsAsync<HhsException>(DropAsync)).Message, StringComparison.Ordinal);

        Assert.Equal(Bytes, await ReadAsync(laptop.Attachments, video));
        await Eventually.Holds(async () => await Record.ExceptionAsync(DropAsync) is null, "the laptop has shown the video");
        Assert.False((page?.Journal ?? node!.Journal).Contains(album.Id, album.Id));

        Task DropAsync() => isPage ? page!.Device.DropIfSyncedAsync(album.Id) : node!.Objects.DropIfSyncedAsync(album.Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_running_device_uploads_its_photos_again_to_a_relay_that_has_lost_its_disk()
    {
        var hosting = Listening with { Relay = new() { Enabled = true }, Identity = SecretKey.Generate(SystemRandom.Instance) };
        await using var ann = await HhsNode.StartAsync(new());
        var photo = await ann.Attachments.AddAsync(new MemoryStream(Bytes[..100]), "fern.jpg");
        await (await ann.Objects.CreateAsync<RecordHandle>("fern")).SetAsync("fern", photo.ToLiteral());
        for (int disk = 0; disk < 2; disk++)
        {
            await using var relay = await HhsNode.StartAsync(hosting);
            ann.Peers.Add(relay.Address());
            await Eventually.Holds(() => relay.Journal.ReadIndex(photo.Id).Count() == 2, "the relay has the photo");
            await Eventually.Holds(() => new AttachmentRecords(ann.Journal).Find(photo.Id)!.Peers is [{ HasAll: true }], "Ann has noted that");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_keeps_an_expired_attachment_that_one_of_its_own_objects_refers_to()
    {
        var clock = new LeapingClock();
        var hosting = new Actors.Relay.RelaySettings
        {
            Enabled = true, SweepEvery = TimeSpan.FromMilliseconds(20), Quotas = new() { Retain = TimeSpan.FromDays(90) },
        };
        await using var relay = await HhsNode.StartAsync(Listening with { Relay = hosting, Clock = clock });
        var photos = new Attachment[2];
        await using (var phone = await HhsNode.StartAsync(new() { Peers = [relay.Address()] }))
        {
            for (int i = 0; i < photos.Length; i++) photos[i] = await phone.Attachments.AddAsync(new MemoryStream(Bytes[..100]), "fern.jpg");
            foreach (var photo in photos) await Eventually.Holds(async () => (await phone.Attachments.StatusAsync(photo)).IsElsewhere, "the relay has it");
        }
        await (await relay.Objects.CreateAsync<RecordHandle>("kept")).SetAsync("fern", photos[0].ToLiteral());
        await Eventually.Holds(() => relay.Journal.Settings(StoreKeys.Attachment).Count == 1, "it is noted as the operator's");
        await Eventually.Holds(() => clock.Leap() && !relay.Journal.Contains(photos[1].Id, photos[1].Id), "the other one is dropped");
        Assert.Contains(await relay.Peers.HostedAsync(), hosted => hosted.Id == photos[0].Id);
        Assert.Equal(Bytes[..100], await ReadAsync(relay.Attachments, photos[0]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_photo_whose_reference_was_stored_by_an_earlier_release_is_downloaded_when_opened()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        var (store, photo) = (new MemoryJournal(), await ann.Attachments.AddAsync(new MemoryStream(Bytes), "fern.jpg"));
        var old = new LoopPeer(store, WebSocketFrames.ConnectAsync, environment: PeerEnvironment.Default with { IsOffline = true });
        var create = RecordPayloads.Create("plants", Model.Json.Literal.Map.Of(("fern", photo.ToLiteral())));
        ReferenceMarkers.Remove(store, (await old.CreateAsync(create)).Id);
        await old.DisposeAsync();
        await using var bob = new LoopPeer(store, WebSocketFrames.ConnectAsync);
        using var reading = bob.Attachments.RequestDownload(photo);
        await Eventually.Holds(() => ReferenceMarkers.MarkedObjects(store).Count == 1, "the object is found");
        bob.AddPeer(ann.Address());
        await Eventually.Holds(async () => await bob.AttachmentReader.StoredBytesAsync(photo, Cancel) == Bytes.Length, "the photo has come");
    }

    private static async Task<byte[]> ReadAsync(AttachmentStore from, Attachment attachment)
    {
        await using var stream = await from.OpenAsync(attachment);
        var all = new MemoryStream();
        await stream.CopyToAsync(all);
        return all.ToArray();
    }

    private sealed class LeapingClock : TimeProvider
    {
        private int _days;

        public bool Leap() => Interlocked.Add(ref _days, 100) > 0;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(Volatile.Read(ref _days));
    }
}

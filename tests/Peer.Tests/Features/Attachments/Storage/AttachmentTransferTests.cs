using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>When a device asks for attachments, and when it offers them.</summary>
public sealed class AttachmentTransferTests : IDisposable
{
    private readonly KeeperBench _bench = new(new() { FetchMax = 100_000, ObjectBytesMax = 250_000 });

    public void Dispose() => Assert.Empty(_bench.Failures);

    [Fact]
    public void A_store_without_attachments_starts_no_timer_and_stores_no_attachment_record()
    {
        foreach (bool isPrivate in (bool[])[false, true]) _bench.Put(_bench.NewMap(isPrivate), "fern", Literal.Map.Of(("Name", "attachment")));
        _bench.Connect(isRelay: true);
        _bench.Start();
        Assert.Equal(0, _bench.Clock.Timers);
        Assert.Empty(_bench.Peer.Replicas.Open);
        Assert.Empty(_bench.Journal.Settings(StoreKeys.AttachmentsPrefix));
    }

    [Fact]
    public void Checking_pending_attachments_does_not_load_an_object_without_references()
    {
        var map = _bench.NewMap();
        _bench.Put(map, "fern", Literal.Map.Of(("Name", "Fern")));
        _bench.Start();
        Assert.True(_bench.Run(_bench.Keeper.PendingAsync(map.Id)).IsDone);
        Assert.Empty(_bench.Peer.Replicas.Open);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Small_attachments_are_downloaded_automatically_smallest_first_and_a_large_one_only_when_opened(bool isPrivate)
    {
        Attachment[] photos = [.. new[] { 500, 400, 300, 200, 100, 100_001 }.Select(_bench.AddElsewhere)];
        var map = _bench.NewMap(isPrivate);
        foreach (var photo in photos)
        {
            _bench.Put(map, photo.Id.Short, photo);
            _bench.Pass(seconds: 1);
        }
        _bench.Pass(days: 0.3);
        _bench.Connect(having: photos);
        _bench.Pass(seconds: 1);
        Assert.Equal(photos[..5].Reverse().Select(photo => photo.Id), _bench.Ids("fetch"));
        using (_bench.Keeper.RequestDownload(photos[5])) _bench.Pass(seconds: 1);
        Assert.All(photos, photo => Assert.True(_bench.Has(photo) && _bench.Run(_bench.Keeper.HasRemoteCopyAsync(photo, default))));
        _bench.Start();
        _bench.Pass(days: 0.5);
        Assert.Equal((6, 12), (_bench.Ids("fetch").Count(), _bench.Calls.Count));   // and one question for each status
    }

    [Fact]
    public void A_restart_downloads_an_attachment_that_a_command_referenced_but_not_one_that_it_replaced()
    {
        var (map, replaced, photo) = (_bench.NewMap(), _bench.AddElsewhere(), _bench.AddElsewhere());
        _bench.Connect(having: [replaced, photo]);
        _bench.Start(isKept: false);
        _bench.Put(map, "fern", replaced);
        _bench.Put(map, "fern", photo);
        _bench.Pass(days: 1);
        Assert.Empty(_bench.Calls);
        _bench.Start();
        _bench.Pass(seconds: 1);
        Assert.Equal([photo.Id], _bench.Ids("fetch"));
    }

    [Fact]
    public void The_next_peer_is_asked_after_a_refusal_or_timeout_and_an_unresponsive_peer_is_then_asked_last()
    {
        var (map, first, second) = (_bench.NewMap(), _bench.AddElsewhere(), _bench.AddElsewhere());
        var (silent, without, with) = (_bench.Connect(), _bench.Connect(), _bench.Connect(having: [first, second]));
        silent.IsSilent = true;
        foreach (var photo in (Attachment[])[first, second])
        {
            _bench.Put(map, photo.Id.Short, photo);
            _bench.Pass(seconds: 31);
        }
        Assert.Equal([silent, without, with, without, with], _bench.Calls.Select(call => call.Peer));
    }

    [Fact]
    public void An_unavailable_attachment_is_requested_about_every_ten_minutes_until_its_reference_is_removed()
    {
        var map = _bench.NewMap();
        _bench.Connect();
        _bench.Put(map, "fern", KeeperBench.OfNothing(1));
        _bench.Pass(seconds: 3600);
        Assert.InRange(_bench.Calls.Count, 9, 12);
        Assert.Equal(new(ToFetch: 1, BytesToFetch: 100, Missing: 1, ToOffer: 0, Declined: 0, WithoutSpace: 0), _bench.Run(_bench.Keeper.PendingAsync(map.Id)));
        _bench.Write(map, new MapMessages.Remove("fern"));
        _bench.Pass(days: 1);
        _bench.Calls.Clear();
        _bench.Pass(days: 1);
        Assert.Empty(_bench.Calls);
    }

    [Fact]
    public void Hundreds_of_dangling_references_create_no_records_use_no_quota_and_delay_no_other_download()
    {
        var (map, photo) = (_bench.NewMap(), _bench.AddElsewhere(90_000));
        _bench.Connect(having: photo);
        foreach (int[] some in Enumerable.Range(0, 300).Chunk(150))
            _bench.Put(map, $"{some[0]}", Literal.Map.Of(("All", new Literal.Array([.. some.Select(i => KeeperBench.OfNothing(i, 80_000).ToLiteral())]))));
        _bench.Pass(seconds: 0.2);
        _bench.Put(map, "fern", photo);
        _bench.Pass(seconds: 1);
        Assert.True(_bench.Has(photo));
        _bench.Pass(seconds: 600);
        _bench.Calls.Clear();
        _bench.Pass(seconds: 600);
        Assert.InRange(_bench.Calls.Count, 300, 900);
        Assert.Equal(2, _bench.Journal.Settings(StoreKeys.AttachmentsPrefix).Count);
    }

    [Fact]
    public void An_opened_attachment_takes_priority_over_automatic_downloads()
    {
        var (map, photo) = (_bench.NewMap(), _bench.AddElsewhere(100_001));
        var peer = _bench.Connect(having: photo);
        peer.IsSilent = true;
        for (int i = 0; i < 5; i++) _bench.Put(map, $"{i}", KeeperBench.OfNothing(i));
        _bench.Put(map, "film", photo);
        _bench.Pass(seconds: 1);
        Assert.Equal(3, _bench.Calls.Count);
        peer.IsSilent = false;
        using (_bench.Keeper.RequestDownload(photo)) _bench.Pass(seconds: 1);
        Assert.True(_bench.Has(photo));
    }

    [Fact]
    public void A_false_size_in_a_reference_neither_downloads_a_large_file_nor_blocks_a_small_one()
    {
        var (map, large, small) = (_bench.NewMap(), _bench.AddElsewhere(140_000), _bench.AddElsewhere(70_000));
        _bench.Connect(having: [large, small]);
        foreach (var (photo, size) in ((Attachment, int)[])[(large, 1), (small, 1), (small, 1 << 30), (small, 70_000)])
        {
            _bench.Put(map, $"{photo.Id.Short}{size}", Literal.Map.Of(("Photo", photo.ToLiteral().With("size", size))));
            _bench.Pass(seconds: 10);
        }
        _bench.Pass(seconds: 600);
        Assert.Equal((false, true), (_bench.Has(large), _bench.Has(small)));
    }

    [Fact]
    public void Automatic_downloads_wait_for_free_disk_space_and_stop_at_the_quota_of_the_object()
    {
        Attachment[] photos = [.. Enumerable.Range(0, 3).Select(_ => _bench.AddElsewhere(100_000))];
        var map = _bench.NewMap();
        _bench.Connect(having: photos);
        _bench.FreeBytes = () => _bench.Settings.FreeMin + 99_999;
        foreach (var photo in photos) _bench.Put(map, photo.Id.Short, photo);
        _bench.Pass(seconds: 100);
        Assert.Equal(new(ToFetch: 3, BytesToFetch: 300_000, Missing: 0, ToOffer: 0, Declined: 0, WithoutSpace: 3),
            _bench.Run(_bench.Keeper.PendingAsync(null)));
        _bench.FreeBytes = () => _bench.Settings.FreeMin + 100_000;
        _bench.Pass(seconds: 100);
        Assert.Equal(2, photos.Count(_bench.Has));
        _bench.Start();
        _bench.Pass(days: 2);
        Assert.Equal(2, photos.Count(_bench.Has));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_download_quota_counts_the_bytes_actually_received_until_their_files_are_deleted(bool isReplaced)
    {
        Attachment[] photos = [.. Enumerable.Range(0, 6).Select(_ => _bench.AddElsewhere(65_000))];
        var map = _bench.NewMap();
        _bench.Connect(having: photos);
        foreach (var photo in photos)
        {
            if (isReplaced) _bench.Put(map, "fern", photo);
            else _bench.Put(map, photo.Id.Short, Literal.Map.Of(("Photo", photo.ToLiteral().With("size", 1))));
            _bench.Pass(seconds: 1);
            _bench.Start();
        }
        _bench.Pass(days: 2);
        Assert.Equal(isReplaced ? 3 : 4, photos.Count(_bench.Has));
        _bench.Run(_bench.Keeper.FreeAsync());
        _bench.Pass(days: 1);
        Assert.Equal(isReplaced, _bench.Has(photos[^1]));
    }

    [Fact]
    public void A_remote_copy_is_confirmed_again_with_a_connected_peer_and_trusted_for_a_month_while_the_peer_is_absent()
    {
        var (map, photo) = (_bench.NewMap(), _bench.AddElsewhere());
        var peer = _bench.Connect(having: photo);
        _bench.Put(map, "fern", photo);
        Assert.True(IsElsewhereAfter(days: 0.1));
        peer.Has.Clear();
        Assert.False(IsElsewhereAfter(days: 1));
        peer.Has.Add(photo.Id);
        Assert.True(IsElsewhereAfter(days: 0.1));
        _bench.Peers.Clear();
        Assert.True(IsElsewhereAfter(days: 30));
        Assert.False(IsElsewhereAfter(days: 2) || _bench.Run(_bench.Keeper.ListAsync(null))[0].IsElsewhere);

        bool IsElsewhereAfter(double days)
        {
            _bench.Pass(days);
            return _bench.Run(_bench.Keeper.HasRemoteCopyAsync(photo, default));
        }
    }

    [Fact]
    public void A_new_attachment_is_offered_to_a_relay_at_once_and_then_only_monthly()
    {
        var (map, relay, photo, film) = (_bench.NewMap(), _bench.Connect(isRelay: true), _bench.Add(), KeeperBench.OfNothing(1, 1 << 20));
        _bench.Put(map, "fern", photo);
        _bench.Put(map, "film", film);
        _bench.Pass(seconds: 1);
        Assert.True(relay.Has.Contains(photo.Id) && _bench.Run(_bench.Keeper.PendingAsync(map.Id)).IsDone);
        _bench.Start();
        _bench.Join(relay);
        _bench.Pass(seconds: 600);
        Assert.Equal([("offer", photo.Id), ("remind", film.Id)], _bench.Calls.Select(call => (call.What, call.Id)));
        _bench.Pass(days: 90);
        Assert.Equal([photo.Id, photo.Id, photo.Id, photo.Id], _bench.Ids("offer"));
        Assert.Equal([film.Id, film.Id, film.Id, film.Id], _bench.Ids("remind"));
    }

    [Fact]
    public void An_offer_to_a_full_relay_is_retried_after_1_2_4_8_16_and_30_days()
    {
        var (map, days) = (_bench.NewMap(), new List<int>());
        _bench.Connect(isRelay: true).IsFull = true;
        _bench.Put(map, "fern", _bench.Add());
        _bench.Pass(days: 0.5);
        Assert.Equal(new(ToFetch: 0, BytesToFetch: 0, Missing: 0, ToOffer: 0, Declined: 1, WithoutSpace: 0), _bench.Run(_bench.Keeper.PendingAsync(map.Id)));
        for (int day = 0; day < 100; day++, _bench.Calls.Clear(), _bench.Pass(days: 1)) days.AddRange(_bench.Calls.Select(_ => day));
        Assert.Equal([0, 1, 3, 7, 15, 31, 61, 91], days);
    }

    [Fact]
    public void IsElsewhere_becomes_true_once_a_peer_confirms_that_it_has_the_attachment()
    {
        var (map, peer, photo) = (_bench.NewMap(), _bench.Connect(), _bench.Add());
        _bench.Put(map, "fern", photo);
        Assert.Equal(1, _bench.Run(_bench.Keeper.PendingAsync(map.Id, new())).ToOffer);
        Assert.False(_bench.Run(_bench.Keeper.HasRemoteCopyAsync(photo, default)));
        peer.Has.Add(photo.Id);
        _bench.Pass(seconds: 1);
        Assert.Equal([new ListedAttachment(photo, 100, IsElsewhere: true)], _bench.Run(_bench.Keeper.ListAsync(null)));
        Assert.True(_bench.Run(_bench.Keeper.PendingAsync(map.Id)).IsDone);
    }
}

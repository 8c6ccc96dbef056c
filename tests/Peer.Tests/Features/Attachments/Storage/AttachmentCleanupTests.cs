using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Register;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>When an attachment is deleted, and above all when it is not.</summary>
public sealed class AttachmentCleanupTests : IDisposable
{
    private readonly KeeperBench _bench = new();

    public void Dispose() => Assert.Empty(_bench.Failures);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replaced_attachment_is_deleted_after_30_days_and_its_replacement_is_kept(bool isPrivate)
    {
        var (map, first, second) = (_bench.NewMap(isPrivate), _bench.Add(), _bench.Add());
        _bench.Put(map, "fern", first);
        _bench.Put(map, "fern", second);
        List<string> warnings = [];
        _bench.Peer.Logged += warnings.Add;
        _bench.Pass(days: 29.5);
        Assert.True(_bench.Has(first));
        _bench.Pass(days: 1);
        Assert.Equal((false, true), (_bench.Has(first), _bench.Has(second)));
        Assert.Single(_bench.Journal.Settings(StoreKeys.Attachment));
        Assert.Single(warnings, warning => warning.StartsWith($"attachment {first.Id} is deleted", StringComparison.Ordinal));
    }

    [Fact]
    public void An_attachment_that_was_added_while_the_clock_was_ahead_still_expires()
    {
        _bench.Clock.Offset = TimeSpan.FromDays(3650);
        var photo = _bench.Add();
        _bench.Clock.Offset = TimeSpan.Zero;
        _bench.Pass(days: 29.5);
        Assert.True(_bench.Has(photo));
        _bench.Pass(days: 3);
        Assert.False(_bench.Has(photo));
    }

    [Fact]
    public void Restarts_and_a_clock_jump_do_not_make_an_unreferenced_attachment_expire_early()
    {
        var photo = _bench.Add();
        for (int start = 0; start < 40; start++)
        {
            _bench.Start();
            _bench.Pass(seconds: 3600);
        }
        _bench.Clock.Offset = TimeSpan.FromDays(400);
        _bench.Pass(days: 2);
        Assert.True(_bench.Has(photo));
    }

    [Fact]
    public void A_new_reference_or_a_read_restarts_the_retention_period_of_an_attachment()
    {
        var (map, named, read) = (_bench.NewMap(), _bench.Add(), _bench.Add());
        _bench.Pass(days: 29.5);
        _bench.Put(map, "fern", named);
        _bench.Keeper.RequestDownload(read).Dispose();
        _bench.Pass(seconds: 1);
        _bench.Write(map, new MapMessages.Remove("fern"));
        _bench.Pass(days: 28);
        Assert.True(_bench.Has(named) && _bench.Has(read));
    }

    [Theory]
    [InlineData("changed")]
    [InlineData("added")]
    public void Attachments_in_both_values_of_a_conflict_are_kept(string key)
    {
        var (map, one, other) = (_bench.NewMap(), _bench.Add(), _bench.Add());
        var seen = Position.Of(_bench.Put(map, "changed", Literal.Map.Of(("Name", "Fern"))));
        foreach (var photo in (Attachment[])[one, other])
            _bench.Write(map, new ObjectMessages.At(seen, new MapMessages.Put([new(key, itself: true, Literal.Map.Of(("Photo", photo.ToLiteral())))])));
        _bench.Pass(days: 35);
        Assert.True(_bench.Has(one) && _bench.Has(other));
    }

    [Fact]
    public void References_in_initial_values_logs_nested_objects_previews_arrays_and_strings_keep_their_attachments()
    {
        Attachment[] photos = [.. Enumerable.Range(0, 7).Select(_ => _bench.Add())];
        var map = _bench.NewMap();
        _bench.Run(_bench.Peer.CreateAsync(RegisterPayloads.Create("first value", new Literal.Array("line\nbreak", photos[0].ToLiteral()))));
        _bench.Run(new LogHandle(_bench.Run(_bench.Peer.CreateAsync(LogPayloads.Create("log")))).AppendAsync(photos[1].ToLiteral()));
        var nested = _bench.Run(new RecordHandle(_bench.NewMap()).AddNestedAsync("inner", RegisterPayloads.Create("inner")));
        _bench.Run(new RegisterHandle(nested).SetAsync(photos[2].ToLiteral().With("preview", photos[3].ToLiteral())));
        _bench.Put(map, "removed", photos[4]);
        _bench.Write(map, new MapMessages.Remove("removed"));
        _bench.Put(map, "in a list", Literal.Map.Of(("Photos", new Literal.Array(photos[5].ToLiteral()))));
        _bench.Put(_bench.NewMap(isPrivate: true), "as text", Literal.Map.Of(("Json", photos[6].ToLiteral().ToString())));
        Assert.Equal([photos[5]], _bench.Run(_bench.Keeper.ListAsync(map.Id)).Select(kept => kept.Attachment));
        _bench.Pass(days: 65);
        Assert.Equal([true, true, true, true, false, true, true], photos.Select(_bench.Has));
    }

    [Fact]
    public void A_rolled_back_transaction_keeps_its_attachment_until_it_is_dismissed()
    {
        var photo = _bench.Add();
        var create = SpacePayloads.Create(new() { Seed = "shop", Creators = [_bench.Peer.Identity.PublicKey] });
        var space = new SpaceHandle(_bench.Run(_bench.Peer.CreateAsync(create)), create: null);
        var stock = _bench.Run(space.AddCounterAsync("stock", 1));
        var picture = _bench.Run(space.AddRegisterAsync("picture"));
        var twin = new KeeperBench();
        twin.Start(_bench.Peer.Identity);
        twin.TakeFrom(_bench, space.Id);
        foreach (var (bench, sale) in ((KeeperBench, int)[])[(_bench, 1), (twin, 2)])
        {
            var (at, value) = (new SpaceHandle(new(bench.Peer, space.Id), create: null), photo.ToLiteral().With("sale", sale));
            bench.Run(at.TransactAsync(tx => tx.Require(stock.AtLeast(1)).Decrement(stock).Set(picture, value), OnConflict.Review));
        }
        _bench.TakeFrom(twin, space.Id);
        _bench.Run(space.TransactAsync(tx => tx.Clear(picture)));
        _bench.Pass(days: 35);
        Assert.True(_bench.Has(photo));
        _bench.Run(space.DismissAsync(Assert.Single(_bench.Run(space.ReviewAsync())).Entry));
        _bench.Pass(days: 31);
        Assert.False(_bench.Has(photo));
    }

    [Fact]
    public void Attachments_are_not_deleted_while_the_encrypted_object_that_refers_to_them_cannot_be_read()
    {
        var (photo, unseen) = (_bench.Add(), _bench.Add());
        var map = _bench.NewMap(isPrivate: true);
        _bench.Put(map, "fern", photo);
        _bench.Pass(seconds: 1);
        _bench.Start(isKept: false);
        _bench.Put(map, "ivy", unseen);
        _bench.Start(SecretKey.Generate(SystemRandom.Instance));
        _bench.Pass(days: 35);
        Assert.Equal(new(Count: 0, Bytes: 0, InDoubt: 2), _bench.Run(_bench.Keeper.FreeAsync()));
        Assert.True(_bench.Has(photo) && _bench.Has(unseen));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_attachment_whose_reference_was_stored_by_an_earlier_release_is_not_deleted(bool isPrivate)
    {
        var (map, photo) = (_bench.NewMap(isPrivate), _bench.Add());
        _bench.Start(isKept: false);
        _bench.Put(map, "fern", photo);
        ReferenceMarkers.Remove(_bench.Journal, map.Id);
        _bench.Start();
        _bench.Pass(days: 35);
        Assert.True(_bench.Has(photo));
    }

    [Fact]
    public void A_restart_deletes_an_attachment_whose_adding_was_interrupted_unless_it_is_complete()
    {
        var (broken, whole) = (_bench.AddElsewhere(70_000), _bench.AddElsewhere());
        foreach (var photo in (Attachment[])[broken, whole])
        {
            _bench.Run(_bench.Keeper.BeginAddAsync(photo.Id));
            _bench.Run(((IPersonHost)_bench.Peer).ImportAsync(photo.Id, [.. _bench.LogOf(photo).Take(2)]));
        }
        _bench.Add();
        _bench.Pass(days: 2);
        Assert.True(_bench.Journal.Contains(broken.Id, broken.Id));
        _bench.Start();
        _bench.Pass(seconds: 1);
        Assert.Equal((false, true), (_bench.Journal.Contains(broken.Id, broken.Id), _bench.Has(whole)));
    }

    [Fact]
    public void A_clock_jump_does_not_delete_an_attachment_that_another_process_may_still_be_adding()
    {
        var photo = _bench.AddElsewhere(70_000);
        _bench.Run(_bench.Keeper.BeginAddAsync(photo.Id));
        _bench.Run(((IPersonHost)_bench.Peer).ImportAsync(photo.Id, [.. _bench.LogOf(photo).Take(2)]));
        (_bench.IsShared, _bench.Clock.Offset) = (true, TimeSpan.FromDays(400));
        _bench.Start();
        _bench.Pass(seconds: 3600);
        Assert.True(_bench.Journal.Contains(photo.Id, photo.Id));
        _bench.Pass(days: 1);
        Assert.False(_bench.Journal.Contains(photo.Id, photo.Id));
    }

    [Fact]
    public void FreeAsync_deletes_unreferenced_attachments_at_once_but_keeps_newly_added_ones()
    {
        var (map, replaced, named, fresh) = (_bench.NewMap(), _bench.Add(), _bench.Add(), _bench.Add());
        _bench.Put(map, "fern", replaced);
        _bench.Pass(seconds: 1);
        _bench.Put(map, "fern", named);
        Assert.Equal(1, _bench.Run(_bench.Keeper.FreeAsync()).Count);
        Assert.Equal([false, true, true], new[] { replaced, named, fresh }.Select(_bench.Has));
        _bench.Start(isKept: false);
        Assert.Equal(1, _bench.Run(_bench.Keeper.FreeAsync()).Count);
        _bench.Run(_bench.Peer.DropAsync(map.Id));
        Assert.Equal(1, _bench.Run(_bench.Keeper.FreeAsync()).Count);
        Assert.Empty(_bench.Journal.Objects);
        Assert.Empty(_bench.Journal.Settings(StoreKeys.AttachmentsPrefix));
    }

    [Fact]
    public void An_ordinary_object_named_by_a_forged_attachment_reference_is_neither_fetched_nor_deleted()
    {
        var (map, list) = (_bench.NewMap(), _bench.NewMap());
        _bench.Connect(isRelay: true);
        _bench.Put(map, "trap", Attachment.Create(list.Id, new byte[32], "x", 100, type: null, preview: null));
        _bench.Pass(seconds: 1);
        _bench.Write(map, new MapMessages.Remove("trap"));
        _bench.Pass(days: 35);
        Assert.True(_bench.Journal.Contains(list.Id, list.Id));
        Assert.Empty(_bench.Ids("fetch"));
    }

    [Fact]
    public void A_full_disk_evicts_the_least_recently_opened_attachment_that_a_relay_still_has()
    {
        var (map, relay) = (_bench.NewMap(), _bench.Connect(isRelay: true));
        Attachment[] photos = [.. Enumerable.Range(0, 4).Select(_ => _bench.Add())];
        foreach (var photo in photos)
        {
            _bench.Put(map, photo.Id.Short, photo);
            _bench.Pass(seconds: 1000);
            _bench.Keeper.RequestDownload(photo).Dispose();
        }
        relay.IsFull = true;
        relay.Has.Remove(photos[0].Id);
        using var reading = _bench.Keeper.RequestDownload(photos[1]);
        _bench.FreeBytes = () => _bench.Settings.FreeMin / 2 + 3 - photos.Count(_bench.Has);
        _bench.Pass(days: 3);
        Assert.Equal([true, true, false, true], photos.Select(_bench.Has));
        Assert.False(_bench.Run(_bench.Keeper.HasRemoteCopyAsync(photos[0], default)));
        _bench.FreeBytes = () => 0;
        _bench.Peers.Clear();
        _bench.Keeper.OnWriteRefused();
        _bench.Pass(days: 3);
        Assert.Equal([true, true, false, true], photos.Select(_bench.Has));
    }

    [Fact]
    public void A_full_disk_keeps_an_attachment_if_the_peer_with_the_other_copy_no_longer_syncs_its_object()
    {
        var (map, peer, photo) = (_bench.NewMap(), _bench.Connect(isRelay: true), _bench.Add());
        _bench.Put(map, "fern", photo);
        (peer.TakesPart, _bench.FreeBytes) = (false, () => 0);
        _bench.Pass(days: 3);
        Assert.True(_bench.Has(photo) && peer.Has.Contains(photo.Id));
    }

    [Theory]
    [InlineData("Listening", "Listening", false, false), InlineData("Listening", "Listening", true, true)]
    [InlineData("Listening", "Relay", false, true), InlineData("Listening", "Dialling", true, false)]
    public void Of_two_devices_with_full_disks_only_the_one_with_the_lower_rank_or_key_evicts_its_copy_of_an_attachment(
        string own, string others, bool isOthersKeyHigher, bool givesWay)
    {
        var (map, photo) = (_bench.NewMap(), _bench.Add());
        _bench.Put(map, "fern", photo);
        (_bench.Rank, _bench.FreeBytes) = (Enum.Parse<CopyRank>(own), () => 0);
        _bench.Start();
        var key = KeyId.Parse(new string(isOthersKeyHigher ? 'z' : '+', 42) + "0=");
        _bench.Peers.Add(new(key, IsRelay: true) { Rank = Enum.Parse<CopyRank>(others) });
        _bench.Pass(days: 3);
        Assert.Equal((!givesWay, true), (_bench.Has(photo), _bench.Peers[0].Has.Contains(photo.Id)));
    }
}

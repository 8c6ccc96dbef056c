using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A copy goes only while another one exists that something keeps, and a remembered yes proves nothing.</summary>
public sealed class OnlyCopyTests : IDisposable
{
    private readonly KeeperBench _bench = new();

    public void Dispose() => Assert.Empty(_bench.Failures);

    [Theory, Trait("Category", "Long")]
    [InlineData(false, false), InlineData(true, false), InlineData(true, true)]
    public void A_full_disk_keeps_a_file_that_is_referenced_by_an_object_that_the_peer_does_not_sync(bool isMoved, bool isByShortCommand)
    {
        var (album, papers, peer, scan, photo) = (_bench.NewMap(), _bench.NewMap(), _bench.Connect(isRelay: true), _bench.Add(), _bench.Add());
        peer.Lacks.Add(papers.Id);
        _bench.Put(album, "scan", scan);
        _bench.Put(album, "photo", photo);
        _bench.Pass(seconds: 1);
        if (isByShortCommand) _bench.Start(isKept: false);
        _bench.Put(papers, "scan", scan);
        if (isMoved) _bench.Write(album, new MapMessages.Remove("scan"));
        _bench.FreeBytes = () => 0;
        _bench.Start();
        _bench.Pass(days: 2);
        Assert.Equal((true, false), (_bench.Has(scan), _bench.Has(photo)));
    }

    [Fact]
    public void A_full_disk_keeps_a_file_that_gets_a_reference_in_an_unsynced_object_while_its_remote_copy_is_checked()
    {
        var (album, papers, peer, scan) = (_bench.NewMap(), _bench.NewMap(), _bench.Connect(isRelay: true), _bench.Add());
        peer.Lacks.Add(papers.Id);
        _bench.Put(album, "scan", scan);
        _bench.Pass(seconds: 1);
        peer.AnswersIn = TimeSpan.FromSeconds(10);
        _bench.Keeper.OnWriteRefused();
        _bench.Pass(seconds: 1);
        _bench.Put(papers, "scan", scan);
        _bench.Pass(seconds: 20);
        Assert.Equal((2, true), (_bench.Ids("offer").Count(), _bench.Has(scan)));
    }

    [Fact]
    public void A_relay_that_returns_empty_no_longer_counts_as_a_copy_and_receives_all_attachments_again()
    {
        var (album, relay) = (_bench.NewMap(), _bench.Connect(isRelay: true));
        Attachment[] photos = [.. Enumerable.Range(0, 10).Select(_ => _bench.Add())];
        foreach (var photo in photos) _bench.Put(album, photo.Id.Short, photo);
        _bench.Pass(seconds: 1);
        relay.LoseDisk();
        relay.AnswersIn = TimeSpan.FromSeconds(10);
        _bench.Join(relay);
        Assert.DoesNotContain(_bench.Run(_bench.Keeper.ListAsync(album.Id)), kept => kept.IsElsewhere);
        _bench.Pass(seconds: 60);
        Assert.Equal(10, relay.Has.Count);

        relay.LoseDisk();
        _bench.Start();
        _bench.Pass(seconds: 60);
        Assert.Equal(10, relay.Has.Count);
    }

    [Fact]
    public void HasRemoteCopyAsync_asks_a_connected_peer_again_despite_a_recent_confirmation()
    {
        var (album, photo) = (_bench.NewMap(), _bench.AddElsewhere());
        var peer = _bench.Connect(having: photo);
        _bench.Put(album, "fern", photo);
        _bench.Pass(seconds: 1);
        peer.Has.Clear();
        Assert.False(_bench.Run(_bench.Keeper.HasRemoteCopyAsync(photo, default)));
    }

    [Fact]
    public void A_full_disk_evicts_an_unreferenced_file_only_if_a_relay_has_a_copy()
    {
        var (album, peer, photo) = (_bench.NewMap(), _bench.Connect(isRelay: true), _bench.Add());
        _bench.Peers[0] = peer with { Rank = Hhs.Protocols.CopyRank.Listening };
        _bench.Put(album, "fern", photo);
        _bench.Pass(seconds: 1);
        _bench.Write(album, new MapMessages.Remove("fern"));
        _bench.FreeBytes = () => 0;
        _bench.Pass(days: 2);
        Assert.True(_bench.Has(photo));
        _bench.Peers[0] = peer;
        _bench.Pass(days: 2);
        Assert.False(_bench.Has(photo));
    }

    [Fact]
    public void Waiting_for_a_sync_uploads_attachments_that_a_relay_has_lost_before_or_during_the_wait()
    {
        var (album, relay, photo, wait) = (_bench.NewMap(), _bench.Connect(isRelay: true), _bench.Add(), new PeerWait());
        _bench.Put(album, "fern", photo);
        _bench.Pass(seconds: 1);
        relay.Has.Clear();
        Assert.Equal((Nothing, true), (Wait(album, wait), relay.Has.Contains(photo.Id)));
        relay.LoseDisk();
        Assert.Equal((Nothing, true), (Wait(album, wait), relay.Has.Contains(photo.Id)));
    }

    [Fact]
    public void An_attachment_stays_pending_while_the_relay_does_not_answer()
    {
        var (album, relay) = (_bench.NewMap(), _bench.Connect(isRelay: true));
        relay.IsSilent = true;
        _bench.Put(album, "fern", _bench.Add());
        Assert.Equal(Nothing with { ToOffer = 1 }, Wait(album, new()));
    }

    [Fact]
    public void Waiting_for_a_sync_gives_a_peer_time_to_fetch_attachments_and_counts_the_rest_as_local_only()
    {
        var (album, peer, taken, left, wait) = (_bench.NewMap(), _bench.Connect(), _bench.Add(), _bench.Add(), new PeerWait());
        _bench.Put(album, "taken", taken);
        _bench.Put(album, "left", left);
        Assert.Equal(Nothing with { ToOffer = 2 }, Wait(album, wait, seconds: 3));
        peer.Has.Add(taken.Id);
        Assert.Equal(Nothing with { LocalOnly = 1 }, Wait(album, wait));
    }

    [Fact]
    public void Waiting_for_a_sync_tells_the_relay_to_keep_a_referenced_video_that_is_not_stored_locally()
    {
        var (album, video) = (_bench.NewMap(), KeeperBench.OfNothing(1, 1 << 30));
        _bench.Put(album, "party", video);
        _bench.Start(isKept: false);
        _bench.Connect(isRelay: true);
        Assert.Equal(Nothing, Wait(album, new()));
        Assert.Equal([video.Id], _bench.Ids("remind"));
    }

    [Fact]
    public void LocalOnlyAsync_lists_the_files_that_no_syncing_peer_has_and_no_other_object_refers_to()
    {
        var (album, papers) = (_bench.NewMap(), _bench.NewMap());
        var (shown, lost, copied, atStranger) = (_bench.Add(), _bench.Add(), _bench.Add(), _bench.Add());
        var peer = _bench.Connect(having: [shown, lost]);
        _bench.Connect(having: atStranger).TakesPart = false;
        foreach (var file in (Attachment[])[shown, lost, copied, atStranger, KeeperBench.OfNothing(1)]) _bench.Put(album, file.Id.Short, file);
        _bench.Put(papers, "copy", copied);
        Assert.True(_bench.Run(_bench.Keeper.ListAsync(album.Id)).Single(kept => kept.Attachment == lost).IsElsewhere);
        peer.Has.Remove(lost.Id);
        Assert.Equal([.. new[] { lost.Id, atStranger.Id }.Order()], _bench.Run(_bench.Keeper.LocalOnlyAsync(album.Id)).Select(file => file.Id));
    }

    private PendingAttachments Wait(ObjectHandle album, PeerWait wait, int seconds = 100)
    {
        for (int second = 0; ; second++, _bench.Pass(seconds: 1))
        {
            var owed = _bench.Run(_bench.Keeper.PendingAsync(album.Id, wait));
            if (owed.IsDone || second == seconds) return owed;
        }
    }

    private static readonly PendingAttachments Nothing = new(ToFetch: 0, BytesToFetch: 0, Missing: 0, ToOffer: 0, Declined: 0, WithoutSpace: 0);
}

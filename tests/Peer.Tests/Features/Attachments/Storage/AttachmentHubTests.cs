using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A node that listens fetches large files for its peers. Ann has the film, and Bob wants it.</summary>
public sealed class AttachmentHubTests
{
    private readonly KeeperBench _hub = new(new() { FetchMax = 1000, ObjectBytesMax = 250_000 }) { Rank = CopyRank.Listening };
    private readonly ObjectHandle _album;
    private readonly Attachment _film;
    private readonly ScriptedPeer _ann, _bob;

    public AttachmentHubTests()
    {
        _hub.Start();
        (_album, _film) = (_hub.NewMap(), _hub.AddElsewhere(110_000));
        (_bob, _ann) = (_hub.Connect(), _hub.Connect(having: _film));
        _hub.Put(_album, "party", _film);
        _hub.Pass(seconds: 1);
    }

    [Fact]
    public void A_listening_node_fetches_a_large_attachment_for_a_peer_only_if_the_peer_requests_it_twice_in_a_short_time()
    {
        Ask(_bob, _film, times: 1);
        _hub.Pass(seconds: 60);
        Ask(_bob, _film, times: 1);
        Assert.Empty(_hub.Calls);
        Ask(_bob, _film, times: 1);
        Assert.True(_hub.Has(_film));
        Assert.Equal([_ann], _hub.Calls.Select(call => call.Peer));
        Assert.Empty(_hub.Failures);
    }

    [Fact]
    public void Requests_from_the_owner_of_a_large_file_neither_start_a_download_nor_block_requests_from_others()
    {
        Ask(_ann, _film, times: 10);
        Assert.False(_hub.Has(_film));
        Ask(_bob, _film);
        Assert.True(_hub.Has(_film));
    }

    [Fact]
    public void A_listening_node_ignores_attachment_requests_from_a_peer_that_does_not_sync_the_referring_object()
    {
        _bob.TakesPart = false;
        Ask(_bob, _film);
        Assert.Empty(_hub.Calls);
    }

    [Fact]
    public void A_device_that_accepts_no_connections_does_not_fetch_attachments_on_behalf_of_its_peers()
    {
        _hub.Rank = CopyRank.Dialling;
        _hub.Start();
        Ask(_bob, _film, times: 10);
        Assert.Empty(_hub.Calls);
    }

    [Fact]
    public void One_request_completes_a_large_file_that_is_partly_downloaded()
    {
        _hub.Run(((IPersonHost)_hub.Peer).ImportAsync(_film.Id, [.. _hub.LogOf(_film).Take(2)]));
        _hub.Start();
        _hub.Pass(seconds: 1);
        Ask(_bob, _film, times: 1);
        Assert.True(_hub.Has(_film));
    }

    [Fact]
    public void A_listening_node_stops_fetching_an_unavailable_attachment_for_a_peer_until_it_is_requested_again()
    {
        _ann.Has.Clear();
        Ask(_bob, _film);
        _hub.Pass(seconds: 100);
        _ann.Has.Add(_film.Id);
        _hub.Join(_ann);
        _hub.Pass(days: 0.5);
        Assert.Equal(3, _hub.Calls.Count);
        Ask(_bob, _film);
        Assert.True(_hub.Has(_film));
    }

    [Fact]
    public void Large_files_may_use_four_fifths_of_the_quota_of_an_object_and_the_error_names_the_setting()
    {
        var (second, photo) = (_hub.AddElsewhere(110_000), _hub.AddElsewhere(1000));
        _ann.Has.UnionWith([second.Id, photo.Id]);
        _hub.Put(_album, "second", second);
        Ask(_bob, _film);
        Ask(_bob, second, times: 10);
        _hub.Put(_album, "photo", photo);
        _hub.Pass(seconds: 1);
        Assert.Equal((true, false, true), (_hub.Has(_film), _hub.Has(second), _hub.Has(photo)));
        Assert.Contains("object-bytes-max", Assert.Single(_hub.Failures).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_listening_node_does_not_fetch_a_large_attachment_for_a_peer_if_that_would_use_the_reserved_disk_space()
    {
        _hub.FreeBytes = () => _hub.Settings.FreeMin + _film.Size - 1;
        Ask(_bob, _film);
        Assert.Empty(_hub.Calls);
        Assert.Contains("free-min", Assert.Single(_hub.Failures).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_request_received_by_another_cluster_node_starts_the_download()
    {
        for (int i = 0; i < 2; i++) _hub.Keeper.OnRemoteEvent(AttachmentEvent.Sought, _film.Id, DownloadQueue.TagOf(_bob.Key));
        _hub.Pass(seconds: 1);
        Assert.True(_hub.Has(_film));
    }

    private void Ask(ScriptedPeer peer, Attachment file, int times = 2)
    {
        for (int i = 0; i < times; i++)
        {
            _hub.Keeper.OnPeerRequested(peer.Key, file.Id);
            _hub.Pass(seconds: 1);
        }
    }
}

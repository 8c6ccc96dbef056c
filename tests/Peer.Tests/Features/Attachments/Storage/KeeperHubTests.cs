using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Protocols.Mux;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A node that listens fetches large files for its peers. Ann has the film, and Bob wants it.</summary>
public sealed class KeeperHubTests
{
    private readonly KeeperBench _hub = new(new() { FetchMax = 1000, ObjectBytesMax = 250_000 }) { Rank = CopyRank.Listening };
    private readonly ObjectHandle _album;
    private readonly Attachment _film;
    private readonly ScriptedPeer _ann, _bob;

    public KeeperHubTests()
    {
        _hub.Start();
        (_album, _film) = (_hub.NewMap(), _hub.AddElsewhere(110_000));
        (_bob, _ann) = (_hub.Connect(), _hub.Connect(having: _film));
        _hub.Put(_album, "party", _film);
        _hub.Pass(seconds: 1);
    }

    [Fact]
    public void A_film_is_fetched_for_a_peer_that_asks_again_and_not_for_a_reminder()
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
    public void Offers_bring_no_film_and_keep_it_from_nobody()
    {
        Ask(_ann, _film, times: 10);
        Assert.False(_hub.Has(_film));
        Ask(_bob, _film);
        Assert.True(_hub.Has(_film));
    }

    [Fact]
    public void A_peer_that_does_not_sync_the_album_has_nothing_fetched()
    {
        _bob.TakesPart = false;
        Ask(_bob, _film);
        Assert.Empty(_hub.Calls);
    }

    [Fact]
    public void A_device_that_only_dials_fetches_nothing_for_others()
    {
        _hub.Rank = CopyRank.Dialling;
        _hub.Start();
        Ask(_bob, _film, times: 10);
        Assert.Empty(_hub.Calls);
    }

    [Fact]
    public void One_question_brings_the_rest_of_a_film_whose_beginning_is_here()
    {
        _hub.Run(((IPersonHost)_hub.Peer).ImportAsync(_film.Id, [.. _hub.LogOf(_film).Take(2)]));
        _hub.Start();
        _hub.Pass(seconds: 1);
        Ask(_bob, _film, times: 1);
        Assert.True(_hub.Has(_film));
    }

    [Fact]
    public void A_film_that_nobody_has_is_given_up_until_it_is_asked_for_again()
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
    public void Films_get_four_fifths_of_the_albums_share_and_the_log_names_the_limit()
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
    public void A_film_leaves_the_disks_reserve_free()
    {
        _hub.FreeBytes = () => _hub.Settings.FreeMin + _film.Size - 1;
        Ask(_bob, _film);
        Assert.Empty(_hub.Calls);
        Assert.Contains("free-min", Assert.Single(_hub.Failures).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_keeper_of_a_cluster_hears_who_has_asked_at_another_node()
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

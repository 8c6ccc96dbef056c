using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>Files that wait for each other on a slow line.</summary>
public sealed class AttachmentQueueTests : IDisposable
{
    private readonly KeeperBench _bench = new(new() { FetchMax = 1000 });

    public void Dispose() => Assert.Empty(_bench.Failures);

    [Fact]
    public void Missing_files_are_counted_and_come_once_the_limit_has_risen_and_the_disk_has_room()
    {
        var (photo, removed, map) = (_bench.AddElsewhere(2000), _bench.AddElsewhere(2000), _bench.NewMap());
        _bench.Connect(isRelay: true, photo);
        _bench.Put(map, "fern", removed);
        _bench.Pass(seconds: 1);
        _bench.Put(map, "fern", photo);
        _bench.Put(map, "lost", KeeperBench.OfNothing(1));
        Assert.Equal((2, 1), _bench.Run(_bench.Keeper.CountDownloadsAsync()));

        _bench.FreeBytes = () => 0;
        _bench.Keeper.SetFetchMax(2000);
        Assert.Equal((2, 2), _bench.Run(_bench.Keeper.CountDownloadsAsync()));
        _bench.FreeBytes = () => null;
        _bench.Pass(seconds: 120);
        Assert.True(_bench.Has(photo));
        Assert.Equal((1, 0), _bench.Run(_bench.Keeper.CountDownloadsAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void On_a_slow_connection_all_opened_photos_arrive_and_only_the_unavailable_one_times_out(bool isReadAtOnce)
    {
        Attachment[] photos = Elsewhere(7, isReadAtOnce ? 2000 : 6 * PieceCodec.Bytes);
        var line = Connect(secondsPerPiece: isReadAtOnce ? 8 : 3, photos);
        var (opened, missing) = (photos.Select(OpenAsync).ToList(), OpenAsync(KeeperBench.OfNothing(1, photos[0].Size + 1)));
        foreach (var opening in opened)
        {
            var stream = _bench.Run(opening);
            if (isReadAtOnce) stream.Dispose();
        }
        Assert.Equal(RejectCode.TimedOut, Assert.Throws<HhsException>(() => _bench.Run(missing)).Why.Code);
        Assert.InRange(line.TransfersMax, 3, 5);   // two first entries can be late behind a piece
    }

    [Theory]
    [InlineData(1, 31)]
    [InlineData(4, 100)]
    public void Unavailable_files_time_out_while_a_large_download_continues(int count, int seconds)
    {
        var film = _bench.AddElsewhere(12 * PieceCodec.Bytes);
        _bench.Connect(isRelay: true, film).Line = new(_bench, secondsPerPiece: 10) { SecondsToSayNo = 0 };
        using var watching = _bench.Keeper.RequestDownload(film);
        var missing = Enumerable.Range(0, count).Select(i => OpenAsync(KeeperBench.OfNothing(i))).ToList();
        _bench.Pass(seconds: seconds);
        Assert.All(missing, opening => Assert.IsType<HhsException>(opening.Exception?.InnerException));
        Assert.False(_bench.Has(film));
    }

    [Fact]
    public void An_opened_photo_does_not_wait_for_large_downloads_that_began_earlier()
    {
        var (films, photo) = (Elsewhere(3, 6 * PieceCodec.Bytes), _bench.AddElsewhere(2000));
        Connect(secondsPerPiece: 3, [.. films, photo]);
        foreach (var film in films) _bench.Keeper.RequestDownload(film);
        _bench.Pass(seconds: 5);
        _bench.Run(OpenAsync(photo)).Dispose();
        Assert.DoesNotContain(films, _bench.Has);
    }

    [Fact]
    public void Ten_unavailable_files_delay_ten_other_downloads_only_by_seconds()
    {
        Attachment[] photos = Elsewhere(10, 200);
        Connect(secondsPerPiece: 0.1, photos);
        Name([.. Enumerable.Range(0, 10).Select(i => KeeperBench.OfNothing(i)), .. photos]);
        _bench.Pass(seconds: 12);
        Assert.All(photos, photo => Assert.True(_bench.Has(photo)));
    }

    [Fact]
    public void Unavailable_files_use_at_most_twelve_concurrent_transfers_to_a_relay()
    {
        var line = Connect(secondsPerPiece: 0.1);
        Name([.. Enumerable.Range(0, 50).Select(i => KeeperBench.OfNothing(i))]);
        _bench.Pass(seconds: 60);
        Assert.Equal(12, line.TransfersMax);
        Assert.InRange(_bench.Calls.Count, 12, 24);
    }

    [Fact]
    public void An_opened_photo_does_not_time_out_behind_twenty_unavailable_files()
    {
        var photo = _bench.AddElsewhere(200);
        Connect(secondsPerPiece: 0.1, photo);
        for (int i = 0; i < 20; i++) _bench.Keeper.RequestDownload(KeeperBench.OfNothing(i));
        _bench.Run(OpenAsync(photo)).Dispose();
    }

    [Fact]
    public void Opening_a_file_does_not_wait_for_a_relay_that_lacks_it_if_another_peer_has_it()
    {
        var photo = _bench.AddElsewhere(2000);
        Connect(secondsPerPiece: 0.1);
        _bench.Connect(having: photo);
        Name(photo);
        _bench.Pass(seconds: 1);
        var opening = OpenAsync(photo);
        _bench.Pass(seconds: 10);
        Assert.True(opening.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_slow_peer_gets_enough_time_to_send_a_file_that_the_other_peers_lack()
    {
        var photo = _bench.AddElsewhere(2000);
        var (slow, without) = (_bench.Connect(having: photo), _bench.Connect());
        slow.Line = new(_bench, secondsPerPiece: 1) { SecondsToBegin = 10 };
        Name(photo);
        _bench.Pass(seconds: 1);
        _bench.Run(OpenAsync(photo)).Dispose();
        Assert.Contains(_bench.Calls, call => call.Peer == without);
    }

    private Attachment[] Elsewhere(int count, int size) => [.. Enumerable.Range(0, count).Select(_ => _bench.AddElsewhere(size))];

    private PieceLine Connect(double secondsPerPiece, params Attachment[] having) => _bench.Connect(isRelay: true, having).Line = new(_bench, secondsPerPiece);

    private void Name(params Attachment[] files) =>
        _bench.Put(_bench.NewMap(), "all", Literal.Map.Of(("All", new Literal.Array([.. files.Select(file => file.ToLiteral())]))));

    private Task<Stream> OpenAsync(Attachment file) => new AttachmentReader(_bench).OpenAsync(file, CancellationToken.None);
}

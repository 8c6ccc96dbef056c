using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>Files that wait for each other on a slow line.</summary>
public sealed class KeeperQueueTests : IDisposable
{
    private readonly KeeperBench _bench = new(new() { FetchMax = 1000 });

    public void Dispose() => Assert.Empty(_bench.Failures);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void All_photos_of_a_gallery_come_and_only_the_one_that_nobody_has_times_out(bool isReadAtOnce)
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
    public void Files_that_nobody_has_time_out_beside_a_film_that_keeps_coming(int count, int seconds)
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
    public void An_opened_photo_does_not_wait_for_opened_films()
    {
        var (films, photo) = (Elsewhere(3, 6 * PieceCodec.Bytes), _bench.AddElsewhere(2000));
        Connect(secondsPerPiece: 3, [.. films, photo]);
        foreach (var film in films) _bench.Keeper.RequestDownload(film);
        _bench.Pass(seconds: 5);
        _bench.Run(OpenAsync(photo)).Dispose();
        Assert.DoesNotContain(films, _bench.Has);
    }

    [Fact]
    public void Ten_files_that_nobody_has_hold_up_ten_others_for_seconds()
    {
        Attachment[] photos = Elsewhere(10, 200);
        Connect(secondsPerPiece: 0.1, photos);
        Name([.. Enumerable.Range(0, 10).Select(i => KeeperBench.OfNothing(i)), .. photos]);
        _bench.Pass(seconds: 12);
        Assert.All(photos, photo => Assert.True(_bench.Has(photo)));
    }

    [Fact]
    public void Files_that_nobody_has_leave_a_sync_server_places_for_lists_and_uploads()
    {
        var line = Connect(secondsPerPiece: 0.1);
        Name([.. Enumerable.Range(0, 50).Select(i => KeeperBench.OfNothing(i))]);
        _bench.Pass(seconds: 60);
        Assert.Equal(12, line.TransfersMax);
        Assert.InRange(_bench.Calls.Count, 12, 24);
    }

    [Fact]
    public void An_opened_photo_comes_in_time_after_twenty_opened_ones_that_nobody_has()
    {
        var photo = _bench.AddElsewhere(200);
        Connect(secondsPerPiece: 0.1, photo);
        for (int i = 0; i < 20; i++) _bench.Keeper.RequestDownload(KeeperBench.OfNothing(i));
        _bench.Run(OpenAsync(photo)).Dispose();
    }

    [Fact]
    public void A_reader_does_not_spend_its_time_on_a_sync_server_that_lacks_what_the_next_peer_has()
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
    public void A_peer_that_is_slow_to_begin_gets_its_time_once_the_others_have_said_no()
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

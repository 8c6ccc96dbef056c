using System.Threading.Channels;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Peer.Tests.Attachments.Storage;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments;

/// <summary>A page finds a damaged piece, and gets it again. Both peers run on one thread and a virtual clock.</summary>
public sealed class DamageTests
{
    private static readonly byte[] Bytes = new Random(1).GetItems<byte>([1, 2, 3, 250], 140_000);

    private readonly SteppedClock _clock = new();
    private readonly MemoryFile _pieces = new();
    private readonly LoopPeer _phone, _tab;
    private readonly Attachment _photo;

    public DamageTests()
    {
        (_phone, _tab) = (NewPeer(new MemoryJournal()), NewPeer(new FileJournal(new MemoryFile(), _pieces)));
        _photo = Run(_phone.AttachmentWriter.AddAsync(new MemoryStream(Bytes), "fern.jpg", type: null, preview: null, progress: null, default));
        var album = Run(_phone.CreateAsync(LogPayloads.Create("album")));
        Run(new LogHandle(album).AppendAsync(_photo.ToLiteral()));
        Run(_tab.FollowAsync(album.Id));
        Channel<byte[]> there = Pipe.New(), back = Pipe.New();
        _phone.Accept(new Pipe(there, back), expectedKey: null);
        _tab.Accept(new Pipe(back, there), _phone.Identity.KeyId);
    }

    [Theory]
    [InlineData(0)]   // the transfer has not ended yet, and the peer has heard that all is here
    [InlineData(1000)]
    public void A_damaged_piece_of_an_attachment_is_downloaded_again_from_a_peer_without_delay(int millisecondsLater)
    {
        using var reading = _tab.Attachments.RequestDownload(_photo);
        Until(() => IsWhole);
        Pass(millisecondsLater);
        FindDamage();
        ReadsAtOnce(midway: () => { });
    }

    [Fact]
    public void A_running_attachment_read_downloads_a_piece_again_without_delay_when_verification_finds_it_damaged()
    {
        ReadsAtOnce(midway: () => { });
        Pass(1000);
        ReadsAtOnce(midway: FindDamage);
    }

    private void FindDamage()
    {
        _pieces.Write(PieceCodec.EncryptedBytes + 7, "wrong"u8);
        Assert.Single(_tab.Journal.VerifyAll().NewlyQuarantined);
    }

    private void ReadsAtOnce(Action midway)
    {
        long since = _clock.GetTimestamp();
        using var read = new MemoryStream();
        Run(AttachmentCalls.ReadAsync(new(_tab, Literal.Map.Of(("attachment", _photo.ToLiteral()))), Take, _ => { }, default));
        Assert.Equal(Bytes, read.ToArray());
        Assert.InRange(_clock.GetElapsedTime(since).TotalSeconds, 0, 3);
        Assert.Equal(0, Assert.Single(_phone.Sessions).PenaltyPoints);

        Task Take(Memory<byte> bytes)
        {
            if (read.Length == 0) midway();
            read.Write(bytes.Span);
            return Task.CompletedTask;
        }
    }

    private void Pass(int milliseconds)
    {
        var end = _clock.GetUtcNow().AddMilliseconds(milliseconds);
        Until(() => _clock.GetUtcNow() >= end);
    }

    private bool IsWhole => _tab.Journal.ReadIndex(_photo.Id).Count() > _photo.PieceCount;

    private LoopPeer NewPeer(IJournal journal) => new(journal, _ => throw new NotSupportedException(), environment:
        new(_clock, SystemRandom.Instance, IsStepped: true) { ResultDelay = TimeSpan.FromMilliseconds(1), Attachments = new() { FetchMax = 0 } });

    private T Run<T>(Task<T> task)
    {
        Until(() => task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    private void Until(Func<bool> holds)
    {
        for (var end = _clock.GetUtcNow().AddMinutes(1); ; Assert.True(_clock.FireNext() && _clock.GetUtcNow() < end, "the wait does not end"))
        {
            while (_phone.Loop.HasWork || _tab.Loop.HasWork)
            {
                _phone.Loop.Step();
                _tab.Loop.Step();
            }
            if (holds()) return;
        }
    }
}

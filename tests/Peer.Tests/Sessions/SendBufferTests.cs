using Hhs.Loop;

namespace Hhs.Peer.Tests.Sessions;

/// <summary>Connections of a browser, which takes all that it is given.</summary>
public sealed class SendBufferTests
{
    private double _unsent;
    private string? _closed;
    private readonly SendBackPressure _room;

    public SendBufferTests() => _room = new(() => Volatile.Read(ref _unsent), why => (_closed, _unsent) = (why, 0));

    [Fact(Timeout = Hang.Test)]
    public async Task Sending_waits_only_while_the_send_buffer_is_full()
    {
        Assert.True(_room.WaitForCapacityAsync().IsCompleted);
        _unsent = 1 << 20;
        Task[] waiting = [_room.WaitForCapacityAsync(), _room.WaitForCapacityAsync()];
        Assert.All(waiting, sent => Assert.False(sent.IsCompleted));
        Volatile.Write(ref _unsent, 0);
        await Task.WhenAll(waiting);
        Assert.True(_room.WaitForCapacityAsync().IsCompleted);
        Assert.Null(_closed);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task All_waiting_senders_share_one_task()
    {
        _unsent = 1 << 20;
        Task[] waiting = [.. Enumerable.Range(0, 10_000).Select(_ => _room.WaitForCapacityAsync())];
        Assert.All(waiting, sent => Assert.Same(waiting[0], sent));
        Volatile.Write(ref _unsent, 0);
        await Task.WhenAll(waiting);
        Assert.Null(_closed);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(25, 230_000, 262_144)]   // pongs
    [InlineData(1 << 20, 60, 64)]
    public async Task A_connection_whose_peer_reads_nothing_is_closed_for_both_small_and_large_frames(int bytes, int least, int most)
    {
        int sent = 0;
        Task last = Task.CompletedTask;
        for (; _closed is null; sent++)
        {
            _unsent += bytes;
            last = _room.WaitForCapacityAsync();
        }
        Assert.InRange(sent, least, most + (256 << 10) / bytes);
        await last;
    }
}

using System.Net.WebSockets;
using System.Threading.Channels;

namespace Hhs.Peer.Tests.App;

/// <summary>The limits of the frames that wait in an app's WebSocket.</summary>
public sealed class SocketLimitTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_browser_closes_a_socket_with_too_many_unread_frames_and_still_delivers_the_earlier_ones()
    {
        var (arriving, sent) = (Pipe.New(), Pipe.New());
        var frames = new BrowserFrames(new Pipe(arriving, sent), unreadBytesMax: 2 * (1 + WebSocketFrames.FrameCost));
        for (byte number = 0; number < 5; number++)
        {
            arriving.Writer.TryWrite([number]);
            Assert.Equal([number], (await frames.ReceiveAsync())!);
        }
        for (byte number = 5; number < 8; number++) arriving.Writer.TryWrite([number]);
        await sent.Reader.Completion;
        Assert.Equal([5], (await frames.ReceiveAsync())!);
        Assert.Equal([6], (await frames.ReceiveAsync())!);
        Assert.Equal("data arrives faster than it can be processed", (await Assert.ThrowsAsync<IOException>(frames.ReceiveAsync)).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_broken_socket_in_a_browser_has_a_plain_message()
    {
        var arriving = Channel.CreateUnbounded<byte[]>();
        arriving.Writer.Complete(new WebSocketException("net_WebSockets_Generic"));
        var frames = new BrowserFrames(new Pipe(arriving, Pipe.New()));
        Assert.Equal("the connection has ended", (await Assert.ThrowsAsync<IOException>(frames.ReceiveAsync)).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_closes_a_socket_whose_peer_does_not_read()
    {
        var line = new StallingStream();
        var frames = new WebSocketFrames(WebSocket.CreateFromStream(line, new WebSocketCreationOptions()), 2 * (1 + WebSocketFrames.FrameCost));
        for (int i = 0; i < 5; i++) await frames.SendAsync(new byte[1]);
        line.IsStalled = true;
        Task[] waiting = [frames.SendAsync(new byte[1]), frames.SendAsync(new byte[1])];
        foreach (var send in (Task[])[frames.SendAsync(new byte[1]), .. waiting])
            Assert.Equal("the peer does not read what it is sent", (await Assert.ThrowsAsync<IOException>(() => send)).Message);
    }

    private sealed class StallingStream : MemoryStream
    {
        private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsStalled { get; set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            IsStalled ? new(_closed.Task.WaitAsync(cancellationToken)) : default;

        protected override void Dispose(bool disposing)
        {
            _closed.TrySetCanceled();
            base.Dispose(disposing);
        }
    }
}

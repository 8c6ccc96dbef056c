using System.Threading.Channels;
using Hhs.Loop;

namespace Hhs.Peer.Tests;

/// <summary>One end of a connection between peers that run on one thread.</summary>
internal sealed class Pipe(Channel<byte[]> from, Channel<byte[]> to) : IFrameTransport
{
    public static Channel<byte[]> New() => Channel.CreateUnbounded<byte[]>(new() { AllowSynchronousContinuations = true });

    public int SentFrames { get; private set; }

    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        SentFrames++;
        return to.Writer.WriteAsync(frame.ToArray()).AsTask();
    }

    public async Task<byte[]?> ReceiveAsync() => await from.Reader.ReadAsync().ConfigureAwait(false);

    public void Close(string why) => to.Writer.TryComplete();
}

using System.Threading.Channels;

namespace Hhs.EntityFrameworkCore;

/// <summary>Wakes one loop, like an asynchronous <see cref="AutoResetEvent"/>.</summary>
internal sealed class Signal
{
    private readonly Channel<bool> _channel = Channel.CreateBounded<bool>(1);

    public void Set() => _channel.Writer.TryWrite(true);

    public Task WaitAsync(CancellationToken cancel) => _channel.Reader.ReadAsync(cancel).AsTask();
}

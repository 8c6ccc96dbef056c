using Hhs.Loop;
using Hhs.Protocols;

namespace Hhs.Peer;

/// <summary>A connection of a tab. A frame leaves only after all earlier writes are committed, so that no peer gets an entry that this device loses.</summary>
internal sealed class TabFrames(IFrameTransport connection, TabTurn turn) : IFrameTransport
{
    private readonly Lock _lock = new();
    private Task _handedOver = Task.CompletedTask;   // Completes when the connection has got all earlier frames.

    public PeerRole RemoteRole => connection.RemoteRole;

    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        lock (_lock)
        {
            var sending = BeginSendingAsync(_handedOver, turn.WhenCommittedAsync(), frame);
            _handedOver = sending;
            return sending.Unwrap();
        }
    }

    public async Task<byte[]?> ReceiveAsync()
    {
        byte[]? frame = await connection.ReceiveAsync().ConfigureAwait(false);
        await turn.WhenReceiving.ConfigureAwait(false);
        return frame;
    }

    public void Close(string reason)
    {
        lock (_lock) _ = CloseAsync(_handedOver, reason);
    }

    private async Task<Task> BeginSendingAsync(Task earlier, Task<CommitFailure?> commit, ReadOnlyMemory<byte> frame)
    {
        await earlier.ConfigureAwait(false);
        if (await commit.ConfigureAwait(false) is { } failure) throw new IOException(failure.Reason);
        return connection.SendAsync(frame);
    }

    private async Task CloseAsync(Task earlier, string reason)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        connection.Close(reason);
    }
}

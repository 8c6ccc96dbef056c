using Hhs.Peer.Sessions;
using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>A connection that carries whole messages in order.</summary>
internal interface IFrameTransport
{
    /// <summary>Whether the connection has a login, and which side the remote is.</summary>
    PeerRole RemoteRole => PeerRole.Mesh;

    /// <summary>Sends a frame, and completes when the frame has been sent. The caller may send the next frame without awaiting this one.</summary>
    Task SendAsync(ReadOnlyMemory<byte> frame);

    /// <summary>Returns the next frame; null when the connection has closed.</summary>
    Task<byte[]?> ReceiveAsync();

    /// <summary>Closes the connection.</summary>
    void Close(string reason);
}

/// <summary>Extension methods that deliver the results of connection I/O on the event loop.</summary>
internal static class FrameExtensions
{
    /// <summary>Opens a connection, and invokes one of the two callbacks on the loop.</summary>
    public static async Task DialAsync(this Connect connect, EventLoop loop, Uri address, Action<IFrameTransport> onConnected, Action<string> onFailed)
    {
        try
        {
            var frames = await connect(address).ConfigureAwait(false);
            if (!loop.Post(() => onConnected(frames))) frames.Close("not needed any more");
        }
        catch (Exception failure)
        {
            loop.Post(() => onFailed(failure.Message));
        }
    }

    /// <summary>Passes each received frame to a callback on the loop, until the connection closes.</summary>
    /// <remarks>The next frame is read only after the previous frame has been handled, which applies back-pressure to the connection.</remarks>
    public static async Task ReceiveAllAsync(this IFrameTransport frames, EventLoop loop, Action<byte[]> onFrame, Action<Reject> onClosed)
    {
        Reject reason = new(RejectCode.Declined, "the connection has ended");
        await loop.YieldAsync().ConfigureAwait(false);   // Let the caller finish its work item before the first frame is handled.
        try
        {
            while (await frames.ReceiveAsync().ConfigureAwait(false) is { } frame) await loop.InvokeAsync(() => onFrame(frame)).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            reason = new(RejectCode.Declined, failure.Message);
        }
        loop.Post(() => onClosed(reason));
    }

    /// <summary>Sends a frame, and then posts <paramref name="onSent"/> or <paramref name="onFailed"/> to the loop.</summary>
    public static async Task SendAsync(this IFrameTransport frames, EventLoop loop, ReadOnlyMemory<byte> frame, Action? onSent, Action<Reject> onFailed)
    {
        try
        {
            await frames.SendAsync(frame).ConfigureAwait(false);
            if (onSent is not null) loop.Post(onSent);
        }
        catch (Exception failure)
        {
            loop.Post(() => onFailed(new(RejectCode.Declined, failure.Message)));
        }
    }
}

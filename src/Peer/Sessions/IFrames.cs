using Hhs.Model;

namespace Hhs.Peer.Sessions;

/// <summary>A connection that carries whole messages in order.</summary>
internal interface IFrames
{
    /// <summary>Sends a frame, and completes when the frame has been sent. The next frame may be passed before then.</summary>
    Task SendAsync(ReadOnlyMemory<byte> frame);

    /// <summary>Returns the next frame; null when the connection has closed.</summary>
    Task<byte[]?> ReceiveAsync();

    /// <summary>Closes the connection.</summary>
    void Close(string why);
}

/// <summary>Extension methods that deliver the results of connection I/O on the event loop.</summary>
internal static class FramesOnLoop
{
    /// <summary>Opens a connection, and invokes one of the two callbacks on the loop.</summary>
    public static async Task DialAsync(this Connect connect, EventLoop loop, Uri address, Action<IFrames> connected, Action<string> failed)
    {
        try
        {
            var frames = await connect(address).ConfigureAwait(false);
            if (!loop.Post(() => connected(frames))) frames.Close("not needed any more");
        }
        catch (Exception failure)
        {
            loop.Post(() => failed(failure.Message));
        }
    }

    /// <summary>Passes each received frame to a callback on the loop, until the connection closes.</summary>
    /// <remarks>The next frame is read only after the previous frame has been handled, which applies back-pressure to the connection.</remarks>
    public static async Task ReceiveAllAsync(this IFrames frames, EventLoop loop, Action<byte[]> arrived, Action<Reject> ended)
    {
        Reject why = new(RejectCode.Declined, "the connection has ended");
        await loop.NextAsync().ConfigureAwait(false);   // Let the caller finish its work item before the first frame is handled.
        try
        {
            while (await frames.ReceiveAsync().ConfigureAwait(false) is { } frame) await loop.DoAsync(() => arrived(frame)).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            why = new(RejectCode.Declined, failure.Message);
        }
        loop.Post(() => ended(why));
    }

    /// <summary>Sends a frame, and then posts <paramref name="drained"/> or <paramref name="failed"/> to the loop.</summary>
    public static async Task SendAsync(this IFrames frames, EventLoop loop, ReadOnlyMemory<byte> frame, Action? drained, Action<Reject> failed)
    {
        try
        {
            await frames.SendAsync(frame).ConfigureAwait(false);
            if (drained is not null) loop.Post(drained);
        }
        catch (Exception failure)
        {
            loop.Post(() => failed(new(RejectCode.Declined, failure.Message)));
        }
    }
}

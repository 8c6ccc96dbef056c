using Hhs.Model;

namespace Hhs.Peer.Sessions;

/// <summary>A connection that carries whole messages in order.</summary>
internal interface IFrames
{
    /// <summary>Sends one; done when it has left. The next may be given before that.</summary>
    Task SendAsync(ReadOnlyMemory<byte> frame);

    /// <summary>The next one; null at the end.</summary>
    Task<byte[]?> ReceiveAsync();

    /// <summary>Ends the connection.</summary>
    void Close(string why);
}

/// <summary>Connections as the event loop uses them.</summary>
internal static class FramesOnLoop
{
    /// <summary>Connects, and tells on the loop what came of it.</summary>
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

    /// <summary>Takes what comes, until it ends.</summary>
    /// <remarks>One frame at a time: what comes faster than it is judged waits where it comes from.</remarks>
    public static async Task ReceiveAllAsync(this IFrames frames, EventLoop loop, Action<byte[]> arrived, Action<Reject> ended)
    {
        Reject why = new(RejectCode.Declined, "the connection has ended");
        await loop.NextAsync().ConfigureAwait(false);   // whoever starts it is to be done first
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

    /// <summary>Sends a frame.</summary>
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

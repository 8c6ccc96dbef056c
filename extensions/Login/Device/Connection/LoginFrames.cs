using Hhs.Loop;
using Hhs.Protocols;

namespace Hhs.Login;

/// <summary>A connection to an app's server, which carries both session frames and login messages.</summary>
/// <remarks>Login messages go to the callback instead of the session. The callback receives null when the connection is closed.</remarks>
internal sealed class LoginFrames(IFrameTransport socket, Func<LoginFrames, LoginMessage?, Task> onMessage) : IFrameTransport
{
    private volatile bool _isClosed;

    public PeerRole RemoteRole { get; init; } = PeerRole.Server;

    /// <summary>Whether this side has closed the connection. Messages that were already on their way can still reach the callback.</summary>
    public bool IsClosed => _isClosed;

    public void Send(LoginMessage message) => Send(message.ToBytes());

    /// <summary>Sends messages in as few WebSocket messages as possible.</summary>
    public void Send(IEnumerable<LoginMessage> messages)
    {
        foreach (byte[] bytes in LoginMessageCodec.WriteBatches(messages)) Send(bytes);
    }

    public Task SendAsync(ReadOnlyMemory<byte> frame) => socket.SendAsync((byte[])[LoginMessage.FrameMark, .. frame.Span]);

    public async Task<byte[]?> ReceiveAsync()
    {
        while (await socket.ReceiveAsync().ConfigureAwait(false) is { } bytes)
        {
            foreach (var part in LoginPacket.Split(bytes))
            {
                if (part.Span is [LoginMessage.FrameMark, ..]) return part[1..].ToArray();
                // Unknown messages are ignored, because a newer server may send them.
                if (LoginMessage.TryRead(part.Span, out var message)) await onMessage(this, message).ConfigureAwait(false);
            }
        }
        return null;
    }

    public void Close(string why)
    {
        _isClosed = true;
        socket.Close(why);
        _ = onMessage(this, null);
    }

    private void Send(byte[] bytes) => socket.SendAsync(bytes).ContinueWith(sent => sent.Exception, TaskScheduler.Default);
}

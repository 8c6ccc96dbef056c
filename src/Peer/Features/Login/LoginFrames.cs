using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Peer.Login;

/// <summary>Connection to an app's server: passes the frames of the session on, and takes the login messages out.</summary>
internal sealed class LoginFrames(IFrames socket, Func<LoginFrames, LoginMessage?, Task> heard) : IFrames
{
    public void Say(LoginMessage message) => socket.SendAsync(message.ToBytes()).ContinueWith(sent => sent.Exception, TaskScheduler.Default);

    public Task SendAsync(ReadOnlyMemory<byte> frame) => socket.SendAsync((byte[])[LoginMessage.FrameMark, .. frame.Span]);

    public async Task<byte[]?> ReceiveAsync()
    {
        while (await socket.ReceiveAsync().ConfigureAwait(false) is { } bytes)
        {
            if (bytes is [LoginMessage.FrameMark, .. var frame]) return frame;
            if (LoginMessage.TryRead(bytes, out var message)) await heard(this, message).ConfigureAwait(false);   // a later server may say more
        }
        return null;
    }

    public void Close(string why)
    {
        socket.Close(why);
        _ = heard(this, null);
    }
}

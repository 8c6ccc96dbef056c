using System.Net.WebSockets;
using Hhs.Peer.App;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The errors of an app's WebSocket appear in <c>HhsPeer.Connections</c>, so users read them.</summary>
public sealed class ClosedSocketTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_disposed_socket_reports_that_the_connection_has_ended()
    {
        var socket = WebSocket.CreateFromStream(new MemoryStream(), new WebSocketCreationOptions());
        var frames = new WebSocketFrames(socket);
        socket.Dispose();
        Assert.Equal("the connection has ended", (await Assert.ThrowsAsync<IOException>(frames.ReceiveAsync)).Message);
        Assert.Equal("the connection has ended", (await Assert.ThrowsAsync<IOException>(() => frames.SendAsync(new byte[1]))).Message);
    }
}

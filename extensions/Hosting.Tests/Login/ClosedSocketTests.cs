using System.Net.WebSockets;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A device's socket that has closed. Its errors appear in <c>HhsPeer.Connections</c>, so users read them.</summary>
public sealed class ClosedSocketTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_welcome_that_arrives_late_on_a_closed_socket_does_not_stop_the_sync_on_the_next_one()
    {
        await using var server = await new TeamServer().StartAsync();
        using var mayArrive = new ManualResetEventSlim();
        var isHeld = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var hasArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var ann = await UserDevice.LogInAsync(server, "ann", configure: device => device.Incoming = HoldFirstWelcome);
        await isHeld.Task;
        await ann.Peer.Loop.InvokeAsync(() =>
        {
            ann.Peer.SetOnline(false);
            ann.Peer.SetOnline(true);
        });
        await ann.SaveAsync("before");

        mayArrive.Set();
        await hasArrived.Task;
        await ann.SaveAsync("meanwhile");   // The welcome reaches the device's loop during this round trip.

        server.Rights[("ann", "boards/b")] = Access.Write;
        await ann.SaveAsync("after", name: "boards/b");
        Assert.Equal(["after"], await server.TitlesAsync("b"));

        LoginMessage HoldFirstWelcome(LoginMessage message)
        {
            if (message is not LoginMessage.Welcome || !isHeld.TrySetResult()) return message;
            mayArrive.Wait(Hang.Wait);
            hasArrived.SetResult();
            return message;
        }
    }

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

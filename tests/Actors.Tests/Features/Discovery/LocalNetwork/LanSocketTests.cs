using System.Net;
using System.Net.Sockets;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.LocalDiscovery;

public sealed class LanSocketTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Packets_of_the_wrong_length_are_ignored_and_the_next_announcement_is_received()
    {
        using Socket hearing = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp), saying = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        hearing.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        saying.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        byte[] other = Of(port: 1);
        foreach (byte[] packet in (byte[][])[[], other[..^1], [.. other, 0], [.. other, .. new byte[2000]], [], Of(port: 2)])
            await saying.SendToAsync(packet, hearing.LocalEndPoint!, TestContext.Current.CancellationToken);

        var (said, from) = await LanSocket.ReceiveAsync(hearing);

        Assert.Equal((2, IPAddress.Loopback), (said.Port, from));
    }

    private static byte[] Of(int port) => Announcement.Create(new(ContentHash.Of("Ann"u8)), new byte[Announcement.NonceBytes], port, isQuery: false).Bytes.ToArray();
}

using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Protocols.Session;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>The simulated server's session with one device. It adds the two things that <c>ILoginConnection</c> adds to a node's session.</summary>
internal sealed class ServerSession(Connections owner, PeerId peer, IFrameTransport frames, ConnectionOrigin origin, IReadOnlySet<string> declined)
    : SessionDriver(owner, peer, frames, origin, declined), IOpenTopics
{
    /// <summary>Called with the topic and the plain bytes of each outgoing sync message. The server issues its receipts here.</summary>
    public Action<string, ReadOnlyMemory<byte>>? BeforeSend { get; set; }

    /// <summary>How often the device may still leave a topic without a penalty. The server raises this when it makes the device reopen an object.</summary>
    public int ExpectedLeaves { get; set; }

    public static ServerSession Create(Connections owner, PeerId peer, IFrameTransport frames, ConnectionOrigin origin, IReadOnlySet<string> declined) =>
        new(owner, peer, frames, origin, declined);

    public override void Send(string topic, ReadOnlyMemory<byte> message, Action onSent)
    {
        BeforeSend?.Invoke(topic, message);
        base.Send(topic, message, onSent);
    }

    bool IOpenTopics.TryExcuseLeave()
    {
        if (ExpectedLeaves == 0) return false;
        ExpectedLeaves--;
        return true;
    }
}

using Hhs.Actors;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>The simulated server's session with one device. It adds the things that <c>ILoginConnection</c> adds to a node's session.</summary>
internal sealed class ServerSession(Connections owner, PeerId peer, IFrameTransport frames, ConnectionOrigin origin, IReadOnlySet<string> declined)
    : SessionDriver(owner, peer, frames, origin, declined), IOpenTopics
{
    private readonly EventLoop _loop = owner.Objects.Loop;
    private readonly SmallLogs _logs = new(owner.Objects.Journal);

    /// <summary>Called with the topic and the plain bytes of each outgoing sync message. The server issues its receipts here.</summary>
    public Action<string, ReadOnlyMemory<byte>>? BeforeSend { get; set; }

    /// <summary>Called with the topic and the plain bytes of each incoming sync message.</summary>
    public Action<string, ReadOnlyMemory<byte>>? Received { get; set; }

    /// <summary>How often the device may still leave a topic without a penalty. The server raises this when it makes the device reopen an object.</summary>
    public int ExpectedLeaves { get; set; }

    /// <inheritdoc cref="AllowList.UploadOnly"/>
    public Predicate<string> IsUploadOnly { get; set; } = _ => false;

    public Func<ServerLoss?> Loss { get; set; } = () => null;

    public static ServerSession Create(Connections owner, PeerId peer, IFrameTransport frames, ConnectionOrigin origin, IReadOnlySet<string> declined) =>
        new(owner, peer, frames, origin with { RequestedTopics = [] }, declined);   // As a node does, it leaves the requests to the device.

    public override void Send(string topic, ReadOnlyMemory<byte> message, Action onSent)
    {
        bool isWithheld = IsUploadOnly(topic) && !TopicSubscriptions.IsRequest(message.Span);
        if (isWithheld || Loss()?.Sent(topic, message) == true)
        {
            _loop.Post(onSent);
            return;
        }
        BeforeSend?.Invoke(topic, message);
        base.Send(topic, message, onSent);
    }

    protected override void OnMessage(string topic, ReadOnlyMemory<byte> message)
    {
        if (Loss()?.Received(topic) == true) return;
        Received?.Invoke(topic, message);
        base.OnMessage(topic, message);
    }

    // All simulated logs are small. A quarter of the objects count as large, so that data also arrives before its permissions.
    protected override IReadOnlyList<(string Topic, EncodedLog? Log)> ReadLogs(IReadOnlyList<string> topics) =>
        [.. _logs.Read(topics).Select(read => (read.Topic, read.Topic[0] % 4 == 0 || IsUploadOnly(read.Topic) ? null : read.Log))];

    protected override void OnSendingLog(string topic, Position heads) => BeforeSend?.Invoke(topic, EntriesWriter.EncodeAnnouncement(heads, []));

    bool IOpenTopics.TryExcuseLeave()
    {
        if (ExpectedLeaves == 0) return false;
        ExpectedLeaves--;
        return true;
    }
}
